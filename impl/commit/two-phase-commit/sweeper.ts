// Periodically asks a store's resource manager what it has prepared, and finishes the work that
// late-work.ts finds. Where the outcome is in doubt, it raises an alarm instead.
import { defineLimit } from "../../runtime/limit.ts";
import type { AdapterContext, DecisionApplier } from "./decision-applier.ts";
import type { Doubt, LateWorkFinder } from "./late-work.ts";
import type { TransactionKey } from "./transaction-id.ts";

/** The pause between two sweeps for work that was prepared too late. */
const SWEEP_MS = defineLimit("twoPhaseCommit.sweepMs", 2_000, { tiny: 50 });

export const describeUnknownOutcome = (key: TransactionKey): string =>
  `resource: the outcome of ${key} is unknown, because recover() did not list it when the store was replaced; ` +
  "commit or abort it in the resource manager";

const describeDoubt = (key: TransactionKey, doubt: Doubt): string => {
  if (doubt === "replaced") return describeUnknownOutcome(key);
  const advice =
    doubt === "forgotten"
      ? "is still prepared, but is so old that the store has forgotten its outcome. In the resource manager, commit it if the transaction's other stores did"
      : "was committed, but is prepared again. Either the commit was lost, or a prepare from before the store's start took effect late. In the resource manager, commit it if its work is missing";
  return `resource: ${key} ${advice}, and otherwise abort it. Do so before you restart the store`;
};

export interface Sweeper {
  start(): void;
  stop(): void;
}

/** `listActive` lists the transactions that the store is working on, which a sweep leaves alone. */
export const createSweeper = (
  { manager, getState, isStopping, track }: AdapterContext,
  applier: DecisionApplier,
  lateWork: LateWorkFinder,
  listActive: () => TransactionKey[],
): Sweeper => {
  let cancelSweep: (() => void) | undefined;

  const sweep = async (): Promise<void> => {
    // A failure has raised an alarm, and the next sweep tries again.
    const listed = await manager.listPrepared().catch(() => undefined);
    const state = getState();
    if (listed === undefined || state === undefined || isStopping()) return;
    const active = new Set([...listActive(), ...applier.finishingLate]);
    manager.keepAlarmsOf(new Set([...active, ...listed]));
    for (const { key, verdict } of lateWork.find(state, listed as TransactionKey[], active)) {
      if (verdict === "abort") {
        manager.reportLatePrepare(key);
        applier.doom(key);
        track(applier.finishLateWork(key, verdict));
      } else if (verdict === "commit") {
        manager.reportLostCommit(key);
        track(applier.finishLateWork(key, verdict));
      } else manager.raiseAlarm(key, describeDoubt(key, verdict));
    }
  };

  const scheduleSweep = (): void => {
    if (isStopping()) return;
    cancelSweep = manager.schedule(SWEEP_MS.value, () => track(sweep().then(scheduleSweep)));
  };

  return { start: scheduleSweep, stop: () => cancelSweep?.() };
};
