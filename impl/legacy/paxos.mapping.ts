// Maps the acceptors' durable state for one name to specs/consensus/paxos/paxos.ts, for conformance
// tests. Proposers are not observed.
import type { paxos as specOf } from "../../specs/consensus/paxos/paxos-learners.ts";
import {
  type Instance,
  ids as idsOf,
  type Mapping,
  unobserved,
} from "../../specs/language/index.ts";
import { type Ballot, ZERO_BALLOT } from "../consensus/ballot.ts";
import { type PaxosState, paxos } from "../consensus/paxos/paxos.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof paxos.schema, PaxosState>;

/** The spec has one value per node. Clients propose the values' indexes: "0", "1" and so on. */
export const paxosMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.acceptor.keys.values;
  const { values } = idsOf("value", nodes.length);
  const statesOf = durableStates(paxos, nodes);
  const ballotNumber = ({ round, leader }: Ballot) =>
    round === 0 ? -1 : (round - 1) * nodes.length + nodes.indexOf(leader);
  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      return {
        acceptor: (id) => {
          const [
            { promised, voted, value } = { promised: ZERO_BALLOT, voted: ZERO_BALLOT, value: null },
          ] = Object.values(states[ids.indexOf(id)].acceptors);
          return {
            maxBal: ballotNumber(promised),
            maxVBal: ballotNumber(voted),
            maxVal: value === null ? null : values[Number(value)],
          };
        },
        messages: unobserved,
      };
    },
    actions: diskSteps,
    hidden: ["phase1a", "phase1b", "phase2a", "phase2b"],
    maxHidden: 4,
  };
};
