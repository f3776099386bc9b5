// Maps the nodes' durable state to specs/clocks/lamport-mutex/lamport-mutex.ts, for conformance
// tests. A message counts as in flight until its receiver has it on disk.
import type { lamportMutex as specOf } from "../../specs/clocks/lamport-mutex/lamport-mutex.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import { type LamportMutexState, lamportMutex } from "../clocks/lamport-mutex/lamport-mutex.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof lamportMutex.schema, LamportMutexState>;

export const lamportMutexMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.process.keys.values;
  const statesOf = durableStates(lamportMutex, nodes);
  return {
    view: (cluster) => {
      const processes = statesOf(cluster).map(({ process }) => process);
      return {
        process: (p) => {
          const { clock, request, critical, peers } = processes[ids.indexOf(p)];
          return {
            clock,
            critical,
            request: (q) => (q === p ? request : peers[nodes[ids.indexOf(q)]].request),
            acknowledged: ids.filter((q, i) =>
              q === p ? request > 0 : peers[nodes[i]].acknowledged,
            ),
            asked: unobserved,
          };
        },
        network: processes.flatMap(({ peers }, i) =>
          Object.entries(peers).flatMap(([other, { outbox, confirmed }]) => {
            const j = nodes.indexOf(other);
            return outbox
              .slice(processes[j].peers[nodes[i]].received - confirmed)
              .map((letter) => ({ ...letter, from: ids[i], to: ids[j] }));
          }),
        ),
      };
    },
    actions: diskSteps,
    hidden: ["ask", "acknowledge", "receiveAcknowledgement", "enter", "leave", "forget"],
    maxHidden: 4,
  };
};
