// Maps one transaction of the database to specs/commit/transaction-commit.ts. The resource managers
// are the record at the transaction's home, which is prepared while it is open, and each key, which
// is prepared while a shard stores its write. Keys stand in for shards, because ranges move.
import { transactionCommit } from "../../../../specs/commit/transaction-commit.ts";
import { instance, type Mismatch, type Read } from "../../../../specs/language/index.ts";
import { nameIds } from "../../../kit/conformance-plan.mapping.ts";
import { listMismatches } from "../../../kit/write-queue.mapping.ts";
import { getHomeShard } from "../schema.ts";
import type { Shard } from "../shard-tables.ts";
import { KEYS } from "./keys.mapping.ts";
import type { ShardCommand, ShardModelState } from "./shard-model.mapping.ts";

const HOME = "home";
const MANAGERS = [HOME, ...KEYS];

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
      for (const { key } of command.writes) take(key, "prepare");

    if (shard === getHomeShard(this.name)) {
      const hasRecord = this.name in state.begun || isCommitted;
      if (hasRecord && !this.#lastActions.has(HOME)) take(HOME, "prepare");
      if (!hasRecord && isPrepared(HOME)) take(HOME, "abort");
      if (isCommitted && !this.isCommitted) {
        // A key that is not written has nothing to store.
        for (const key of KEYS) if (!this.writes.has(key)) take(key, "prepare");
        take(HOME, "commit");
      }
    }

    const isApplied = isCommitted || (command.type === "finish" && command.at !== null);
    if (!(this.name in state.prepared))
      for (const key of this.#listKeysAt(shard).filter(isPrepared))
        take(key, isApplied ? "commit" : "abort");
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
      yield* listMismatches(`rm[${key}]`, { isPrepared: [isStored, getState(key) === "prepared"] });
    }
    if (shard !== getHomeShard(this.name)) return;
    const isOpen = begun[this.name]?.committed === null;
    yield* listMismatches(`rm[${HOME}]`, { isPrepared: [isOpen, getState(HOME) === "prepared"] });
  }

  #listKeysAt(shard: number): string[] {
    return KEYS.filter((key) => this.#shards.get(key) === shard);
  }
}
