// Maps the sites' durable state to specs/transactions/deadlock-detection/deadlock-detection.ts, for
// conformance tests.
// Clients use the spec's names. The spec ends a transaction at all sites in one step, which here is
// when the first site has logged the end.
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import type { deadlockDetection as specOf } from "../../specs/transactions/deadlock-detection/deadlock-detection.ts";
import type { Txn } from "../../specs/transactions/programs.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";
import {
  type DeadlockDetectionState,
  deadlockDetection,
} from "../transactions/deadlock-detection/deadlock-detection.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof deadlockDetection.schema, DeadlockDetectionState>;

export const deadlockDetectionMapping =
  (detection: "probes" | "central") =>
  (
    { spec }: Instance<Spec>,
    nodes: readonly string[],
  ): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
    const nameOf = (t: Txn) => `t${spec.state.txn.keys.values.indexOf(t) + 1}`;
    const statesOf = durableStates(deadlockDetection, nodes);
    return {
      view: (cluster) => {
        const records = nodes.flatMap((node) => cluster.nodes[node].disk.records);
        const has = (type: "Aborted" | "Released", t: Txn) =>
          records.some((record) => record.type === type && record.transaction === nameOf(t));
        const stateOf = (t: Txn) =>
          has("Aborted", t) ? "aborted" : has("Released", t) ? "committed" : "running";
        const granted = statesOf(cluster).flatMap(({ locks }) =>
          locks.filter(({ isGranted }) => isGranted),
        );
        const running = spec.state.txn.keys.filter((t) => stateOf(t) === "running");
        return {
          txn: (t) => ({ state: stateOf(t), done: unobserved }),
          lock: (key) =>
            running.find((t) =>
              granted.some(({ from, transaction }) => from === key && transaction === nameOf(t)),
            ) ?? null,
          reported: unobserved,
          probes: unobserved,
        };
      },
      actions: diskSteps,
      hidden: detection === "probes" ? ["lock", "probe", "passOn"] : ["lock", "report"],
      maxHidden: 4,
    };
  };
