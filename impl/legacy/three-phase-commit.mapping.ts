// Maps the sites' durable state for one transaction to specs/commit/three-phase-commit/, for
// conformance tests. In the spec, the first site has no vote of its own.
//
// The first site aborts if another crashes before it has confirmed its vote, which that spec does
// not allow after a yes. So a yes counts only once the first site has pre-committed or crashed.
import type { threePhaseCommit as specOf } from "../../specs/commit/three-phase-commit/non-blocking.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import type {
  ThreePhaseCommitState,
  threePhaseCommitSchema,
} from "../commit/three-phase-commit/schema.ts";
import { threePhaseCommit } from "../commit/three-phase-commit/three-phase-commit.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof threePhaseCommitSchema, ThreePhaseCommitState>;

export const threePhaseCommitMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.site.keys.values;
  const statesOf = durableStates(threePhaseCommit, nodes);
  return {
    view: (cluster) => {
      const states = statesOf(cluster).map(
        ({ transactions }) => Object.values(transactions).at(0)?.state ?? "working",
      );
      const isVoting =
        cluster.nodes[nodes[0]].up && (states[0] === "working" || states[0] === "uncertain");
      return {
        site: (id) => {
          const i = ids.indexOf(id);
          const isUncounted =
            states[i] === "uncertain" && (i === 0 || isVoting || states[0] === "aborted");
          return {
            // In the spec, a site must stay up until its vote counts.
            up: cluster.nodes[nodes[i]].up || (isUncounted && isVoting),
            state: isUncounted ? "working" : states[i],
            coordinator: unobserved,
            apart: false,
          };
        },
        messages: unobserved,
      };
    },
    actions: diskSteps,
    hidden: [
      "canCommit",
      "voteYes",
      "crash",
      "takeOver",
      "reportState",
      "preCommitAgain",
      "receivePreCommit",
    ],
    // The request for votes, and a vote and a crash of each other site.
    maxHidden: Math.max(4, 2 * nodes.length - 1),
  };
};
