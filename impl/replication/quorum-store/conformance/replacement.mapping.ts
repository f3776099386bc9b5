// Maps a store in which one node loses its disk to
// specs/replication/quorum-store/quorum-replacement.ts. It extends `register.mapping.ts` with the
// two rounds of `joining.ts`.
import { type Instance, type Mapping, unobserved } from "../../../../specs/language/index.ts";
import type { quorumReplacement } from "../../../../specs/replication/quorum-store/quorum-replacement.ts";
import type { ClusterEvent } from "../../../runtime/cluster.ts";
import { actionsByNode } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { isFencing } from "../joining.ts";
import type { QuorumStore } from "../protocol.ts";
import { viewStore } from "./register.mapping.ts";
import {
  createSpecNames,
  type Plan,
  type Register,
  type Store,
} from "./register-clients.mapping.ts";
import { buildHints } from "./register-hints.mapping.ts";

type Replacement = Mapping<ReturnType<typeof quorumReplacement>, Store, ClusterEvent<QuorumStore>>;

/** `register` supplies the constants of the spec. */
export const replacementMapping = (
  register: Instance<Register>,
  nodes: readonly NodeId[],
  plan: Plan,
  lost: NodeId,
): Replacement => {
  const names = createSpecNames(register, nodes, plan);
  const { key } = plan[0].command;
  const hasRecord = (store: Store, type: "Joining" | "Joined") =>
    store.nodes[lost].disk.records.some((one) => one.type === type);
  const isLostNodeFencing = ({ nodes: { [lost]: host } }: Store) => host.up && isFencing(host.core);
  return {
    view: (store) => ({
      ...viewStore(names, key, store, lost),
      lost: {
        replica: hasRecord(store, "Joining") ? names.replica(lost) : null,
        phase: hasRecord(store, "Joined") ? "joined" : unobserved,
        held: unobserved,
        copy: unobserved,
        told: unobserved,
      },
    }),
    actions: actionsByNode<QuorumStore, ReturnType<Replacement["actions"]["sync"]>>(
      (node, before, after, step) => {
        if (hasRecord(after, "Joining") && !hasRecord(before, "Joining")) return "replicaLosesDisk";
        // A node that restarts repeats both rounds, which is a stuttering step in the spec.
        if (step.action === "deliver" && isLostNodeFencing(before) && !isLostNodeFencing(after))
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
    // The node answers once its copies are durable, which may be before its `Joined` record is.
    hidden: ["replicaJoins"],
    maxHidden: 1,
  };
};
