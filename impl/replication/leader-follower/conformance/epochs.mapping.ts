// Compares a cluster that replicates the key-value store with
// specs/replication/leader-follower/leader-follower-epochs.ts: memory, disks, what nodes believe
// about each other, stores, sessions, messages and replies. `epochs-actions.mapping.ts` names the
// actions.

import type {
  IncrementalMapping,
  Instance,
  Mismatch,
  Read,
} from "../../../../specs/language/index.ts";
import { nameIds } from "../../../kit/conformance/conformance-plan.mapping.ts";
import {
  compareAsJson,
  EntryNumbers,
  ReferenceMachine,
} from "../../../kit/conformance/reference-machine.mapping.ts";
import { unwrapTransfer } from "../../../kit/conformance/snapshot-transfer.mapping.ts";
import {
  DiskReplay,
  getActingNode,
  listMismatches,
} from "../../../kit/conformance/write-queue.mapping.ts";
import { type Entry, lastIndex, termAt } from "../../../kit/log/log.ts";
import { requestKey } from "../../../kit/log/sessions.ts";
import type { Protocol } from "../../../kit/protocol.ts";
import type { Tagged, Union } from "../../../kit/schema.ts";
import { actionsByNode, type Cluster, type ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { ReplyEffect } from "../../../runtime/host.ts";
import { isNoAnswer } from "../../../runtime/no-answer.ts";
import { storeModel } from "../../../storage/key-value/conformance/store-model.mapping.ts";
import { listOutgoing, type NodeStep } from "../../conformance/step-io.mapping.ts";
import type { LeaderFollowerState, ownResults } from "../schema.ts";
import {
  ActionQueue,
  type LeaderFollowerSchema,
  type Spec,
  type Types,
} from "./epochs-actions.mapping.ts";

type SpecState = Read<Spec["state"]>;
type SpecLog = SpecState["epoch"][number]["log"];
export type LeaderFollowerProtocol = Protocol<LeaderFollowerSchema, LeaderFollowerState>;

type Promotion = Union<typeof ownResults>;

interface Position {
  readonly index: number;
  readonly epoch: number;
}

const epochAt = (log: SpecLog, index: number) => (index === 0 ? 0 : log[index - 1]?.epoch);

/** Creates the mapping for one run. */
export const createEpochsMapping = (
  { spec }: Instance<Spec>,
  protocol: LeaderFollowerProtocol,
  nodes: readonly NodeId[],
  quorums: { readonly copies: number; readonly reports: number },
): IncrementalMapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const replicas = spec.state.replica.keys.values;
  const idOf = (node: NodeId) => replicas[nodes.indexOf(node)];
  const ownerOf = (epoch: number) => nodes.toSorted()[epoch % nodes.length];
  const numbers = new EntryNumbers();
  const disks = new DiskReplay(protocol);
  const queues = new Map(nodes.map((node) => [node, new ActionQueue(idOf(node), numbers)]));
  /** The last entry that each reply may depend on. The log can change while a reply waits. */
  const replyPositions = new WeakMap<object, Position>();

  const getReadConcern = (request: ReplyEffect<Types>) =>
    (numbers.findCommand(request) as { readConcern?: string } | undefined)?.readConcern;

  const noteClients = ({ node, after, step }: NodeStep<Types>): void => {
    if (step.action === "request") numbers.recordRequest(step.args);
    const state = after.nodes[node].core?.state;
    for (const effect of step.effects) {
      if (effect.kind !== "reply" || state === undefined) continue;
      const index = getReadConcern(effect) === "local" ? lastIndex(state.log) : state.committed;
      replyPositions.set(effect, { index, epoch: termAt(state.log, index) });
    }
  };

  /** Executes the log of an epoch's leader. Any log that ends in that epoch is a prefix of it. */
  const references = new Map<number, ReferenceMachine>();
  const getReference = (s: SpecState, epoch: number): ReferenceMachine => {
    const reference = references.get(epoch) ?? new ReferenceMachine(storeModel, numbers);
    const log = epoch === 0 ? [] : s.epoch[epoch].log;
    reference.follow(log.length, (i) => log[i].value);
    references.set(epoch, reference);
    return reference;
  };

  const holds = (log: SpecLog, offset: number, entry: Entry): boolean =>
    log[offset]?.epoch === entry.term && log[offset].value === numbers.numberOf(entry);
  const holdsAll = (log: SpecLog, after: number, entries: readonly Entry[]): boolean =>
    entries.every((entry, i) => holds(log, after + i, entry));

  const compareDurable = (
    s: SpecState,
    owner: string,
    node: NodeId,
    state: LeaderFollowerState,
  ) => {
    const { epoch, log } = s.replica[idOf(node)];
    const { base, entries } = state.log;
    const mismatches = listMismatches(owner, {
      epoch: [state.epoch, epoch],
      "log.length": [lastIndex(state.log), log.length],
      "log.base.epoch": [base.term, epochAt(log, base.index)],
    });
    if (mismatches.length > 0) return mismatches;
    for (const [i, entry] of entries.entries()) {
      const offset = base.index + i;
      if (holds(log, offset, entry)) continue;
      const field = `${owner}.log[${offset + 1}]`;
      return [{ field, implementation: entry, spec: numbers.describe(log[offset]) }];
    }
    const { committed } = state;
    return getReference(s, epochAt(log, committed) ?? 0).compareReplica(owner, state, committed);
  };

  function* compareMemory(s: SpecState, node: NodeId, state: LeaderFollowerState) {
    const owner = `replica[${node}]`;
    const { leads, commitIndex } = s.replica[idOf(node)];
    const mismatches = [
      ...compareDurable(s, owner, node, state),
      ...listMismatches(owner, {
        leads: [state.role === "leader", leads],
        commitIndex: [state.committed, commitIndex],
      }),
    ];
    if (mismatches.length > 0) return yield* mismatches;
    if (state.epoch > 0) yield* compareBeliefs(s, node, state);
  }

  /** A node may know less than has happened, but never more. */
  function* compareBeliefs(s: SpecState, node: NodeId, state: LeaderFollowerState) {
    const { stored } = s.epoch[state.epoch];
    const believed = [
      { name: "agreed", peer: node, index: state.agreed },
      ...Object.entries(state.peers).map(([peer, one]) => ({
        name: `peers[${peer}].stored`,
        peer,
        index: one.stored,
      })),
    ];
    for (const { name, peer, index } of believed)
      if (index > stored[idOf(peer)])
        yield {
          field: `replica[${node}].${name}`,
          implementation: index,
          spec: stored[idOf(peer)],
        };
    const { claim } = state;
    if (claim === null) return;
    for (const [peer, last] of Object.entries(claim.positions))
      if (!hasReported(s, peer, claim.epoch, last))
        yield {
          field: `replica[${node}].claim.positions[${peer}]`,
          implementation: last,
          spec: { ...s.epoch[claim.epoch].last[idOf(peer)] },
        };
  }

  /** The spec forgets the reports of an epoch once it has a leader. */
  const hasReported = (s: SpecState, node: NodeId, epoch: number, position: Position): boolean => {
    const { leader, entered, last } = s.epoch[epoch];
    const reported = last[idOf(node)];
    const isSame = reported.epoch === position.epoch && reported.index === position.index;
    return leader !== null || (entered.has(idOf(node)) && isSame);
  };

  /** Whether the spec has sent what a message says. Refusals and requests promise nothing. */
  const isSent = (s: SpecState, from: NodeId, message: Types["message"]): boolean => {
    const r = idOf(from);
    const isFromLeader = (epoch: number, position: Position, committed: number) => {
      const { leader, log, commitIndex } = s.epoch[epoch];
      const isInLog = epochAt(log, position.index) === position.epoch;
      return leader === r && isInLog && committed <= commitIndex;
    };
    switch (message.type) {
      case "Append":
        return (
          isFromLeader(message.epoch, message.previous, message.committed) &&
          holdsAll(s.epoch[message.epoch].log, message.previous.index, message.entries)
        );
      case "Install":
        return isFromLeader(message.epoch, message.at, message.at.index);
      case "Stored":
        return message.index <= s.epoch[message.epoch].stored[r];
      case "Claim":
      case "Lead":
        return ownerOf(message.epoch) === from && message.epoch <= s.replica[r].epoch;
      case "Claimed":
        return hasReported(s, from, message.epoch, message.last);
      default:
        return true;
    }
  };

  const compareReply = (s: SpecState, node: NodeId, reply: ReplyEffect<Types>): Mismatch[] => {
    const field = `reply of ${node} to request ${reply.seq} of ${reply.session}`;
    const { result } = reply;
    if (isNoAnswer(result)) return [];
    const command = numbers.findCommand(reply) as Tagged;
    if (command.type === "promote")
      return comparePromotion(s, field, result as unknown as Promotion);
    const concern = getReadConcern(reply);
    const needsMajority = concern === "majority" || concern === "linearizable";
    if (needsMajority && quorums.copies * 2 <= nodes.length)
      return listMismatches(field, { type: [result.type, "refused"] });

    const { index, epoch } = replyPositions.get(reply) as Position;
    const log = index === 0 ? [] : s.epoch[epoch].log;
    if (index > log.length) return [{ field, implementation: result, spec: "not stored yet" }];
    const reference = getReference(s, epoch);
    if (concern === "local" || concern === "majority") {
      const compare = (form: Tagged) => compareAsJson(field, result, reference.read(form, index));
      const isAllowed = numbers.listCommands(reply).some((form) => compare(form).length === 0);
      return isAllowed ? [] : compare(command);
    }
    const isCommitted = log.slice(0, index).some(({ value }) => {
      const { request } = numbers.entries[value];
      return request !== undefined && requestKey(request) === requestKey(reply);
    });
    return isCommitted
      ? reference.compareResult(field, reply, result)
      : [{ field, implementation: result, spec: "not committed" }];
  };

  const comparePromotion = (s: SpecState, field: string, result: Promotion): Mismatch[] => {
    if (result.type === "leader") {
      const leader = nodes.find((one) => idOf(one) === s.epoch[result.epoch].leader) ?? null;
      return listMismatches(field, { id: [result.id, leader] });
    }
    return listMismatches(field, {
      type: [result.type, result.answered < quorums.reports ? "too-few" : "leader"],
      needed: [result.needed, quorums.reports],
    });
  };

  return {
    bounds: ["room"],
    names: () => nameIds("replica", nodes),
    actions: actionsByNode((node, before, after, step) => {
      const context = { node, before, after, step };
      noteClients(context);
      const inOrder = (queues.get(node) as ActionQueue).take(context);
      return inOrder.length === 0 ? ("stutter" as const) : { inOrder };
    }),
    *compare(s, after, step, before) {
      const node = getActingNode(step);
      if (node === undefined) return;
      const { memory } = queues.get(node) as ActionQueue;
      if (memory) yield* compareMemory(s, node, memory);
      if (after.nodes[node].disk.lsn !== before.nodes[node].disk.lsn)
        yield* compareDurable(s, `disk[${node}]`, node, disks.read(after, node));
      for (const effect of listOutgoing({ node, before, after, step })) {
        if (effect.kind === "reply") yield* compareReply(s, node, effect);
        else if (!isSent(s, node, unwrapTransfer(effect.message)))
          yield {
            field: `message ${node} -> ${effect.to}`,
            implementation: effect.message,
            spec: "not sent",
          };
      }
    },
  };
};
