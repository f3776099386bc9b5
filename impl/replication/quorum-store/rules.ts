// The protocol's decisions as named functions, so that tests can replace one to seed a bug.
import type { Lsn, NodeId } from "../../runtime/core.ts";
import type { StoredCopy } from "./copies.ts";
import { type Copy, compareVersions, isNewer, type Version } from "./copies.ts";
import type { Command, OperationId, Result, StoreRecord } from "./schema.ts";
import type { Answer, Phase } from "./state.ts";
import type { Write } from "./writes.ts";

type Newer = (one: Copy | null, other: Copy | null) => boolean;

interface RequestId {
  readonly session: string;
  readonly seq: number;
}

export interface QuorumRules {
  /** Whether the first copy is newer than the second. */
  readonly newer: Newer;

  // The coordinator.
  /** Whether a request is a retry of a known one. */
  isSameRequest(known: RequestId, request: RequestId): boolean;
  /** Returns the start number for this boot, given the last one in the log. */
  nextStart(last: number): number;
  /** Whether a reply belongs to an operation that began after this node booted. */
  isToThisStart(op: OperationId, start: number): boolean;
  /** Whether an operation in this phase waits for this kind of reply. */
  awaits(phase: Phase, reply: "Answer" | "Stored"): boolean;
  /** Whether this is the replica's first reply in the phase. */
  isNew(from: NodeId, responders: readonly NodeId[]): boolean;
  readQuorum(answers: readonly Answer[], r: number): boolean;
  /** Returns the newest copy among the answers. */
  newest(answers: readonly Answer[], newer: Newer): Copy | null;
  nextVersion(read: Copy | null, writer: Omit<Version, "counter">): Version;
  /** Whether a read must still write back, given the replicas that already hold its result. */
  writeBackNeeded(holders: readonly NodeId[], w: number): boolean;
  writeQuorum(stored: readonly NodeId[], w: number): boolean;
  /**
   * Returns the LSN that must be durable before a copy is sent, given that of its `Write` record.
   */
  storeAfter(write: Lsn): Lsn;
  /** Whether a retry of a known write can be answered as done right away. */
  isDone(write: Write): boolean;
  /** Returns the result type for an operation that timed out. */
  givenUp(
    command: Command["type"],
    phase: Phase,
  ): (Result & { type: "unknown" | "unavailable" })["type"];

  // The replica.
  /** Whether a promise forbids storing a copy of this version. */
  bars(promised: Version | undefined, version: Version): boolean;
  /** Whether a replica stores a copy that it is sent. */
  keeps(current: Copy | null, sent: Copy, newer: Newer): boolean;
  /** Whether a replica stores a copy that it pulled during catch-up. */
  keepsPulled(current: Copy | null, pulled: Copy | null, newer: Newer): boolean;
  /** Returns the LSN that must be durable before a copy is revealed to a reader. */
  answerAfter(current: StoredCopy): Lsn;
  /** Returns the LSN that must be durable before a copy is acknowledged. */
  acknowledgeAfter(current: StoredCopy): Lsn;
  /** Selects the records that a booting node replays. */
  recalled(records: readonly StoreRecord[]): readonly StoreRecord[];
  /** Selects the remembered writes that a checkpoint includes. */
  rewritten(writes: readonly Write[]): readonly Write[];
  /** Returns the LSN that must be durable before the records before a checkpoint are discarded. */
  discardAfter(checkpoint: { readonly first: Lsn; readonly last: Lsn }): Lsn;
}

export const quorumRules: QuorumRules = {
  newer: isNewer,

  isSameRequest: (known, request) => known.session === request.session && known.seq === request.seq,
  nextStart: (last) => last + 1,
  isToThisStart: (op, start) => op.start === start,
  awaits: (phase, reply) => (phase === "asking" ? reply === "Answer" : reply === "Stored"),
  isNew: (from, responders) => !responders.includes(from),
  readQuorum: (answers, r) => answers.length >= r,
  newest: (answers, newer) =>
    answers.reduce<Copy | null>((newest, { copy }) => (newer(copy, newest) ? copy : newest), null),
  nextVersion: (read, writer) => ({ counter: (read?.version.counter ?? 0) + 1, ...writer }),
  /** Answers are durable, so W answers with the copy are as good as a write-back. */
  writeBackNeeded: (holders, w) => holders.length < w,
  writeQuorum: (stored, w) => stored.length >= w,
  /**
   * If other nodes saw a write that this node forgot in a crash, a retry would be a second write.
   */
  storeAfter: (write) => write,
  isDone: ({ isStored }) => isStored,
  /**
   * A write in its first phase has revealed its value to nobody. A read can only spread a value
   * that someone else wrote.
   */
  givenUp: (command, phase) =>
    command !== "get" && phase === "storing" ? "unknown" : "unavailable",

  bars: (promised, version) => promised !== undefined && compareVersions(promised, version) > 0,
  keeps: (current, sent, newer) => newer(sent, current),
  keepsPulled: (current, pulled, newer) => newer(pulled, current),
  /**
   * A copy that a crash could still lose is not revealed, because a reader would assume that it is
   * stored. With write-back, the answer would count towards W. Without it, a later read of the same
   * replica could return an older value.
   */
  answerAfter: ({ lsn }) => lsn,
  acknowledgeAfter: ({ lsn }) => lsn,
  recalled: (records) => records,
  rewritten: (writes) => writes,
  discardAfter: ({ last }) => last,
};
