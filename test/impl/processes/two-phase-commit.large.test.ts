// Kills the coordinator and each store at every stage of writing each log record. The seed selects
// one variant and a sample of its crash points. Set `CRASHES=all` to run all of both.
//
// A crash point is a type of log record and a moment of its write: requested, torn, written,
// synced, or sent (the messages that waited for it have left). The site "bank" coordinates
// transfers between the stores "east" and "west", and `bank.check()` compares the balances with the
// reported outcomes.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import {
  PRESUMED,
  type Presumed,
  variants,
} from "../../../impl/commit/two-phase-commit/variants.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { type Bank, INITIAL_BALANCE, openBank, SITES, type Site } from "./bank.ts";
import { type CrashPoint, MOMENTS } from "./crash-point.ts";
import { type CrashingCluster, startCrashingCluster } from "./crashing-cluster.ts";
import { readDecisions } from "./decisions.ts";

/** A transfer, and the points at which sites crash during it. */
interface CrashCase {
  readonly amount: number;
  readonly at: readonly (CrashPoint & { readonly site: Site })[];
}
const VALID_AMOUNT = 1;
const OVERDRAFT = 2 * INITIAL_BALANCE;

/** The records that each site writes for a transfer that commits, and for one that east refuses. */
const recordsOf = (
  presumed: Presumed,
): Readonly<Record<number, Readonly<Record<Site, readonly string[]>>>> => {
  const { collects, acknowledged } = variants[presumed];
  const begin = ["started", ...(collects ? ["collecting"] : [])];
  const end = (decision: "commit" | "abort") => (acknowledged.includes(decision) ? ["end"] : []);
  return {
    [VALID_AMOUNT]: {
      bank: [...begin, "decided", ...end("commit")],
      east: ["prepared", "carriedOut"],
      west: ["prepared", "carriedOut"],
    },
    [OVERDRAFT]: {
      bank: [...begin, ...(collects ? [] : ["decided"]), ...end("abort")],
      east: ["carriedOut"],
      west: ["prepared", "carriedOut"],
    },
  };
};

const singleCrashes = (presumed: Presumed): CrashCase[] =>
  [VALID_AMOUNT, OVERDRAFT].flatMap((amount) =>
    SITES.flatMap((site) =>
      recordsOf(presumed)[amount][site].flatMap((record) =>
        MOMENTS.map((moment) => ({ amount, at: [{ site, record, moment }] })),
      ),
    ),
  );

/** The coordinator and one store both crash, so that only the other store has applied the decision. */
const DOUBLE_CRASHES: readonly CrashCase[] = (["east", "west"] as const).flatMap((site) =>
  (["requested", "written"] as const).map((moment) => ({
    amount: VALID_AMOUNT,
    at: [
      { site: "bank", record: "decided", moment: "sent" } as const,
      { site, record: "carriedOut", moment },
    ],
  })),
);

const CASES_PER_VARIANT = 10;
const runsAll = process.env.CRASHES === "all";

const selectCases = (presumed: Presumed): readonly CrashCase[] => {
  const all = [...singleCrashes(presumed), ...DOUBLE_CRASHES];
  return runsAll ? all : sampleEvenly(all, CASES_PER_VARIANT);
};

const nameOf = ({ amount, at }: CrashCase): string => {
  const outcome = amount === VALID_AMOUNT ? "commits" : "aborts";
  const points = at.map(({ site, record, moment }) => `${site} ${record} ${moment}`);
  return `${outcome}: ${points.join(", ")}`;
};

/** How long a crash may follow the outcome of its transfer, before another transfer is tried. */
const CRASH_WAIT_MS = 2_000;

/**
 * Arms the crash points, transfers until each site has crashed, and restarts those sites. One
 * transfer is not always enough: if a store is slow to vote, the transfer aborts, and then records
 * such as `prepared` and `end` are never written.
 */
const runCase = async (cluster: CrashingCluster<Site>, bank: Bank, crashCase: CrashCase) => {
  const { amount, at } = crashCase;
  for (const { site, ...point } of at) await cluster.crashAt(site, point);
  const restarted = Promise.all(at.map(({ site }) => cluster.restartAfterCrash(site)));
  for (let attempt = 1; ; attempt++) {
    const outcome = bank.transfer(`${nameOf(crashCase)} ${attempt}`, amount);
    const hasCrashed = await Promise.race([restarted, outcome.then(() => sleep(CRASH_WAIT_MS))]);
    const { type } = await outcome;
    if (amount === OVERDRAFT) expect(type, nameOf(crashCase)).toBe("aborted");
    if (hasCrashed) return;
  }
};

test("a crash point is reached although the first transfer misses a vote", async () => {
  const cluster = await startCrashingCluster(SITES, "abort");
  const bank = await openBank(cluster.addresses);
  await cluster.kill("west");
  const at = [{ site: "bank", record: "end", moment: "written" } as const];
  const finished = runCase(cluster, bank, { amount: VALID_AMOUNT, at });
  await expect.poll(() => bank.outcomes.size, { timeout: 120_000 }).toBeGreaterThan(0);
  await cluster.restart("west");
  await finished;
  const outcomes = [...bank.outcomes.values()].map(({ outcome }) => outcome.type);
  expect(outcomes[0]).toBe("aborted");
  expect(outcomes).toContain("committed");
  await bank.check();
});

for (const presumed of runsAll ? PRESUMED : sampleEvenly(PRESUMED, 1)) {
  const cases = selectCases(presumed);
  test(`presumed ${presumed}: transfers stay atomic and keep their outcomes through ${cases.length} crashes`, async () => {
    const cluster = await startCrashingCluster(SITES, presumed);
    const bank = await openBank(cluster.addresses);
    for (const crashCase of cases) {
      // A coordinator writes `started` with its first transaction since it booted.
      if (crashCase.at.some(({ record }) => record === "started")) await cluster.restart("bank");
      await runCase(cluster, bank, crashCase);
      await bank.check();
    }

    // Each sampled crash may have aborted its transfer, but the cluster must still commit one.
    for (let i = 0; (await bank.transfer(`last ${i}`, VALID_AMOUNT)).type !== "committed"; i++)
      expect(i, "aborted transfers after the last crash").toBeLessThan(100);

    // The balances also survive killing all sites at once. Then each site exits with status 0.
    await cluster.killAll();
    await bank.check();
    expect(await cluster.stopAll()).toEqual([0, 0, 0]);

    const outcomes = [...bank.outcomes.values()].map(({ outcome }) => outcome.type);
    expect(new Set(outcomes)).toEqual(new Set(["committed", "aborted"]));

    // No two logs disagree on a transaction, and every reported commit is in all three.
    const decisions = Object.entries(await readDecisions(cluster.folderOf));
    const disagreements = decisions.filter(([, sites]) => new Set(Object.values(sites)).size !== 1);
    expect(disagreements).toEqual([]);
    const committed = decisions.filter(([, sites]) => Object.values(sites).includes("commit"));
    expect(committed.map(([, sites]) => sites)).toEqual(
      committed.map(() => ({ bank: "commit", east: "commit", west: "commit" })),
    );
    expect(committed).toHaveLength(outcomes.filter((type) => type === "committed").length);
  });
}
