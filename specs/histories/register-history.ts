import type { Domain } from "../language/index.ts";
import { historyOf } from "./history.ts";

interface Kinds<Id, Client, V> {
  /** The ids of the operations: each is invoked once at most. */
  readonly of: Domain<Id>;
  readonly by: Domain<Client>;
  readonly value: Domain<V>;
}

/** The history of a register, which clients write and read. `register` says what a read must return. */
export const registerHistory = <Id extends PropertyKey, Client, V>({ of, by, value }: Kinds<Id, Client, V>) =>
  historyOf({ of, by, calls: { Write: { value }, Read: {} }, results: { Written: {}, Value: { value } } });

/** The history of a register with compare-and-set. `casRegister` says what each call must return. */
export const casHistory = <Id extends PropertyKey, Client, V>({ of, by, value }: Kinds<Id, Client, V>) =>
  historyOf({
    of,
    by,
    calls: { get: {}, put: { value }, cas: { expected: value, value } },
    results: { value: { value }, different: { value } },
  });

/** A call of such a register, with those of the arguments that its type takes. */
export const callOf = <V>(type: "get" | "put" | "cas", expected: V, value: V) =>
  type === "get" ? { type } : type === "put" ? { type, value } : { type, expected, value };
