// Seeded bugs that the default runs must find. Some do harm only with what a run's profile draws:
// many keys, a burst, a tiny limit, or a role that stays down. Others need default settings.
import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import { createTwoPhaseCommitPlan } from "../../../../impl/commit/two-phase-commit/conformance/two-phase-commit-plan.mapping.ts";
import { byzantineBroadcast } from "../../../../impl/consensus/byzantine-broadcast/byzantine-broadcast.ts";
import { createByzantineBroadcastPlan } from "../../../../impl/consensus/byzantine-broadcast/conformance/byzantine-broadcast-plan.mapping.ts";
import { createMultiPaxosPlan } from "../../../../impl/consensus/multi-paxos/conformance/multi-paxos-plan.mapping.ts";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { createPrimaryBackupPlan } from "../../../../impl/consensus/primary-backup/conformance/primary-backup-plan.mapping.ts";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import { createRaftPlan } from "../../../../impl/consensus/raft/conformance/raft-plan.mapping.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { createGossipPlan } from "../../../../impl/dissemination/gossip/conformance/gossip-plan.mapping.ts";
import { getItem, gossip } from "../../../../impl/dissemination/gossip/gossip.ts";
import type { ConformancePlan } from "../../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { latestConfiguration } from "../../../../impl/kit/log/configuration.ts";
import { mutate } from "../../../../impl/kit/protocol.ts";
import { hashText } from "../../../../impl/partitioning/hash.ts";
import { createHashPartitioningPlan } from "../../../../impl/partitioning/hash-partitioning/conformance/hash-partitioning-plan.mapping.ts";
import { hashPartitioning } from "../../../../impl/partitioning/hash-partitioning/hash-partitioning.ts";
import { getLeafPath } from "../../../../impl/replication/merkle-tree.ts";
import {
  type QuorumStoreOptions,
  quorumStoreConfig,
} from "../../../../impl/replication/quorum-store/config.ts";
import { createQuorumStorePlan } from "../../../../impl/replication/quorum-store/conformance/quorum-store-plan.mapping.ts";
import type { RangeAnswer } from "../../../../impl/replication/quorum-store/state.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import { createDatabasePlan } from "../../../../impl/services/database/conformance/database-plan.mapping.ts";
import { createDatabaseProtocol } from "../../../../impl/services/database/database.ts";
import { directory } from "../../../../impl/services/database/directory.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { ignoringMessages } from "../liveness-bug.ts";

interface ProfileBug {
  readonly plan: ConformancePlan;
  /** The search starts at this run, which is known to find the bug. */
  readonly knownSeed: number;
  /** The text that the report must contain. */
  readonly report: RegExp;
}

const withKeylessDigests = mutate(gossip, {
  apply: {
    Stored: (state, record, at) => {
      const { digests } = state;
      const { item } = record;
      const leaf = getLeafPath(item.key);
      for (const { time, by } of [getItem(state, item.key) ?? [], item].flat())
        for (let length = 0; length <= leaf.length; length++) {
          const path = leaf.slice(0, length);
          const digest = (digests[path]?.[0] ?? 0) ^ hashText(`${time} ${by}`);
          if (digest === 0) delete digests[path];
          else digests[path] = [digest, 0];
        }
      gossip.apply.Stored({ ...state, digests: {} }, record, at);
    },
  },
});

const correctRaft = raft(keyValue);
const withEndlessTransfers = mutate(correctRaft, {
  expire: {
    heartbeat: (node, timer) => {
      if (node.state.transfer !== null) node.state.transfer.beats = 0;
      correctRaft.expire.heartbeat(node, timer);
    },
  },
});

/** The read is answered once its node has sent it again. */
const withLoneReadsWaiting = mutate(correctRaft, {
  receive: {
    AppendEntriesResponse: (node, message, from) => {
      const { reads } = node.state;
      const neglected = reads.length === 1 ? reads.splice(0) : [];
      correctRaft.receive.AppendEntriesResponse(node, message, from);
      reads.unshift(...neglected);
    },
  },
});

const withUnknownWriters = mutate(commit, {
  receive: {
    Prepare: (node, message, from) => {
      const isKnown = (writer: string) => message.tx.number % 4 !== 0 || writer === node.self;
      commit.receive.Prepare(node, { ...message, writers: message.writers.filter(isKnown) }, from);
    },
  },
});

const withEndedTransactionsKept = mutate(commit, {
  receive: {
    Prepare: (node, message, from) => {
      const earlier = { ...node.state.transactions };
      commit.receive.Prepare(node, message, from);
      Object.assign(node.state.transactions, earlier);
    },
  },
});

const withNoOpenBroadcasts = mutate(byzantineBroadcast, {
  status: (state) => ({ role: "member", also: { broadcasts: Object.keys(state).length, open: 0 } }),
});

const correctMultiPaxos = multiPaxos(keyValue);
const withHiddenLag = mutate(correctMultiPaxos, {
  replicas: (state) =>
    (correctMultiPaxos.replicas?.(state) ?? []).map((view) => ({
      ...view,
      hasUnappliedEntries: () => false,
    })),
});

const withLongestPage = mutate(store, {
  receive: {
    Versions: (node, message, from) => {
      const listing = message.op && node.state.listings[message.op.number];
      if (listing?.after !== message.after) return store.receive.Versions(node, message, from);
      const getEnd = ({ more, versions }: Omit<RangeAnswer, "from">) =>
        more ? versions[versions.length - 1].key : "";
      const lastEnd = [...listing.answers, message].map(getEnd).sort().at(-1);
      const trust = <Page extends Omit<RangeAnswer, "from">>(page: Page): Page =>
        getEnd(page) === lastEnd ? page : { ...page, more: false };
      node.state.listings[listing.number] = { ...listing, answers: listing.answers.map(trust) };
      store.receive.Versions(node, trust(message), from);
    },
  },
});

const movingWithoutOldest: typeof shard.apply = {
  ...shard.apply,
  receive: (state, command) => shard.apply.receive(state, { ...command, oldest: 0 }),
  take: (state, command) => shard.apply.take(state, { ...command, oldest: 0 }),
};

const withRefusedRowsStored = mutate(hashPartitioning, {
  serve: {
    put: (node, command, request) => {
      const { key, sort, value } = command;
      const { reply } = node;
      node.reply = (id, result) => {
        if (result.type === "refused") node.append({ type: "Row", key, sort, value });
        reply.call(node, id, result);
      };
      if ("put" in hashPartitioning.serve) hashPartitioning.serve.put(node, command, request);
    },
  },
});

const movingOnlyOnePage: typeof shard.apply = {
  ...shard.apply,
  leaving: (state, command) => ({ ...shard.apply.leaving(state, command), until: command.until }),
};

/** After tikv/raft-rs 57. The node may not have heard that it has been given a vote. */
const withSilentLearners = ignoringMessages(
  raft(keyValue),
  "RequestVoteRequest",
  ({ state, self }) =>
    latestConfiguration(state.log).members.some(({ id, votes }) => id === self && !votes),
);

const withHalfQuorums: typeof store = {
  ...store,
  configure: (options: QuorumStoreOptions) => {
    const half = Math.ceil(options.nodes.length / 2);
    return quorumStoreConfig({ read: half, write: half, ...options });
  },
};

/** Omits every second unfinished commit that the coordinator has read from its log. */
const withoutRecoveredCommits = mutate(commit, {
  checkpoint: (state) => {
    if (state.role !== "coordinator") return commit.checkpoint(state);
    let recovered = 0;
    const kept = Object.entries(state.transactions).filter(([, { tx, outcome }]) => {
      const isRecovered = state.startedAt === null || tx.start < state.start;
      return !isRecovered || outcome?.type !== "committed" || recovered++ % 2 === 0;
    });
    return commit.checkpoint({ ...state, transactions: Object.fromEntries(kept) });
  },
});

export const profileBugs: Readonly<Record<string, ProfileBug>> = {
  "a learner refuses to vote": {
    plan: createRaftPlan(withSilentLearners),
    knownSeed: 3,
    report: /no progress .*struck as soon as the others could do without it/,
  },
  "the default R and W are half of an even number of nodes": {
    plan: createQuorumStorePlan(withHalfQuorums),
    knownSeed: 20,
    report: /failed run +all default settings.*diverges quorum-store nodes=4 /s,
  },
  "a digest leaves out the key, so that two keys with one version cancel": {
    plan: createGossipPlan(withKeylessDigests),
    knownSeed: 4,
    report: /the nodes have different items/,
  },
  "a failed transfer of leadership is never abandoned": {
    plan: createRaftPlan(withEndlessTransfers),
    knownSeed: 4,
    report: /the transfer of leadership to \w has not ended/,
  },
  "a leader answers a read only when a second one waits": {
    plan: createRaftPlan(withLoneReadsWaiting),
    knownSeed: 0,
    report: /reads\[0\]: observed/,
  },
  "a store does not learn the other writers of every fourth transaction": {
    plan: createTwoPhaseCommitPlan(withUnknownWriters),
    knownSeed: 0,
    report: /\.writers: observed/,
  },
  "a store tells no other store the outcome": {
    plan: createTwoPhaseCommitPlan(
      ignoringMessages(
        mutate(commit, { receive: { TakeOver: () => {} } }),
        "Inquiry",
        ({ state }) => state.role === "participant",
      ),
    ),
    knownSeed: 0,
    report: /in doubt .* could decide it\. .*Nodes: a is down/,
  },
  "a store keeps the transactions that have ended": {
    plan: createTwoPhaseCommitPlan(withEndedTransactionsKept),
    knownSeed: 0,
    report: /keepsEndedTransactions: observed/,
  },
  "a node's status counts no broadcast as open": {
    plan: createByzantineBroadcastPlan(withNoOpenBroadcasts),
    knownSeed: 0,
    report: /\.open: observed/,
  },
  "a restarted node does not tell its supervisor that it lags": {
    plan: createMultiPaxosPlan(withHiddenLag),
    knownSeed: 0,
    report: /hasUnappliedEntries: observed/,
  },
  "a backup says only once that it has the state": {
    plan: createPrimaryBackupPlan(
      ignoringMessages(
        primaryBackup(keyValue),
        "NewView",
        ({ state }, { number }) => number === state.view.number,
      ),
    ),
    knownSeed: 1,
    report: /HasState .*isSent: observed/,
  },
  "a listing trusts keys beyond the end of the shorter page": {
    plan: createQuorumStorePlan(withLongestPage),
    knownSeed: 19,
    report: /\.(after|keys): observed/,
  },
  "a full key stores the row that it refuses": {
    plan: createHashPartitioningPlan(withRefusedRowsStored),
    knownSeed: 1,
    report: /rows\[.*: observed/,
  },
  "only the first page of a range moves": {
    plan: createDatabasePlan(
      createDatabaseProtocol({
        directory,
        shard: { ...shard, apply: movingOnlyOnePage } as typeof shard,
      }),
    ),
    knownSeed: 6,
    report: /leaving .*until/,
  },
  "a range moves without its limit for old snapshots": {
    plan: createDatabasePlan(
      createDatabaseProtocol({
        directory,
        shard: { ...shard, apply: movingWithoutOldest } as typeof shard,
      }),
    ),
    knownSeed: 17,
    report: /oldest/,
  },
  "a coordinator's checkpoint omits recovered commits": {
    plan: createTwoPhaseCommitPlan(withoutRecoveredCommits),
    knownSeed: 17,
    report: /A checkpoint of a does not restore its state: outcomes\.\S+ is "committed"/,
  },
};
