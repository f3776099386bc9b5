// Maps one transaction of the database to specs/commit/transaction-commit.ts. The resource managers
// are the record at the transaction's home, which is prepared while it is open, and each key, which
// is prepared while a shard stores its write. Keys stand in for shards, because ranges move.
import { transactionCommit } from "../../../../specs/commit/transaction-commit.ts";
import { instance, type Mismatch, type Read } from "../../../../specs/language/index.ts";
import { nameIds } from "../../../kit/conformance/conformance-plan.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import { getHomeShard } from "../schema.ts";
import type { Shard } from "../shard-tables.ts";
import type { ShardCommand, ShardModelState } from "./shard-model.mapping.ts";

const HOME = "home";
/** No transaction of a run writes more keys. */
export const MAX_WRITES = 5;
/** A transaction's keys take these places in the order in which its client sends them. */
const WRITES = Array.from({ length: MAX_WRITES }, (_, i) => `write${i + 1}`);
const MANAGERS = [HOME, ...WRITES];

export const commitInstance = instance(transactionCommit, { resourceManagers: MANAGERS.length });
export const MANAGER_NAMES: Readonly<Record<string, string>> = nameIds("rm", MANAGERS);

const toId = (manager: string) =>
  commitInstance.spec.state.rm.keys.values[MANAGERS.indexOf(manager)];

type ActionName = "prepare" | "commit" | "abort";

export interface CommitAction {
  readonly action: ActionName;
  readonly args: { readonly rm: ReturnType<typeof toId> };
}

export class FollowedTransaction {
  readonly name: string;
  /** The writes that its client has asked any shard to prepare. */
  readonly writes = new Map<string, string | null>();
  /** The snapshot that came with the writes. */
  snapshot: number | null = null;
  /** The shard that was asked to prepare each key. */
  readonly #shards = new Map<string, number>();
  readonly #lastActions = new Map<string, ActionName>();

  constructor(name: string) {
    this.name = name;
  }

  get isCommitted(): boolean {
    return this.#lastActions.get(HOME) === "commit";
  }

  recordPrepareRequest(shard: number, { writes, snapshot }: ShardCommand): void {
    this.snapshot = snapshot;
    for (const { key, value } of writes) {
      this.writes.set(key, value);
      this.#shards.set(key, shard);
    }
  }

  /** Lists the spec's actions for a command that the model of a shard has just executed. */
  mapCommand(
    shard: number,
    state: ShardModelState,
    command: ShardCommand,
    result: string,
  ): CommitAction[] {
    const actions: CommitAction[] = [];
    const take = (manager: string, action: ActionName): void => {
      this.#lastActions.set(manager, action);
      actions.push({ action, args: { rm: toId(manager) } });
    };
    const isPrepared = (manager: string) => this.#lastActions.get(manager) === "prepare";
    const isCommitted = result === "committed";

    // A `prepare` that also commits stores and applies its writes in one step.
    if (command.type === "prepare" && (result === "prepared" || isCommitted))
      for (const { key } of command.writes) take(this.#toManager(key), "prepare");

    if (shard === getHomeShard(this.name)) {
      const hasRecord = this.name in state.begun || isCommitted;
      if (hasRecord && !this.#lastActions.has(HOME)) take(HOME, "prepare");
      if (!hasRecord && isPrepared(HOME)) take(HOME, "abort");
      if (isCommitted && !this.isCommitted) {
        // A place that no key has taken has nothing to store.
        for (const unused of WRITES.slice(this.writes.size)) take(unused, "prepare");
        take(HOME, "commit");
      }
    }

    const isApplied = isCommitted || (command.type === "finish" && command.at !== null);
    if (!(this.name in state.prepared))
      for (const manager of this.#listKeysAt(shard).map((key) => this.#toManager(key)))
        if (isPrepared(manager)) take(manager, isApplied ? "commit" : "abort");
    return actions;
  }

  /** Compares the transaction with a replica that has applied all committed entries of its shard. */
  *compare(
    spec: Read<typeof commitInstance.spec.state>,
    shard: number,
    { begun, prepared }: Shard,
  ): Iterable<Mismatch> {
    const getState = (manager: string) => spec.rm[toId(manager)].state;
    for (const key of this.#listKeysAt(shard)) {
      const isStored = prepared[this.name]?.some((write) => write.key === key) ?? false;
      const isPrepared = getState(this.#toManager(key)) === "prepared";
      yield* listMismatches(`rm[${key}]`, { isPrepared: [isStored, isPrepared] });
    }
    if (shard !== getHomeShard(this.name)) return;
    const isOpen = begun[this.name]?.committed === null;
    yield* listMismatches(`rm[${HOME}]`, { isPrepared: [isOpen, getState(HOME) === "prepared"] });
  }

  #toManager(key: string): string {
    return WRITES[[...this.writes.keys()].indexOf(key)];
  }

  #listKeysAt(shard: number): string[] {
    return [...this.writes.keys()].filter((key) => this.#shards.get(key) === shard);
  }
}
