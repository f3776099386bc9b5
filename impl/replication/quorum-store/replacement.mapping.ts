// The store with a node that loses its disk, seen as specs/replication/quorum-replacement.ts: `mapping.ts`, and the two rounds.
import { type Instance, type Mapping, unobserved } from "../../../specs/language/index.ts";
import type { quorumReplacement } from "../../../specs/replication/quorum-replacement.ts";
import type { ClusterEvent } from "../../runtime/cluster.ts";
import { actionsByNode } from "../../runtime/cluster.ts";
import type { NodeId } from "../../runtime/core.ts";
import { buildHints } from "./hints.mapping.ts";
import { isFencing } from "./joining.ts";
import { viewStore } from "./mapping.ts";
import { createSpecNames, type Plan, type Register, type Store } from "./plan.mapping.ts";
import type { QuorumStore } from "./protocol.ts";

type Replacement = Mapping<ReturnType<typeof quorumReplacement>, Store, ClusterEvent<QuorumStore>>;

/** `register` has the constants of the spec. */
export const replacementMapping = (
  register: Instance<Register>,
  nodes: readonly NodeId[],
  plan: Plan,
  lost: NodeId,
): Replacement => {
  const names = createSpecNames(register, nodes, plan);
  const { key } = plan[0].command;
  const has = (store: Store, type: "Joining" | "Joined") =>
    store.nodes[lost].disk.records.some((one) => one.type === type);
  const fences = ({ nodes: { [lost]: host } }: Store) => host.up && isFencing(host.core);
  return {
    view: (store) => ({
      ...viewStore(names, key, store, lost),
      lost: {
        replica: has(store, "Joining") ? names.replica(lost) : null,
        phase: has(store, "Joined") ? "joined" : unobserved,
        ...({ held: unobserved, copy: unobserved, told: unobserved } as const),
      },
    }),
    actions: actionsByNode<QuorumStore, ReturnType<Replacement["actions"]["sync"]>>(
      (node, before, after, step) => {
        if (has(after, "Joining") && !has(before, "Joining")) return "replicaLosesDisk";
        // A node that restarts goes through both rounds again, which is nothing new to the spec.
        if (step.action === "deliver" && fences(before) && !fences(after))
          return ["clientsForget", "stutter"];
        if (
          step.action === "deliver" &&
          step.args.message.type === "List" &&
          step.args.message.after === null
        )
          return [{ action: "replicaTells", args: { r: names.replica(node) } }, "stutter"];
        return buildHints({ planned: names, key, isHeard: () => true, node, before, after, step });
      },
    ),
    // The node answers once its copies are on disk, which may be before the record that it has joined.
    hidden: ["replicaJoins"],
    maxHidden: 1,
  };
};
