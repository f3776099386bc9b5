/**
 * Maps one key of a CASPaxos cluster to specs/consensus/cas-paxos/cas-paxos.ts, for conformance
 * tests.
 *
 * Only durable promises and votes count, since the rest can still be lost and has not been sent.
 * Proposers are not observed. A node receives its own messages at once, so one of its steps can be
 * several steps of the spec, which may take any hidden steps that lead to the observed state.
 */

import type { casPaxos as specOf } from "../../../../specs/consensus/cas-paxos/cas-paxos.ts";
import { type Instance, type Mapping, unobserved } from "../../../../specs/language/index.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import { onDisk } from "../../../kit/on-disk.ts";
import type { Cluster, ClusterActionName, ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { type CasPaxosState, casPaxos } from "../cas-paxos.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<(typeof casPaxos)["schema"], CasPaxosState>;

/** One client's operation, in the spec's order. The value that it writes identifies it. */
export interface PlannedOperation {
  readonly session: string;
  readonly value?: string;
}

/**
 * The spec's ballots stand for `rounds`, or for rounds 1, 2, 3 and so on. Each round has one ballot
 * per proposer, in the order of their names.
 */
export const casPaxosMapping =
  (
    nodes: readonly NodeId[],
    proposers: readonly NodeId[],
    plan: readonly PlannedOperation[],
    rounds?: readonly number[],
  ) =>
  ({ spec }: Instance<Spec>): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
    const operations = spec.state.proposal.keys.values;
    const writerOf = (value: string | null) =>
      value === null ? null : operations[plan.findIndex((operation) => operation.value === value)];
    const ballotOf = ({
      round,
      proposer,
    }: {
      readonly round: number;
      readonly proposer: string;
    }) =>
      round === 0
        ? 0
        : (rounds?.indexOf(round) ?? round - 1) * proposers.length +
          proposers.indexOf(proposer) +
          1;
    const step = (): typeof unobserved => unobserved;
    const steps: Record<ClusterActionName, typeof step> = {
      request: step,
      deliver: step,
      lose: step,
      duplicate: step,
      timer: step,
      choice: step,
      sync: step,
      crash: step,
      restart: step,
    };
    return {
      view: (cluster) => ({
        node: (node) => {
          const [register] = Object.values(
            durableState(cluster, nodes[spec.state.node.keys.values.indexOf(node)]).registers,
          );
          if (register === undefined) return { promised: 0, accepted: 0, value: null };
          const { promised, accepted, value } = register;
          return {
            promised: ballotOf(promised),
            accepted: ballotOf(accepted),
            value: writerOf(value),
          };
        },
        proposal: unobserved,
        messages: unobserved,
        history: {
          observed: (operation) => ({
            client: unobserved,
            call: unobserved,
            after: unobserved,
            result: viewResult(cluster, plan[operations.indexOf(operation)], writerOf),
          }),
        },
      }),
      actions: steps,
      hidden: ["prepare", "accept", "finish", "promise", "accepted"],
      maxHidden: 5,
    };
  };

const durableState = onDisk(casPaxos);

const viewResult = <V>(
  { replies }: Cluster<Types>,
  { session }: PlannedOperation,
  writerOf: (value: string | null) => V,
) => {
  const result = replies.find((reply) => reply.session === session)?.result;
  if (result?.type !== "value" && result?.type !== "different") return { type: "None" as const };
  return { type: result.type, value: writerOf(result.value) };
};
