// Finds prepared work for which no decision will come, so that it would keep its locks. Either the
// resource manager prepared it too late: after the call had failed, or after the store had crashed
// during it. Or it has lost a commit, as a database can when it fails over to a standby.
import { BEFORE_ALL, endedBefore, type Participant, votesKnownSince } from "./state.ts";
import {
  isBefore,
  latest,
  parseKey,
  type TransactionId,
  type TransactionKey,
  toKey,
} from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

/** Whether the store that this one replaced may have voted yes, and the transaction may commit. */
export const isOutcomeUnknown = (store: Participant, key: TransactionKey): boolean =>
  store.transactions[key] === undefined &&
  isBefore(parseKey(key), votesKnownSince(store)) &&
  !isBefore(parseKey(key), endedBefore(store));

/** The reasons why only an operator can finish some work. */
export type Doubt = "replaced" | "forgotten" | "maybeDuplicate";

export interface LateWork {
  readonly key: TransactionKey;
  readonly verdict: Decision | Doubt;
}

/** The finder remembers this many commits, and as many aborts. It then forgets the older half. */
export const MAX_REMEMBERED = 20_000;

export class LateWorkFinder {
  /** The work that seemed abandoned in the previous list. */
  #suspects = new Set<TransactionKey>();
  /** The first transaction that this process prepared. Earlier processes had only earlier ones. */
  #first: TransactionId | undefined;
  /** The store itself forgets a decision as soon as the next transaction begins. */
  readonly #decided = { commit: new Set<TransactionKey>(), abort: new Set<TransactionKey>() };
  #lastForgottenCommit = BEFORE_ALL;
  /** The last transaction for which an earlier process may have called `prepare`. */
  #lastInherited = BEFORE_ALL;

  /** Call this with the store as it was recovered from its log. */
  noteStart(store: Participant): void {
    for (const { tx, state } of Object.values(store.transactions)) {
      this.#lastInherited = latest(this.#lastInherited, tx);
      if (state === "committed") this.noteDecision(toKey(tx), "commit");
    }
  }

  /** Call this before each `prepare`, and say whether an earlier process may have called it too. */
  notePrepare(tx: TransactionId, mayBeInherited: boolean): void {
    this.#first ??= tx;
    this.#suspects.delete(toKey(tx));
    this.#decided.abort.delete(toKey(tx));
    if (mayBeInherited) this.#lastInherited = latest(this.#lastInherited, tx);
  }

  noteDecision(key: TransactionKey, decision: Decision): void {
    const keys = this.#decided[decision].add(key);
    if (keys.size <= MAX_REMEMBERED) return;
    for (const old of [...keys].slice(0, MAX_REMEMBERED / 2)) {
      keys.delete(old);
      if (decision === "commit")
        this.#lastForgottenCommit = latest(this.#lastForgottenCommit, parseKey(old));
    }
  }

  /**
   * Takes the prepared work, and the work that the store is busy with. Late work must be in two
   * lists in a row, because a slow list may name work that has been finished since.
   */
  find(
    store: Participant,
    listed: readonly TransactionKey[],
    active: ReadonlySet<TransactionKey>,
  ): LateWork[] {
    const abandoned = listed.flatMap((key) => {
      const verdict = active.has(key) ? undefined : this.#decide(store, key);
      return verdict === undefined ? [] : [{ key, verdict }];
    });
    const confirmed = abandoned.filter(({ key }) => this.#suspects.has(key));
    this.#suspects = new Set(abandoned.map(({ key }) => key));
    return confirmed;
  }

  /** Returns undefined for work that must be left alone. */
  #decide(store: Participant, key: TransactionKey): LateWork["verdict"] | undefined {
    const tx = parseKey(key);
    // If a `prepare` from before a crash has landed only now, a commit would do the work twice.
    if (this.#decided.commit.has(key))
      return isBefore(this.#lastInherited, tx) ? "commit" : "maybeDuplicate";
    const entry = store.transactions[key];
    if (entry !== undefined) return entry.state === "aborted" ? "abort" : undefined;
    if (isOutcomeUnknown(store, key)) return "replaced";
    if (!this.#decided.abort.has(key) && !isBefore(this.#lastForgottenCommit, tx))
      return "forgotten";
    if (isBefore(tx, endedBefore(store))) return "abort";
    // A crash during `prepare` leaves no record. Any later name is not this store's.
    return this.#first === undefined || isBefore(tx, this.#first) ? "abort" : undefined;
  }
}
