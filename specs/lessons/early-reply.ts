/**
 * etcd with a single member: a write is acknowledged before it is on disk, and lost in a crash.
 *
 * etcd persisted new log entries and applied committed ones in parallel. In a larger cluster this is safe: an entry is
 * committed only after other members have persisted it. But a single member's entries are committed as soon as they exist.
 * They were applied and acknowledged to the client while they were still being written, so a crash at that moment lost them.
 * Since the fix, an entry counts as committed only after the member itself has persisted it.
 *
 * Source:     https://github.com/etcd-io/etcd/issues/14370, fixed by https://github.com/etcd-io/etcd/pull/14413
 * Simplified: Entries are counted, since their contents do not matter.
 */
import { boolean, ghost, range, spec } from "../language/index.ts";

export interface EarlyReply {
  readonly fixed: boolean;
  readonly entries: number;
}

export const earlyReply = ({ fixed, entries }: EarlyReply) => {
  const Count = range(0, entries);

  return spec({
    name: "early-reply",

    state: {
      /** The number of entries in memory, on disk, and applied. */
      log: Count,
      saved: Count,
      applied: Count,
      history: ghost({ acknowledged: Count, crashed: boolean }),
    },

    init: { log: 0, saved: 0, applied: 0, history: { acknowledged: 0, crashed: false } },

    actions: {
      propose: {
        environment: true,
        guard: (s) => s.log < entries,
        withoutBound: () => true,
        effect: (s) => {
          s.log++;
        },
      },

      save: {
        guard: { unsaved: (s) => s.saved < s.log },
        effect: (s) => {
          s.saved = s.log;
        },
      },

      /** The entry is applied, and its client gets the reply. */
      apply: {
        guard: { committed: (s) => s.applied < (fixed ? s.saved : s.log) },
        effect: (s) => {
          s.applied++;
          s.history.acknowledged = Math.max(s.history.acknowledged, s.applied);
        },
      },

      /** The member restarts with the entries that are on disk, and must apply them again. */
      crash: {
        role: "fault",
        environment: true,
        effect: (s) => {
          s.log = s.saved;
          s.applied = 0;
          s.history.crashed = true;
        },
      },
    },

    terminal: (s) => s.applied === s.log,

    invariants: {
      /** Every acknowledged write is in the log. */
      acknowledgedIsKept: (s) => s.history.acknowledged <= s.log,
    },

    witnesses: {
      survives: (s) => s.history.crashed && s.history.acknowledged === entries && s.applied === entries,
    },
  });
};
