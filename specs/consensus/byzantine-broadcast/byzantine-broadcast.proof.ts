/**
 * Why the correct nodes of byzantine-broadcast.ts never deliver different values, for any n nodes of which f are faulty. There
 * are two values, and the sender may be correct or lie. Run it with `quorate prove byzantine-broadcast`.
 *
 * Call a value *backed* if its echoes, together with f lies, number more than (n + f)/2. That takes more than half of the n - f
 * correct nodes. Each of them echoes once, so at most one value is backed. A node gets ready for a value because it is backed,
 * or because a correct node is ready for it. It delivers a value only if a correct node is ready for it. So only the backed
 * value is delivered. If the sender is correct, no other value than its own has an echo.
 *
 * None of this needs n > 3f. Only the liveness properties do, which are checked and not proved.
 */
import type { AnySpec, Id, Instance, Premises, Read } from "../../language/index.ts";
import { ids, instancesOf } from "../../language/index.ts";
import { type ByzantineBroadcast, byzantineBroadcast } from "./byzantine-broadcast.ts";

type Spec = ReturnType<typeof byzantineBroadcast>;
type State = Read<Spec["state"]>;

const lemmas = ({ state }: Spec, { nodes, faulty, lyingSender = false }: ByzantineBroadcast) => {
  const Correct = state.node.keys;
  const Value = ids("value", 2);
  const [sent, other] = Value.values;
  const isBacked = (s: State, value: Id<"value">) => 2 * Correct.count((n) => s.node[n].echoed.has(value)) > nodes - faulty;

  return {
    /** A node echoes the second value only if the sender lies, and then not the first as well. */
    oneEcho: (s: State) => Correct.every((n) => !s.node[n].echoed.has(other) || (lyingSender && !s.node[n].echoed.has(sent))),

    /** A node is ready only for a backed value. */
    readyIsBacked: (s: State) =>
      Value.every((value) => isBacked(s, value) || Correct.every((n) => !s.node[n].ready.has(value))),

    /** A node delivers only a backed value. */
    deliveredIsBacked: (s: State) =>
      Value.every((value) => isBacked(s, value) || Correct.every((n) => s.node[n].delivered !== value)),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas>> = {
  oneEcho: [],
  readyIsBacked: [],
  deliveredIsBacked: ["readyIsBacked"],
};

// A theorem covers the value 0 of a constant only if the instance has that value.
export const proofs: readonly Instance<AnySpec>[] = [true, false].map((lyingSender) =>
  instancesOf(import.meta.url)(
    byzantineBroadcast,
    { nodes: 3, faulty: 0, lyingSender },
    { name: lyingSender ? "proof-lying-sender" : "proof-correct-sender", proof: { lemmas, premises } },
  ),
);
