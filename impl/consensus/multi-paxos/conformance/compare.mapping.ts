// Compares a node with specs/consensus/multi-paxos/multi-paxos-on-disk.ts after each of its steps: its disk, its
// memory, and the messages and replies that leave it.
import type { Id, IncrementalMapping, Mismatch, Read } from "../../../../specs/language/index.ts";
import { listOutgoing } from "../../../kit/conformance/durable-actions.mapping.ts";
import { isStreamed, unwrapTransfer } from "../../../kit/conformance/snapshot-transfer.mapping.ts";
import { getActingNode, listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Translator } from "../../conformance/translator.mapping.ts";
import type { Entry, MultiPaxosState, Vote } from "../schema.ts";
import type { Spec, Types } from "./actions.mapping.ts";

type State = Read<Spec["state"]>;
type BallotMessage = Extract<Types["message"], { readonly ballot: unknown }>;
type Mapping = IncrementalMapping<Spec, Cluster<Types>, ClusterEvent<Types>>;

/** The progress of a replica's log, as reported to its supervisor. */
interface ReplicaProgress {
  readonly hasUnappliedEntries?: () => boolean;
}

const NO_VOTE = { ballot: 0, value: 0 };

/** V8 lists integer keys by scanning from 0, so that takes longer as the log grows. */
const lastSlots = new WeakMap<object, number>();

/** Returns the highest slot that has a vote, or 0. */
export const findLastSlot = (votes: MultiPaxosState["votes"]): number => {
  const cached = lastSlots.get(votes);
  if (cached !== undefined) return cached;
  const last = Math.max(0, ...Object.keys(votes).map(Number));
  if (Object.isFrozen(votes)) lastSlots.set(votes, last);
  return last;
};

/** Creates the `compare` of the mapping for one run. `readDisk` replays a node's durable log. */
export const createComparison = (
  names: Translator<Id<"node">>,
  readDisk: (cluster: Cluster<Types>, node: NodeId) => MultiPaxosState,
  listReplicas: (state: MultiPaxosState) => readonly ReplicaProgress[],
): Mapping["compare"] => {
  const references = new Map(names.nodes.map((node) => [node, names.createReference()]));
  const sharedLog = names.createReference();

  const translateVote = ({ ballot, entry }: Vote) => ({
    ballot: names.ballotOf(ballot),
    value: names.entries.numberOf(entry),
  });

  const describeVote = (vote: typeof NO_VOTE) =>
    vote.ballot === 0
      ? null
      : { ...names.entries.describe(vote), ballot: names.formatBallot(vote.ballot) };

  const areProposed = (s: State, b: number, firstSlot: number, entries: readonly Entry[]) => {
    const { quorum, start, proposals } = s.ballot[b];
    const proposalAt = (slot: number) =>
      slot <= start ? s.log[slot - 1] : proposals[slot - start - 1];
    return (
      quorum.length > 0 &&
      entries.every((entry, i) => names.entries.numberOf(entry) === proposalAt(firstSlot + i))
    );
  };

  function* compareAcceptor(owner: string, s: State, node: NodeId, state: MultiPaxosState) {
    const { promised, votes } = s.node[names.idOf(node)];
    if (names.ballotOf(state.promised) !== promised)
      yield* listMismatches(owner, {
        promised: [names.formatBallot(state.promised), names.formatBallot(promised)],
      });
    const last = Math.max(votes.length, findLastSlot(state.votes));
    for (let slot = state.base + 1; slot <= last; slot++) {
      const own = slot in state.votes ? translateVote(state.votes[slot]) : NO_VOTE;
      const expected = votes[slot - 1] ?? NO_VOTE;
      if (own.ballot !== expected.ballot || own.value !== expected.value)
        yield {
          field: `${owner}.votes[${slot}]`,
          implementation: describeVote(own),
          spec: describeVote(expected),
        };
    }
  }

  function* compareLeader(owner: string, s: State, node: NodeId, state: MultiPaxosState) {
    const b = names.ballotOf(state.promised);
    const { quorum, start, proposals, accepted, chosen } = s.ballot[b];
    yield* listMismatches(owner, {
      leading: [names.formatBallot(b), names.formatBallot(s.node[names.idOf(node)].leading)],
      isLeader: [true, quorum.length > 0],
      next: [state.next, start + proposals.length + 1],
      chosen: [state.chosen, chosen],
    });
    const { entries } = names.entries;
    for (const [key, proposal] of Object.entries(state.proposals)) {
      const slot = Number(key);
      yield* listMismatches(`${owner}.proposals[${slot}]`, {
        entry: [
          entries[names.entries.numberOf(proposal.entry)],
          entries[proposals[slot - start - 1]],
        ],
      });
      const acceptors = proposal.accepted.filter((other) => accepted[names.idOf(other)].has(slot));
      if (acceptors.length < proposal.accepted.length || hasDuplicates(acceptors))
        yield {
          field: `${owner}.proposals[${slot}].accepted`,
          implementation: proposal.accepted,
          spec: [...new Set(acceptors)],
        };
    }
  }

  const isPromiseAllowed = (
    s: State,
    n: Id<"node">,
    b: number,
    votes: readonly (Vote & { readonly slot: number })[],
  ): boolean => {
    const { promisers, reports, preparedAfter, quorum } = s.ballot[b];
    // A late Prepare is answered too. Its leader has finished phase 1, and ignores the answer.
    if (!promisers.has(n) || votes.some(({ ballot }) => names.ballotOf(ballot) === b))
      return quorum.length > 0 && s.node[n].promised >= b;
    return (
      votes.length === reports[n].filter((vote) => vote.ballot > 0).length &&
      votes.every((vote) => {
        const { ballot, value } = translateVote(vote);
        const reported = reports[n][vote.slot - preparedAfter - 1];
        return reported?.ballot === ballot && reported.value === value;
      })
    );
  };

  /** Whether the spec has said what this message says. The other messages promise nothing. */
  const isAllowed = (s: State, from: NodeId, message: BallotMessage): boolean => {
    const n = names.idOf(from);
    const b = names.ballotOf(message.ballot);
    const { promisers, preparedAfter, accepted, quorum, chosen } = s.ballot[b];
    const isOwn = message.ballot.leader === from;
    switch (message.type) {
      case "Prepare":
        return isOwn && promisers.has(n) && message.executed === preparedAfter;
      case "Promise":
        return isPromiseAllowed(s, n, b, message.votes);
      case "Accept":
        return isOwn && areProposed(s, b, message.slot, [message.entry]);
      case "AcceptAll":
        return isOwn && areProposed(s, b, message.slot, message.entries);
      case "Accepted":
        return accepted[n].has(message.slot);
      case "AcceptedAll":
        return Array.from({ length: message.count }, (_, i) => message.slot + i).every((slot) =>
          accepted[n].has(slot),
        );
      case "Chosen":
        return isOwn && quorum.length > 0 && message.upTo <= chosen;
      default:
        return true;
    }
  };

  /** Describes what the spec lets a node say in the ballot of a message. */
  const describeBallot = (s: State, from: NodeId, { ballot }: BallotMessage) => {
    const n = names.idOf(from);
    const { promisers, reports, start, proposals, accepted, chosen } =
      s.ballot[names.ballotOf(ballot)];
    return {
      promised: promisers.has(n),
      reportedVotes: reports[n].map(describeVote),
      proposedUpTo: start + proposals.length,
      acceptedSlots: [...accepted[n]],
      chosen,
    };
  };

  return function* compare(s, after, event, before): Iterable<Mismatch> {
    const node = getActingNode(event);
    if (node === undefined) return;
    if (event.action === "request") names.entries.recordRequest(event.args);
    const host = after.nodes[node];
    const { executed, saved, votes, snapshot: received } = s.node[names.idOf(node)];
    const reference = references.get(node) as typeof sharedLog;
    reference.follow(executed.length, (i) => executed[i]);
    sharedLog.follow(s.log.length, (i) => s.log[i]);

    if (event.action === "sync" || event.action === "crash") {
      const [owner, disk] = [`disk[${node}]`, readDisk(after, node)];
      yield* compareAcceptor(owner, s, node, disk);
      yield* listMismatches(owner, { executed: [disk.executed, saved] });
      // A node must know that it has no votes up to a received snapshot. Compaction can go further.
      if (disk.base < received)
        yield { field: `${owner}.base`, implementation: disk.base, spec: `at least ${received}` };
      yield* reference.compareReplayedReplica(owner, disk, saved);
    }
    if (!host.up) return;

    const [owner, { state }] = [`node[${node}]`, host.core];
    yield* listMismatches(owner, { executed: [state.executed, executed.length] });
    yield* reference.compareReplica(owner, state, executed.length);
    // While writes are pending, the acceptor's memory is ahead of the spec.
    if (host.disk.pending.length === 0) yield* compareAcceptor(owner, s, node, state);
    if (state.role === "leader") yield* compareLeader(owner, s, node, state);
    if (event.action === "restart") {
      // The next vote may have been chosen, so the supervisor must hear that the node lags.
      const hasNextVote = (votes[executed.length] ?? NO_VOTE).ballot > 0;
      for (const replica of listReplicas(state))
        yield* listMismatches(owner, {
          hasUnappliedEntries: [replica.hasUnappliedEntries?.() ?? false, hasNextVote],
        });
    }

    for (const effect of listOutgoing(node, event, before, after)) {
      if (effect.kind === "reply") {
        yield* reference.compareResult(`reply of ${node}`, effect, effect.result);
        continue;
      }
      const message = unwrapTransfer(effect.message);
      const field = `message ${node} -> ${effect.to}`;
      if (message.type === "CatchUp" && !isStreamed(message.snapshot)) {
        const { snapshot } = message;
        yield* sharedLog.compareReplica(`${field}: snapshot`, snapshot, snapshot.executed);
      } else if ("ballot" in message && !isAllowed(s, node, message)) {
        yield { field, implementation: message, spec: describeBallot(s, node, message) };
      }
    }
  };
};

const hasDuplicates = (nodes: readonly NodeId[]): boolean => new Set(nodes).size < nodes.length;
