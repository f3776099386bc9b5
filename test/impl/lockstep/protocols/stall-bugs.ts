// Seeded bugs that take no wrong step, and stall a cluster only while a fault or a load lasts.
import { createMultiPaxosPlan } from "../../../../impl/consensus/multi-paxos/conformance/multi-paxos-plan.mapping.ts";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { createPrimaryBackupPlan } from "../../../../impl/consensus/primary-backup/conformance/primary-backup-plan.mapping.ts";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import { createRaftPlan } from "../../../../impl/consensus/raft/conformance/raft-plan.mapping.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import type { ConformancePlan } from "../../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { mutate } from "../../../../impl/kit/protocol.ts";
import { createSloppyQuorumPlan } from "../../../../impl/replication/sloppy-quorum/conformance/sloppy-quorum-plan.mapping.ts";
import { sloppyQuorum } from "../../../../impl/replication/sloppy-quorum/sloppy-quorum.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../../kit/machine/clusters.ts";
import { ignoringMessages } from "../liveness-bug.ts";

interface StallBug {
  readonly plan: ConformancePlan;
  /** The search starts at this run, which is known to find the bug. */
  readonly knownSeed: number;
  /** Whether that is the run without faults. */
  readonly isCalm?: true;
  /** The text that the report must contain. */
  readonly report: RegExp;
}

/** Replaces a timer's handler. `expire` runs the original one. */
const wrapTimer = (
  protocol: Untyped,
  type: string,
  wrap: (node: Untyped, expire: () => void) => void,
): Untyped =>
  mutate(protocol, {
    expire: {
      [type]: (node: Untyped, timer: Untyped) =>
        wrap(node, () => protocol.expire[type](node, timer)),
    },
  });

const skipSends = (
  node: Untyped,
  isSkipped: (to: string, type: string) => boolean,
  run: () => void,
): void => {
  const { send } = node;
  node.send = (to: string, message: Untyped, options: unknown) => {
    if (!isSkipped(to, message.type)) send.call(node, to, message, options);
  };
  run();
  node.send = send;
};

const forgetAtTimer = (protocol: Untyped, type: string, field: string): Untyped =>
  wrapTimer(protocol, type, ({ state }, expire) => {
    delete state[field];
    expire();
  });

const withSplitTerms = ignoringMessages(
  raft(keyValue),
  "PreVoteResponse",
  (_, { granted }) => !granted,
);

const withoutResumedSnapshots = wrapTimer(raft(keyValue), "heartbeat", (node, expire) => {
  const { peers, log } = node.state;
  const offsets = new Map<string, number>();
  for (const [id, { isBusy, at, nextIndex }] of Object.entries<Untyped>(peers))
    if (isBusy && at > 0 && nextIndex <= log.base.index) offsets.set(id, at);
  skipSends(node, (to) => offsets.has(to), expire);
  for (const [id, at] of offsets) Object.assign(peers[id], { isBusy: true, at });
});

const withoutResentAccepts = wrapTimer(multiPaxos(keyValue), "heartbeat", (node, expire) =>
  skipSends(node, (_, type) => type === "Accept", expire),
);

const withPostponedHandoff = mutate(sloppyQuorum, {
  receive: {
    Store: (node, message, from) => {
      node.expireIn({ type: "handoff" }, node.config.handoff);
      sloppyQuorum.receive.Store(node, message, from);
    },
  },
});

export const stallBugs: Readonly<Record<string, StallBug>> = {
  "a refused pre-vote does not spread the higher term": {
    plan: createRaftPlan(withSplitTerms),
    knownSeed: 11,
    report: /no progress .* while .* is preCandidate/,
  },
  "the transfer of a snapshot is never resumed": {
    plan: createRaftPlan(withoutResumedSnapshots),
    knownSeed: 3,
    report: /no progress/,
  },
  "a lost Accept is never sent again": {
    plan: createMultiPaxosPlan(withoutResentAccepts),
    knownSeed: 0,
    isCalm: true,
    report: /after one Accept\w* from \w to \w was lost/,
  },
  "every write postpones the handoff of hints": {
    plan: createSloppyQuorumPlan(withPostponedHandoff),
    knownSeed: 0,
    report: /under a steady load, \w has not handed off its hint/,
  },
  "an idle leader that hears nobody stays in office": {
    plan: createMultiPaxosPlan(forgetAtTimer(multiPaxos(keyValue), "heartbeat", "silence")),
    knownSeed: 0,
    report: /while (\w) cannot receive from .* \1 is leader/,
  },
  "a leader helps a lagging node only once its own disk has synced": {
    plan: createMultiPaxosPlan(
      ignoringMessages(multiPaxos(keyValue), "Behind", ({ isWriting }) => isWriting),
    ),
    knownSeed: 0,
    report: /while the disk of (\w) is stalled.* Waiting request: .* \1 is leader/,
  },
  "a primary keeps a backup that it cannot reach": {
    plan: createPrimaryBackupPlan(forgetAtTimer(primaryBackup(keyValue), "watch", "backupSilence")),
    knownSeed: 7,
    report: /while \w (has no link|cannot).* Waiting request: .* is primary/,
  },
};
