// Known bugs of other Raft implementations, seeded into ours by replacing handlers or their
// effects.

import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { advanceCommitIndex } from "../../../../impl/consensus/raft/replication.ts";
import { sendResult } from "../../../../impl/consensus/raft/requests.ts";
import type { RaftNode, RaftState } from "../../../../impl/consensus/raft/state.ts";
import { latestConfiguration, listVoters } from "../../../../impl/kit/log/configuration.ts";
import { lastIndex, termAt } from "../../../../impl/kit/log/log.ts";
import type { Protocol, ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { Schema, Tagged } from "../../../../impl/kit/schema.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Mutant } from "../../kit/conformance-types.ts";

export const correctRaft = raft(keyValue) as unknown as Protocol<Schema, RaftState>;

type Receive = (node: RaftNode, message: never, from: string) => void;
type Handlers = Readonly<Record<string, Receive>>;
type Message = Tagged & { readonly [field: string]: unknown };

const { receive, apply } = correctRaft as unknown as {
  receive: Handlers;
  apply: Record<string, (state: RaftState, record: never) => void>;
};

/** Returns the node with `send` or `append` replaced. */
const overrideNode = (
  node: RaftNode,
  changes: Partial<Pick<RaftNode, "send" | "append">>,
): RaftNode => ({
  self: node.self,
  config: node.config,
  state: node.state,
  durable: node.durable,
  append: (record) => node.append(record),
  reject: (from, reason) => node.reject(from, reason),
  send: (to, message, options) => node.send(to, message, options),
  sendAll: (to, message) => node.sendAll(to, message),
  reply: (request, result, options) => node.reply(request, result, options),
  expireIn: (timer, milliseconds) => node.expireIn(timer, milliseconds),
  cancel: (timer) => node.cancel(timer),
  ...changes,
});

/** Builds a mutation that wraps message handlers. Each wrapper receives the original handler. */
const wrapHandlers = (
  wrappers: Readonly<
    Record<string, (node: RaftNode, message: Message, from: string, original: Receive) => void>
  >,
) =>
  ({
    receive: Object.fromEntries(
      Object.entries(wrappers).map(([type, handle]) => [
        type,
        (node: RaftNode, message: Message, from: string) =>
          handle(node, message, from, receive[type]),
      ]),
    ),
  }) as unknown as ProtocolMutation<Schema, RaftState>;

const commitUpTo = (node: RaftNode, index: number): void => {
  if (node.state.role === "leader" && index <= lastIndex(node.state.log))
    advanceCommitIndex(node, keyValue, index);
};

/** The highest index that at least `count` of the nodes have stored. */
const highestIndexStoredBy = ({ state }: RaftNode, ids: readonly string[], count: number): number =>
  ids.map((id) => state.peers[id]?.matchIndex ?? 0).sort((a, b) => b - a)[count - 1] ?? 0;

interface Bug extends Mutant<Schema, RaftState> {
  /** Where the bug was reported. */
  readonly source: string;
}

export const bugs: Readonly<Record<string, Bug>> = {
  "nodes without a vote count in a majority": {
    source: "CCF #3948: a majority of all nodes, not of each configuration",
    mistake: wrapHandlers({
      AppendEntriesResponse: (node, message, from, original) => {
        const voters = listVoters(latestConfiguration(node.state.log)).length;
        original(node, message as never, from);
        const index = highestIndexStoredBy(
          node,
          Object.keys(node.state.peers),
          Math.floor(voters / 2) + 1,
        );
        if (termAt(node.state.log, index) === node.state.currentTerm) commitUpTo(node, index);
      },
    }),
    foundBy: "a new node has what others lack",
  },
  "a refusal's hint counts as stored": {
    source: "CCF #5325",
    mistake: wrapHandlers({
      AppendEntriesResponse: (node, message, from, original) =>
        original(node, { ...message, success: true } as never, from),
    }),
    foundBy: "simulated",
    seed: 7,
    // The run fails only after a minute of virtual time, in which the nodes are busy.
    large: true,
  },
  "a late message truncates the log without a conflict": {
    source: "CCF #5991",
    mistake: wrapHandlers({
      AppendEntriesRequest: (node, message, from, original) => {
        const { term, prevLogIndex, prevLogTerm, entries } = message as never as {
          term: number;
          prevLogIndex: number;
          prevLogTerm: number;
          entries: never[];
        };
        const { log, currentTerm } = node.state;
        if (
          term === currentTerm &&
          prevLogIndex >= log.base.index &&
          termAt(log, prevLogIndex) === prevLogTerm
        )
          node.append({ type: "Entries", prevLogIndex, entries });
        original(node, message as never, from);
      },
    }),
    foundBy: "a heartbeat comes late",
  },
  "a follower acknowledges all that it has": {
    source: "CCF #6016",
    mistake: wrapHandlers({
      AppendEntriesRequest: (node, message, from, original) => {
        const send: RaftNode["send"] = (to, outgoing, options) => {
          const isSuccess = outgoing.type === "AppendEntriesResponse" && outgoing.success;
          node.send(
            to,
            isSuccess ? { ...outgoing, matchIndex: lastIndex(node.state.log) } : outgoing,
            options,
          );
        };
        original(overrideNode(node, { send }), message as never, from);
      },
    }),
    foundBy: "a follower has entries that the leader lacks",
  },
  "a follower commits entries that it has not compared": {
    source: "CCF #8172, copycat #266",
    mistake: wrapHandlers({
      AppendEntriesRequest: (node, message, from, original) => {
        original(node, message as never, from);
        const { state } = node;
        const index = Math.min(Number(message.commitIndex), lastIndex(state.log));
        if (message.term === state.currentTerm) advanceCommitIndex(node, keyValue, index);
      },
    }),
    foundBy: "a follower hears only what is committed",
  },
  "a leader drops what is not committed when it is replaced": {
    source: "CCF #5674",
    mistake: wrapHandlers(
      Object.fromEntries(
        ["AppendEntriesRequest", "RequestVoteRequest", "AppendEntriesResponse"].map((type) => [
          type,
          (node, message, from, original) => {
            const { state } = node;
            if (state.role === "leader" && Number(message.term) > state.currentTerm)
              node.append({ type: "Entries", prevLogIndex: state.commitIndex, entries: [] });
            original(node, message as never, from);
          },
        ]),
      ),
    ),
    foundBy: "a leader is replaced before it knows what is committed",
  },
  "a new leader reads before it knows what is committed": {
    source: "etcd #14143: the commit index of a node that restarts is old",
    mistake: wrapHandlers({
      Ask: (node, message, from, original) => {
        const { firstIndex } = node.state;
        if (keyValue.reads.includes((message.command as Tagged).type as "get"))
          node.state.firstIndex = 0;
        original(node, message as never, from);
        node.state.firstIndex = firstIndex;
      },
    }),
    foundBy: "simulated",
    seed: 10,
  },
  "entries are acknowledged before they are on disk": {
    source: "etcd #14370: a single node answers before it syncs",
    mistake: { early: ["AppendEntriesResponse"] },
    foundBy: "1 node, one crash",
  },
  "members change before the leader has committed anything": {
    source: "Ongaro, raft-dev, 2015: single-server changes",
    mistake: wrapHandlers({
      Ask: (node, message, from, original) => {
        const { firstIndex } = node.state;
        if (/member/.test((message.command as Tagged).type)) node.state.firstIndex = 0;
        original(node, message as never, from);
        node.state.firstIndex = firstIndex;
      },
      // A removal begins only when the remaining voters have responded.
      AppendEntriesResponse: (node, message, from, original) => {
        const { firstIndex, changes } = node.state;
        if (changes.length > 0) node.state.firstIndex = 0;
        original(node, message as never, from);
        if (node.state.role === "leader") node.state.firstIndex = firstIndex;
      },
    }),
    foundBy: "two leaders change the members",
  },
  "entries of earlier terms are committed by counting": {
    source: "Ongaro and Ousterhout, figure 8",
    mistake: wrapHandlers({
      AppendEntriesResponse: (node, message, from, original) => {
        original(node, message as never, from);
        const voters = listVoters(latestConfiguration(node.state.log));
        commitUpTo(node, highestIndexStoredBy(node, voters, Math.floor(voters.length / 2) + 1));
      },
    }),
    foundBy: "figure 8: an entry of an earlier term reaches a majority",
  },
  "a vote is not on disk": {
    source: "the rule behind etcd's MustSync",
    mistake: wrapHandlers({
      RequestVoteRequest: (node, message, from, original) => {
        const append: RaftNode["append"] = (record) => {
          if (record.type !== "Term" || record.votedFor === null) return node.append(record);
          apply.Term(node.state, record as never);
          return 0;
        };
        original(overrideNode(node, { append }), message as never, from);
      },
    }),
    foundBy: "a node restarts between two requests for its vote",
  },
  "a node comes back with an empty disk": {
    source: "Vanlightly, standard-raft",
    mistake: {
      start: (node) => {
        Object.assign(node.state, correctRaft.initial(node.config, node.self));
        correctRaft.start?.(node);
      },
    },
    foundBy: "a disk is lost",
  },
  "an acknowledgement of an earlier term counts": {
    source: "etcd, async_storage_writes_append_aba_race",
    mistake: wrapHandlers({
      AppendEntriesResponse: (node, message, from, original) => {
        const { currentTerm } = node.state;
        original(
          node,
          { ...message, term: Math.max(currentTerm, Number(message.term)) } as never,
          from,
        );
      },
    }),
    foundBy: "an acknowledgement comes two terms late",
  },
  "a leader reads without asking whether it still leads": {
    source: "etcd #20418, Redis-Raft",
    mistake: wrapHandlers({
      Ask: (node, message, from, original) => {
        const { request, command } = message as never as { request: never; command: Tagged };
        const isRead = (keyValue.reads as readonly string[]).includes(command.type);
        if (!isRead || node.state.role !== "leader") return original(node, message as never, from);
        const read = keyValue.apply[command.type as "get"];
        sendResult(
          node,
          from,
          request,
          read(node.state.machine as never, command as never) as never,
        );
      },
    }),
    foundBy: "a leader does not know that there is another",
  },
  "a member that removes itself cannot finish the change": {
    source: "etcd #12359, CockroachDB #42251: changes that cost the majority",
    mistake: {
      expire: {
        election: (node) => {
          const { log } = node.state as RaftState;
          if (listVoters(latestConfiguration(log)).includes(node.self))
            correctRaft.expire.election(node, { type: "election" } as never);
        },
      },
    },
    foundBy: "a leader removes itself and crashes",
  },
};
