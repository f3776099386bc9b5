// Compares a node with specs/consensus/zab/zab-on-disk.ts after each of its steps: its disk, its memory,
// what it has delivered, and the messages and replies that leave it.
import type { Id, IncrementalMapping, Mismatch, Read } from "../../../../specs/language/index.ts";
import { listOutgoing } from "../../../kit/conformance/durable-actions.mapping.ts";
import { isStreamed, unwrapTransfer } from "../../../kit/conformance/snapshot-transfer.mapping.ts";
import { getActingNode, listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Translator } from "../../conformance/translator.mapping.ts";
import { type History, lastZxid, type Transaction } from "../history.ts";
import type { ZabState } from "../schema.ts";
import { isLeading, type Spec, type Types } from "./actions.mapping.ts";

type State = Read<Spec["state"]>;
type SpecHistory = State["epoch"][number]["history"];
type EpochMessage = Extract<Types["message"], { readonly epoch: unknown }>;
type Mapping = IncrementalMapping<Spec, Cluster<Types>, ClusterEvent<Types>>;

/** Creates the `compare` of the mapping for one run. `readDisk` replays a node's durable log. */
export const createComparison = (
  names: Translator<Id<"server">>,
  readDisk: (cluster: Cluster<Types>, node: NodeId) => ZabState,
): Mapping["compare"] => {
  const references = new Map(names.nodes.map((node) => [node, names.createReference()]));

  const translate = (transaction: Transaction) => ({
    epoch: names.ballotOf(transaction.epoch),
    value: names.entries.numberOf(transaction),
  });

  /** Returns the index of the first transaction that the history lacks after `after`, or -1. */
  const findMissing = (history: SpecHistory, after: number, transactions: readonly Transaction[]) =>
    transactions.findIndex((transaction, i) => {
      const { epoch, value } = translate(transaction);
      return history[after + i]?.epoch !== epoch || history[after + i].value !== value;
    });

  function* compareHistory(field: string, own: History, expected: SpecHistory) {
    const { base, transactions } = own;
    yield* listMismatches(field, {
      length: [lastZxid(own).at, expected.length],
      baseEpoch: [
        names.formatBallot(base.epoch),
        names.formatBallot(expected[base.at - 1]?.epoch ?? 0),
      ],
    });
    const i = findMissing(expected, base.at, transactions);
    if (i >= 0)
      yield {
        field: `${field}[${base.at + i + 1}]`,
        implementation: names.entries.describe(translate(transactions[i])),
        spec: names.entries.describe(expected[base.at + i]),
      };
  }

  function* compareDurable(owner: string, s: State, node: NodeId, state: ZabState) {
    const { acceptedEpoch, currentEpoch, history } = s.server[names.idOf(node)];
    yield* listMismatches(owner, {
      acceptedEpoch: [names.formatBallot(state.acceptedEpoch), names.formatBallot(acceptedEpoch)],
      currentEpoch: [names.formatBallot(state.currentEpoch), names.formatBallot(currentEpoch)],
    });
    yield* compareHistory(`${owner}.history`, state.history, history);
  }

  function* compareLeader(owner: string, s: State, node: NodeId, state: ZabState) {
    const { start, history, stored, committed } = s.epoch[names.ballotOf(state.acceptedEpoch)];
    yield* listMismatches(owner, {
      isLeader: [true, s.server[names.idOf(node)].isLeader],
      start: [state.start, start],
      committed: [state.committed, committed],
    });
    yield* compareHistory(`${owner}.history`, state.history, history);
    for (const [id, { isSynchronised, has }] of Object.entries(state.followers)) {
      const acknowledged = stored[names.idOf(id)];
      if (isSynchronised && has > (acknowledged ?? -1))
        yield { field: `${owner}.followers[${id}].has`, implementation: has, spec: acknowledged };
    }
  }

  /** Whether the spec has said what this message says. The other messages promise nothing. */
  const isAllowed = (s: State, from: NodeId, message: EpochMessage): boolean => {
    const p = names.idOf(from);
    const { promisers, recency, start, history, stored, committed } =
      s.epoch[names.ballotOf(message.epoch)];
    const isFromLeader = message.epoch.leader === from && start !== null;
    switch (message.type) {
      case "NewEpoch":
        return message.epoch.leader === from && promisers.has(p);
      case "AckEpoch": {
        // After discovery, the message only tells the leader where to continue synchronizing.
        if (!promisers.has(p) || start !== null) return promisers.has(p);
        const promised = recency[p];
        const last = message.ends[message.ends.length - 1];
        return (
          names.ballotOf(message.currentEpoch) === promised.currentEpoch &&
          names.ballotOf(last.epoch) === promised.lastEpoch &&
          last.at === promised.length
        );
      }
      case "NewLeader":
        return (
          isFromLeader &&
          message.start === start &&
          findMissing(history, message.after, message.transactions) < 0
        );
      case "Snapshot": {
        const { epoch, at } = message.snapshot.last;
        return (
          isFromLeader &&
          message.start === start &&
          at <= committed &&
          names.ballotOf(epoch) === (history[at - 1]?.epoch ?? 0)
        );
      }
      case "Propose":
        return isFromLeader && findMissing(history, message.after, message.transactions) < 0;
      case "AckLeader":
      case "Ack":
        return message.upTo <= (stored[p] ?? -1);
      case "Commit":
        return isFromLeader && message.upTo <= committed;
      default:
        return true;
    }
  };

  /** Returns the values that the spec lets a node send in the epoch of a message. */
  const describeEpoch = (s: State, from: NodeId, { epoch }: EpochMessage) => {
    const p = names.idOf(from);
    const { promisers, recency, start, history, stored, committed } =
      s.epoch[names.ballotOf(epoch)];
    const promised = promisers.has(p) && recency[p];
    return { promised, start, proposed: history.length, stored: stored[p], committed };
  };

  return function* compare(s, after, event, before): Iterable<Mismatch> {
    const node = getActingNode(event);
    if (node === undefined) return;
    if (event.action === "request") names.entries.recordRequest(event.args);
    const host = after.nodes[node];
    const { delivered, saved } = s.server[names.idOf(node)];
    const reference = references.get(node) ?? names.createReference();
    reference.follow(delivered.length, (i) => delivered[i].value);

    if (event.action === "sync" || event.action === "crash") {
      const [owner, disk] = [`disk[${node}]`, readDisk(after, node)];
      yield* compareDurable(owner, s, node, disk);
      yield* listMismatches(owner, { delivered: [disk.delivered, saved] });
      yield* reference.compareReplayedReplica(owner, disk, saved);
    }
    if (!host.up) return;

    const [owner, { state }] = [`server[${node}]`, host.core];
    yield* listMismatches(owner, { delivered: [state.delivered, delivered.length] });
    yield* reference.compareReplica(owner, state, delivered.length);
    // The delivered transactions that the node still has. The state machine stands for the others.
    const { base, transactions } = state.history;
    const retained = transactions.slice(0, Math.max(0, state.delivered - base.at));
    yield* compareHistory(`${owner}.delivered`, { base, transactions: retained }, delivered);
    // While writes are pending, a follower's memory is ahead of the spec.
    if (host.disk.pending.length === 0) yield* compareDurable(owner, s, node, state);
    if (isLeading(state, node)) yield* compareLeader(owner, s, node, state);

    for (const effect of listOutgoing(node, event, before, after)) {
      if (effect.kind === "reply") {
        yield* reference.compareResult(`reply of ${node}`, effect, effect.result);
        continue;
      }
      const message = unwrapTransfer(effect.message);
      const field = `message ${node} -> ${effect.to}`;
      if ("epoch" in message && !isAllowed(s, node, message))
        yield { field, implementation: message, spec: describeEpoch(s, node, message) };
      if (message.type === "Snapshot" && !isStreamed(message.snapshot)) {
        const { snapshot } = message;
        yield* reference.compareReplica(`${field}: snapshot`, snapshot, snapshot.last.at);
      }
    }
  };
};
