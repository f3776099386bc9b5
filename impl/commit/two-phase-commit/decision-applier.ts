// Commits and aborts transactions in a store's resource manager, and retries the calls that fail.
import { defineLimit, type Limit } from "../../runtime/limit.ts";
import type { ManagerAdapter } from "../resource-managers/manager-adapter.ts";
import type { Participant } from "./state.ts";
import { isBefore, parseKey, type TransactionKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";
import type { WorkNames } from "./work-names.ts";

/** The delay before a failed call of the resource manager is retried. */
export const RETRY_MS: Limit = defineLimit("twoPhaseCommit.retryMs", 1_000, { tiny: 1 });

/** What the parts of the adapter in resource-manager.ts share. */
export interface AdapterContext {
  readonly manager: ManagerAdapter;
  readonly names: WorkNames;
  /** Returns the store's state after its latest step, if it has taken one. */
  getState(): Participant | undefined;
  isStopping(): boolean;
  /** Makes the store wait for a background task before it stops. */
  track(task: Promise<void>): void;
}

export class DecisionApplier {
  /** Transactions whose late work is being committed or aborted. */
  readonly finishingLate: Set<TransactionKey> = new Set();
  readonly #doomed = new Set<TransactionKey>();
  readonly #context: AdapterContext;

  constructor(context: AdapterContext) {
    this.#context = context;
  }

  /**
   * Whether an abort may still run, because a call failed or timed out. The store must not prepare
   * the transaction again, or that abort could undo work that it has voted for.
   */
  isDoomed(key: TransactionKey): boolean {
    return this.#doomed.has(key);
  }

  doom(key: TransactionKey): void {
    const state = this.#context.getState();
    // The store itself rejects a Prepare that is this old.
    for (const other of this.#doomed)
      if (state !== undefined && isBefore(parseKey(other), state.low)) this.#doomed.delete(other);
    this.#doomed.add(key);
  }

  /** Retries until it succeeds, or the store stops. Returns whether it succeeded. */
  async apply(key: TransactionKey, decision: Decision, onFailure?: () => void): Promise<boolean> {
    const { manager, names, isStopping } = this.#context;
    const name = names.format(key);
    while (!isStopping()) {
      try {
        await manager.finish(name, decision);
        names.release(key);
        return true;
      } catch {
        // The adapter has raised an alarm.
        if (decision === "abort" && !this.isDoomed(key)) this.doom(key);
        onFailure?.();
        if (!isStopping()) await manager.sleep(RETRY_MS.value);
      }
    }
    return false;
  }

  async finishLateWork(key: TransactionKey, decision: Decision): Promise<void> {
    this.finishingLate.add(key);
    await this.apply(key, decision);
    this.finishingLate.delete(key);
  }
}
