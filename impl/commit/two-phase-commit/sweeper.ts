// Periodically asks a store's resource manager what it has prepared, and finishes the work that
// late-work.ts finds. Where the outcome is in doubt, it raises an alarm instead.
import { defineLimit } from "../../runtime/limit.ts";
import type { AdapterContext, DecisionApplier } from "./decision-applier.ts";
import type { Doubt, LateWorkFinder } from "./late-work.ts";
import type { TransactionKey } from "./transaction-id.ts";

/** The pause between two sweeps for work that was prepared too late. */
const SWEEP_MS = defineLimit("twoPhaseCommit.sweepMs", 2_000, { tiny: 50 });

const ASK_OTHER_STORES = "commit it if the transaction's other stores did";

const DOUBTS: Readonly<Record<Doubt, string>> = {
  replaced: `is unknown, because the store was replaced since. In the resource manager, ${ASK_OTHER_STORES}`,
  maybeForeign: `is unknown, because the store was replaced since, and the work may be that of another deployment with the same names. If it is, leave it to that one. If not, then in the resource manager, ${ASK_OTHER_STORES}`,
  unknownRun: `is unknown, because another copy of this store's folder prepared it. If that copy still runs, stop one of the two. If not, then in the resource manager, ${ASK_OTHER_STORES}`,
  forgotten: `is so old that the store has forgotten it, but its work is still prepared. In the resource manager, ${ASK_OTHER_STORES}`,
  maybeDuplicate:
    "was a commit, but its work is prepared again. Either the commit was lost, or a prepare from before the store's start took effect late. In the resource manager, commit it if its work is missing",
};

/** Tells an operator why the store leaves some work alone, and how to finish it. */
export const describeDoubt = (name: string, doubt: Doubt): string =>
  `resource: the outcome of ${name} ${DOUBTS[doubt]}, and otherwise abort it`;

export interface Sweeper {
  start(): void;
  stop(): void;
}

/** `listActive` lists the transactions that the store is working on, which a sweep leaves alone. */
export const createSweeper = (
  { manager, names, getState, isStopping, track }: AdapterContext,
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
    manager.keepAlarmsOf(new Set([...[...active].map((key) => names.format(key)), ...listed]));
    const { own, doubtful } = names.sort(state, listed);
    for (const [name, doubt] of doubtful) manager.raiseAlarm(name, describeDoubt(name, doubt));
    for (const { key, verdict } of lateWork.find(state, [...own.keys()], active)) {
      const name = own.get(key) as string;
      if (verdict !== "commit" && verdict !== "abort") {
        manager.raiseAlarm(name, describeDoubt(name, verdict));
        continue;
      }
      if (verdict === "abort") {
        manager.reportLatePrepare(name);
        applier.doom(key);
      } else manager.reportLostCommit(name);
      names.adopt(key, name);
      track(applier.finishLateWork(key, verdict));
    }
  };

  const scheduleSweep = (): void => {
    if (isStopping()) return;
    cancelSweep = manager.schedule(SWEEP_MS.value, () => track(sweep().then(scheduleSweep)));
  };

  return { start: scheduleSweep, stop: () => cancelSweep?.() };
};
