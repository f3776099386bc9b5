import { expectOneOf } from "../expect-one-of.ts";
import { type Domain, ghost, type Id, type Read, type Write } from "../language/index.ts";
import { linearizable } from "./consistency.ts";
import type { planOf } from "./plan.ts";
import { register } from "./register.ts";
import { registerHistory } from "./register-history.ts";

type Plan = ReturnType<typeof planOf<"write" | "read">>;

/**
 * Models clients that write and read a register according to a plan. The spec's `history` variable records their operations.
 */
export const registerClients = <V>({ Client, Operation, clientOf, kindOf }: Plan, Value: Domain<V>, initial: NoInfer<V>) => {
  for (const op of Operation) expectOneOf("clients", kindOf(op), ["write", "read"]);
  const observed = registerHistory({ of: Operation, by: Client, value: Value });
  const state = { history: ghost({ observed: observed.type }) };
  const object = register(initial);

  return {
    state,
    init: { history: { observed: observed.empty } },

    /** Records an invocation. `value` is the value to write, and is ignored for a read. */
    invoke: (s: Write<typeof state>, op: Id<"operation">, value: V): void =>
      observed.invoke(
        s.history.observed,
        op,
        clientOf(op),
        kindOf(op) === "write" ? { type: "Write", value } : { type: "Read" },
      ),

    /** Records a response. `value` is the value read, and is ignored for a write. */
    respond: (s: Write<typeof state>, op: Id<"operation">, value: V): void =>
      observed.respond(s.history.observed, op, kindOf(op) === "write" ? { type: "Written" } : { type: "Value", value }),

    linearizable: (s: Read<typeof state>): boolean => linearizable(observed.operations(s.history.observed), object),
  };
};
