// The names by which a resource manager knows a store's transactions.
//
// Every cluster has a transaction 1.1, and several stores may share a database. So a store calls its
// work `1.1-7c0e5f0c2a91d4e7`. Four digits are a hash of `StoreNames`, and twelve are the random id
// of its log. It leaves other names alone, except for two kinds that it has inherited:
//
// - `1.1`, if its log is from a time when names had no id.
// - Those of the lost store that it replaces, which had the same `StoreNames` and another log.
import { createHash } from "node:crypto";
import type { NodeId } from "../../runtime/core.ts";
import { BEFORE_ALL, type Participant, votesKnownSince } from "./state.ts";
import { isBefore, parseKey, type TransactionKey } from "./transaction-id.ts";

/** Matches the names that any store gives, and captures the transaction and the id. */
export const WORK_NAME: RegExp = /^([1-9]\d{0,14}\.[1-9]\d{0,14})(?:-([0-9a-f]{16}))?$/;

const STORE_DIGITS = 4;
const LOG_DIGITS = 12;

/** The names that a store shares with any store that replaces it. */
export interface StoreNames {
  readonly cluster: string;
  readonly coordinator: NodeId;
  readonly store: NodeId;
}

export class WorkNames {
  readonly #storeId: string;
  #id: string | undefined;
  /** The inherited names of the work that is being finished. */
  readonly #adopted = new Map<TransactionKey, string>();

  constructor({ cluster, coordinator, store }: StoreNames) {
    const text = JSON.stringify([cluster, coordinator, store]);
    this.#storeId = createHash("sha256").update(text).digest("hex").slice(0, STORE_DIGITS);
  }

  /** Call this once the log is open. The last digits of its incarnation are random. */
  setLog(incarnation: string): void {
    this.#id = this.#storeId + incarnation.slice(-LOG_DIGITS);
  }

  format(key: TransactionKey): string {
    return this.#adopted.get(key) ?? `${key}-${this.#id}`;
  }

  /** Makes `format` return a listed name, until `release`. */
  adopt(key: TransactionKey, name: string): void {
    this.#adopted.set(key, name);
  }

  release(key: TransactionKey): void {
    this.#adopted.delete(key);
  }

  /** Returns the store's work among `names`. Of two names for one transaction, it takes its own. */
  selectOwn(store: Participant, names: readonly string[]): Map<TransactionKey, string> {
    const own = new Map<TransactionKey, string>();
    for (const name of names) {
      const { key, id } = parseName(name);
      if (id === this.#id || (!own.has(key) && this.#isInherited(store, key, id)))
        own.set(key, name);
    }
    return own;
  }

  /** Returns the transactions among `names` that this store's predecessor may have prepared. */
  selectReplaced(names: readonly string[]): Set<TransactionKey> {
    const candidates = names.map(parseName).filter(({ id }) => this.#mayBeOfThisStore(id));
    return new Set(candidates.map(({ key }) => key));
  }

  #isInherited(store: Participant, key: TransactionKey, id: string | undefined): boolean {
    const tx = parseKey(key);
    if (isBefore(tx, votesKnownSince(store))) return this.#mayBeOfThisStore(id);
    return id === undefined && isBefore(tx, store.work?.plainNamesBefore ?? BEFORE_ALL);
  }

  #mayBeOfThisStore(id: string | undefined): boolean {
    return id === undefined || id.startsWith(this.#storeId);
  }
}

const parseName = (name: string): { key: TransactionKey; id: string | undefined } => {
  const [, key, id] = WORK_NAME.exec(name) as RegExpExecArray;
  return { key: key as TransactionKey, id };
};
