import type { Domain } from "../language/index.ts";
import { historyOf } from "./history.ts";

interface Kinds<Id, Client, V> {
  /** The operation ids. Each is invoked at most once. */
  readonly of: Domain<Id>;
  readonly by: Domain<Client>;
  readonly value: Domain<V>;
}

/** The history of a read-write register. `register` is its sequential specification. */
export const registerHistory = <Id extends PropertyKey, Client, V>({ of, by, value }: Kinds<Id, Client, V>) =>
  historyOf({ of, by, calls: { Write: { value }, Read: {} }, results: { Written: {}, Value: { value } } });

/** The history of a compare-and-set register. `casRegister` is its sequential specification. */
export const casHistory = <Id extends PropertyKey, Client, V>({ of, by, value }: Kinds<Id, Client, V>) =>
  historyOf({
    of,
    by,
    calls: { get: {}, put: { value }, cas: { expected: value, value } },
    results: { value: { value }, different: { value } },
  });

/** Builds a call to a compare-and-set register, using only the arguments that its type takes. */
export const callOf = <V>(type: "get" | "put" | "cas", expected: V, value: V) =>
  type === "get" ? { type } : type === "put" ? { type, value } : { type, expected, value };
