/**
 * CockroachDB's parallel commits: a coordinator rolls back a transaction that is already committed.
 *
 * To save a round trip, a transaction sends its last writes and its record in parallel. The record has the status "staging",
 * and lists the writes. When all of them have succeeded, the transaction is implicitly committed. Other transactions that
 * find a staging record check its writes, and then commit or abort it explicitly. But a coordinator that had missed a reply
 * could send a rollback, which aborted the record without any check. The issue reports no data loss, because the writes are
 * not read before the explicit commit, but the other transactions failed an assertion. Since the fix, a rollback of a
 * staging record also checks the writes.
 *
 * Source:     https://github.com/cockroachdb/cockroach/issues/48301, fixed by
 *             https://github.com/cockroachdb/cockroach/pull/75601
 * Simplified: The timestamps of the writes do not change. Checking for a missing write prevents it from succeeding later.
 */
import { boolean, ghost, ids, mapOf, oneOf, spec, type Write } from "../language/index.ts";

export interface ImplicitCommit {
  readonly fixed: boolean;
  readonly writes?: number;
}

export const implicitCommit = ({ fixed, writes = 2 }: ImplicitCommit) => {
  const Key = ids("key", writes);

  const state = {
    write: mapOf(Key, oneOf("awaited", "written", "prevented")),
    record: oneOf("none", "staging", "committed", "aborted"),
    /** The coordinator waits for replies, knows that the transaction is committed, or has rolled it back. */
    coordinator: oneOf("waiting", "committed", "rolledBack"),
    history: ghost({ wasCommitted: boolean }),
  };
  type Draft = Write<typeof state>;

  const allWritten = (s: Pick<Draft, "write">) => Key.every((k) => s.write[k] === "written");
  const remember = (s: Draft) => {
    if (s.record === "staging" && allWritten(s)) s.history.wasCommitted = true;
  };

  /** Checks the writes of a staging transaction, and commits or aborts it explicitly. */
  const recover = (s: Draft) => {
    s.record = allWritten(s) ? "committed" : "aborted";
    for (const k of Key) if (s.write[k] === "awaited") s.write[k] = "prevented";
  };

  return spec({
    name: "implicit-commit",

    state,

    init: { write: "awaited", record: "none", coordinator: "waiting", history: { wasCommitted: false } },

    actions: {
      // The coordinator sends the writes and the record in parallel.

      writeValue: {
        params: { k: Key },
        guard: { awaited: (s, { k }) => s.write[k] === "awaited" },
        effect: (s, { k }) => {
          s.write[k] = "written";
          remember(s);
        },
      },

      stage: {
        guard: { first: (s) => s.record === "none" },
        effect: (s) => {
          s.record = "staging";
          remember(s);
        },
      },

      /** The coordinator has received all replies, and commits explicitly. */
      commit: {
        guard: { waiting: (s) => s.coordinator === "waiting", complete: (s) => s.record === "staging" && allWritten(s) },
        effect: (s) => {
          s.record = "committed";
          s.coordinator = "committed";
        },
      },

      /** The coordinator rolls back, because a reply is missing or the client has disconnected. */
      rollBack: {
        guard: { waiting: (s) => s.coordinator === "waiting" },
        effect: (s) => {
          s.coordinator = "rolledBack";
          if (fixed && s.record === "staging") recover(s);
          else if (s.record !== "committed") s.record = "aborted";
        },
      },

      /** Another transaction finds the staging record, checks its writes, and commits or aborts it. */
      recover: {
        environment: true,
        guard: { staging: (s) => s.record === "staging" },
        effect: (s) => {
          recover(s);
        },
      },
    },

    /** A run may end once the record is committed or aborted. */
    terminal: (s) => s.record === "committed" || s.record === "aborted",

    invariants: {
      /** A committed transaction is never aborted, even if it was committed implicitly. */
      commitIsFinal: (s) => !s.history.wasCommitted || s.record !== "aborted",

      /** A transaction is committed only if all its writes have succeeded. */
      commitNeedsAllWrites: (s) => s.record !== "committed" || allWritten(s),
    },

    witnesses: {
      rolledBack: (s) => s.record === "aborted" && s.coordinator === "rolledBack",

      /** The coordinator tries to roll back, but the transaction commits. */
      committedAfterAll: (s) => s.record === "committed" && s.coordinator === "rolledBack",
    },
  });
};
