// Maps the sites' durable state for one transaction to
// specs/commit/paxos-commit/paxos-commit-faults.ts, for conformance tests. Leaders are not
// observed.
import type { paxosCommit as specOf } from "../../specs/commit/paxos-commit/paxos-commit-faults.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import { type PaxosCommitState, paxosCommit } from "../commit/paxos-commit/paxos-commit.ts";
import { type Ballot, ZERO_BALLOT } from "../consensus/ballot.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof paxosCommit.schema, PaxosCommitState>;

export const paxosCommitMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.rm.keys.values;
  const statesOf = durableStates(paxosCommit, nodes);
  const ballotNumber = ({ round, leader }: Ballot) =>
    round === 0 ? 0 : (round - 1) * nodes.length + nodes.indexOf(leader) + 1;
  return {
    view: (cluster) => {
      const sites = statesOf(cluster).map((state) => Object.values(state).at(0));
      return {
        rm: (rm) => ({
          state: sites[ids.indexOf(rm)]?.outcome ?? sites[ids.indexOf(rm)]?.vote ?? "working",
        }),
        acceptor: (id) => {
          // Read the log, since a site drops its accepted votes once it knows the outcome.
          const { records } =
            cluster.nodes[nodes[spec.state.acceptor.keys.values.indexOf(id)]].disk;
          const mbal = ballotNumber(
            records.findLast((record) => "bal" in record)?.bal ?? ZERO_BALLOT,
          );
          const votes = records.filter((record) => record.type === "Accepted");
          return {
            up: true,
            instance: (rm) => {
              const site = nodes[ids.indexOf(rm)];
              const vote = votes.findLast(({ values }) => site in values);
              return {
                mbal,
                bal: vote === undefined ? -1 : ballotNumber(vote.bal),
                val: vote?.values[site] ?? "none",
              };
            },
          };
        },
        messages: unobserved,
      };
    },
    actions: diskSteps,
    hidden: ["phase1a", "phase1b", "phase2a", "phase2b", "decideCommit", "decideAbort"],
    maxHidden: 2 * nodes.length - 1,
  };
};
