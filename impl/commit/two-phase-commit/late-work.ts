// Finds prepared work for which no decision will come, so that it would keep its locks. Either the
// resource manager prepared it too late: after the call had failed, or after the store had crashed
// during it. Or it has lost a commit, as a database can when it fails over to a standby.
// Work is aborted only if the store knows that it has not committed it.
import { MAX_REMEMBERED, recallCommit } from "./commit-memory.ts";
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
export type Doubt = "replaced" | "maybeForeign" | "unknownRun" | "forgotten" | "maybeDuplicate";

export interface LateWork {
  readonly key: TransactionKey;
  readonly verdict: Decision | Doubt;
}

export class LateWorkFinder {
  /** The work that seemed abandoned in the previous list. */
  #suspects = new Set<TransactionKey>();
  /** The first transaction that this process prepared. Earlier processes had only earlier ones. */
  #first: TransactionId | undefined;
  /** This process's latest aborts, which may be older than the store's memory of commits. */
  readonly #aborted = new Set<TransactionKey>();
  /** The last transaction for which an earlier process may have called `prepare`. */
  #lastInherited = BEFORE_ALL;

  /** Call this with the store as it was recovered from its log. */
  noteStart({ transactions, work }: Participant): void {
    for (const key of [...Object.keys(transactions), ...(work?.commits.keys ?? [])])
      this.#lastInherited = latest(this.#lastInherited, parseKey(key));
  }

  /** Call this before each `prepare`, and say whether an earlier process may have called it too. */
  notePrepare(tx: TransactionId, mayBeInherited: boolean): void {
    this.#first ??= tx;
    this.#suspects.delete(toKey(tx));
    this.#aborted.delete(toKey(tx));
    if (mayBeInherited) this.#lastInherited = latest(this.#lastInherited, tx);
  }

  noteAbort(key: TransactionKey): void {
    if (this.#aborted.add(key).size <= MAX_REMEMBERED) return;
    for (const old of [...this.#aborted].slice(0, MAX_REMEMBERED / 2)) this.#aborted.delete(old);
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
      const verdict = active.has(key) ? undefined : this.decide(store, key);
      return verdict === undefined ? [] : [{ key, verdict }];
    });
    const confirmed = abandoned.filter(({ key }) => this.#suspects.has(key));
    this.#suspects = new Set(abandoned.map(({ key }) => key));
    return confirmed;
  }

  /** Returns what to do with prepared work, or undefined if its decision may still come. */
  decide(store: Participant, key: TransactionKey): LateWork["verdict"] | undefined {
    const tx = parseKey(key);
    const recalled = recallCommit(store.work?.commits, tx);
    // If a `prepare` from before a crash has landed only now, a commit would do the work twice.
    if (recalled === "committed")
      return isBefore(this.#lastInherited, tx) ? "commit" : "maybeDuplicate";
    const status = store.transactions[key]?.state;
    if (status === "prepared") return undefined;
    // A replacement logs an abort even if the coordinator only presumed it.
    if (!this.#aborted.has(key) && isBefore(tx, votesKnownSince(store))) return "replaced";
    if (status === "aborted") return "abort";
    if (!this.#aborted.has(key) && recalled === "forgotten") return "forgotten";
    if (isBefore(tx, endedBefore(store))) return "abort";
    // A crash during `prepare` leaves no record. A later transaction may still be prepared here.
    return this.#first === undefined || isBefore(tx, this.#first) ? "abort" : undefined;
  }
}
