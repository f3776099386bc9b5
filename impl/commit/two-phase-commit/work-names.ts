// The names by which a resource manager knows a store's transactions.
//
// Every cluster has a transaction 1.1, and several stores may share a database. So a store calls its
// work `1.1-7c0e-5f0c2a91-d4e7b386-09ac41f2`, and finishes only work whose name proves it its own:
//
//   part      is                               tells the work from that of
//   --------  -------------------------------  ---------------------------------------------------
//   7c0e      a hash of `StoreNames`           another store of the cluster
//   5f0c2a91  the id of the coordinator's log  another deployment, if this store replaces a lost one
//   d4e7b386  the id of the store's log        any other store
//   09ac41f2  the id of a run (work-runs.ts)   a copy of the store's folder
//
// It also takes `1.1` for its own, if its log is from a time when names had no ids.
import { createHash } from "node:crypto";
import type { NodeId } from "../../runtime/core.ts";
import type { Doubt } from "./late-work.ts";
import { BEFORE_ALL, type Participant, votesKnownSince } from "./state.ts";
import { isBefore, parseKey, type TransactionKey } from "./transaction-id.ts";

/** Matches the names that any store gives. */
export const WORK_NAME: RegExp =
  /^[1-9]\d{0,14}\.[1-9]\d{0,14}(?:-[0-9a-f]{4}(?:-[0-9a-f]{8}){3})?$/;

const STORE_DIGITS = 4;
const LOG_DIGITS = 8;

/** The names that a store shares with any store that replaces it. */
export interface StoreNames {
  readonly cluster: string;
  readonly coordinator: NodeId;
  readonly store: NodeId;
}

/** What a store knows once its log is open. */
export interface StoreLog {
  readonly incarnation: string;
  /** The ids of its latest runs. The last one is that of this run. */
  readonly runs: readonly string[];
  /** Returns the coordinator's log, if the store has met it. */
  findCoordinator(): { readonly incarnation: string; readonly isReplacement: boolean } | undefined;
}

export interface SortedWork {
  /** The name of each transaction that the store may finish. */
  readonly own: Map<TransactionKey, string>;
  /** The names that may or may not be the store's. */
  readonly doubtful: Map<string, Doubt>;
}

/** The last digits of an incarnation are random. */
const toLogId = (incarnation = ""): string => incarnation.slice(-LOG_DIGITS);

export class WorkNames {
  readonly #storeId: string;
  #log!: StoreLog;
  /** The names of the work that is being prepared or finished. */
  readonly #adopted = new Map<TransactionKey, string>();

  constructor({ cluster, coordinator, store }: StoreNames) {
    const text = JSON.stringify([cluster, coordinator, store]);
    this.#storeId = createHash("sha256").update(text).digest("hex").slice(0, STORE_DIGITS);
  }

  /** Only `selectReplaced` works before this call. */
  setLog(log: StoreLog): void {
    this.#log = log;
  }

  format(key: TransactionKey): string {
    const { incarnation, runs, findCoordinator } = this.#log;
    return (
      this.#adopted.get(key) ??
      [
        key,
        this.#storeId,
        toLogId(findCoordinator()?.incarnation),
        toLogId(incarnation),
        runs.at(-1),
      ].join("-")
    );
  }

  /** Makes `format` return this name, until `release`. */
  adopt(key: TransactionKey, name: string): void {
    this.#adopted.set(key, name);
  }

  release(key: TransactionKey): void {
    this.#adopted.delete(key);
  }

  /** Leaves out the work of others. Of two names for one transaction, it takes the first. */
  sort(store: Participant, names: readonly string[]): SortedWork {
    const sorted: SortedWork = { own: new Map(), doubtful: new Map() };
    for (const name of names) {
      const { key } = parseName(name);
      const owner = this.#findOwner(store, name);
      if (owner === "self") sorted.own.set(key, sorted.own.get(key) ?? name);
      else if (owner !== "other") sorted.doubtful.set(name, owner);
    }
    return sorted;
  }

  /** Returns the transactions among `names` that this store's predecessor may have prepared. */
  selectReplaced(names: readonly string[]): Set<TransactionKey> {
    const candidates = names
      .map(parseName)
      .filter(({ storeId }) => storeId === undefined || storeId === this.#storeId);
    return new Set(candidates.map(({ key }) => key));
  }

  #findOwner(store: Participant, name: string): "self" | "other" | Doubt {
    const { key, storeId, coordinatorId, logId, run } = parseName(name);
    const tx = parseKey(key);
    const isInherited = isBefore(tx, votesKnownSince(store));
    if (storeId === undefined) {
      if (isInherited) return "maybeForeign";
      return isBefore(tx, store.work?.plainNamesBefore ?? BEFORE_ALL) ? "self" : "other";
    }
    if (storeId !== this.#storeId) return "other";
    if (logId === toLogId(this.#log.incarnation))
      return this.#log.runs.includes(run) ? "self" : "unknownRun";
    if (!isInherited) return "other";
    const coordinator = this.#log.findCoordinator();
    if (coordinatorId === toLogId(coordinator?.incarnation)) return "self";
    // Nobody knows the id of a coordinator that has been replaced.
    return coordinator?.isReplacement === false ? "other" : "maybeForeign";
  }
}

const parseName = (name: string) => {
  const [key, ...ids] = name.split("-");
  const [, coordinatorId, logId, run] = ids;
  return { key: key as TransactionKey, storeId: ids.at(0), coordinatorId, logId, run };
};
