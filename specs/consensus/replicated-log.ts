/**
 * A replicated log: what Raft, Zab, Multi-Paxos and their relatives promise to clients, stated without an algorithm.
 *
 * There is one log of committed commands, which only grows. Every replica has applied a prefix of it. A read sees at least
 * what was committed when it began.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 2.1, and 6.4 for reads.
 * Simplified: Any command may be committed, since the protocols leave out requests and client sessions. Only safety is stated.
 */
import { ids, listOf, mapOf, optional, range, record, spec, when } from "../language/index.ts";
import { isPrefix } from "../prefixes.ts";

export interface ReplicatedLog {
  readonly replicas: number;
  /** The maximum length of the log. */
  readonly entries: number;
  /** The number of distinct commands. */
  readonly commands: number;
  /** The number of reads that do not go through the log (default: 0). */
  readonly reads?: number;
  /**
   * The form for following real code, which `follow` uses by default. It has the same states. A replica may not claim to apply
   * more than is committed, `applyEntry` is added, and a step costs only as much as it changes.
   */
  readonly incremental?: boolean;
  /** The name of the replicas' ids. Symmetry needs the name that the protocol uses (default: "replica"). */
  readonly idName?: string;
}

export const replicatedLog = (constants: ReplicatedLog) => {
  const { replicas, entries, commands, reads = 0, incremental = false, idName = "replica" } = constants;
  const Replica = ids(idName as "replica", replicas);
  const Length = range(0, entries);
  const Command = range(0, commands - 1);
  const Log = listOf(Command, { atMost: entries });
  /** The length of the log when a read began, and the length of the prefix that it returned. */
  const Reads = listOf(record({ mustSee: Length, saw: optional(Length) }), { atMost: Math.max(1, reads) });

  const plain = spec({
    name: "replicated-log",
    state: { log: Log, applied: mapOf(Replica, Log), reads: Reads },
    symmetric: [Replica],
    init: { log: [], applied: [], reads: [] },

    boundConditions: ["room"],

    actions: {
      /** A batch of commands is committed. The replica that commits it may apply it in the same step. */
      commit: {
        params: { batch: Log, appliedBy: optional(Replica) },
        guard: { room: (s, { batch }) => s.log.length + batch.length <= entries },
        effect: (s, { batch, appliedBy }) => {
          s.log.push(...batch);
          if (appliedBy !== null) s.applied[appliedBy] = [...s.log];
        },
      },
      /** A replica catches up, or falls back to an earlier prefix when it restarts. */
      apply: {
        params: { r: Replica, length: Length },
        effect: (s, { r, length }) => {
          s.applied[r] = s.log.slice(0, length);
        },
      },
      /** A replica applies its next command. The first replica to reach an index shows what was committed there. */
      applyEntry: {
        when: incremental,
        params: { r: Replica, index: Length, command: Command },
        guard: {
          next: (s, { r, index }) => index === s.applied[r].length + 1,
          agrees: (s, { index, command }) => index > s.log.length || s.log[index - 1] === command,
        },
        effect: (s, { r, index, command }) => {
          if (index > s.log.length) s.log.push(command);
          s.applied[r].push(command);
        },
      },
      beginRead: {
        when: reads > 0,
        guard: { room: (s) => s.reads.length < reads },
        effect: (s) => {
          s.reads.push({ mustSee: s.log.length, saw: null });
        },
      },
      answerRead: {
        when: reads > 0,
        params: { read: range(0, reads - 1), saw: Length },
        guard: {
          begun: (s, { read }) => read < s.reads.length,
          current: (s, { read, saw }) => saw >= s.reads[read].mustSee && saw <= s.log.length,
        },
        effect: (s, { read, saw }) => {
          s.reads[read] = { mustSee: s.reads[read].mustSee, saw };
        },
      },
    },

    invariants: {
      appliedIsCommitted: (s) => Replica.every((r) => isPrefix(s.applied[r], s.log)),
      readsAreFresh: when(reads > 0, (s) => s.reads.every(({ mustSee, saw }) => saw === null || saw >= mustSee)),
    },
    steps: { appendOnly: (before, after) => isPrefix(before.log, after.log) },
    witnesses: { everyoneApplies: (s) => Replica.every((r) => s.applied[r].length === entries) },
  });
  if (!incremental) return plain;

  const { commit, apply } = plain.actions;
  const actions: typeof plain.actions = {
    ...plain.actions,
    commit: {
      ...commit,
      effect: (s, { batch, appliedBy }) => {
        for (const command of batch) s.log.push(command);
        if (appliedBy !== null) resizePrefix(s.applied[appliedBy], s.log, s.log.length);
      },
    },
    apply: {
      ...apply,
      guard: { committed: (s, { length }) => length <= s.log.length },
      effect: (s, { r, length }) => resizePrefix(s.applied[r], s.log, length),
    },
  };
  return { ...plain, actions };
};

/** Makes a prefix of the log shorter or longer, without copying the part that stays. */
const resizePrefix = (prefix: number[], log: readonly number[], length: number): void => {
  if (length < prefix.length) prefix.length = length;
  while (prefix.length < length) prefix.push(log[prefix.length]);
};

replicatedLog.followDefaults = { entries: 250_000, commands: 1_000_000, reads: 250_000, incremental: true };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
replicatedLog.followOptions = { invariants: "end" } as const;
