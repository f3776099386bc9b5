// The coordinator is killed and stays down. A prepared store is in doubt until it takes over with
// the other store's consent.
//
// The site "bank" coordinates transfers between the stores "east" and "west", and `bank.check()`
// compares the balances with the reported outcomes. `PRESUMED` lists the variants of two-phase
// commit, and "1.1" is the id of the first transaction.
import { expect, test } from "vitest";
import { PRESUMED, variants } from "../../../impl/commit/two-phase-commit/variants.ts";
import { isLarge } from "../../large.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { bankClient, openBank, SITES } from "./bank.ts";
import { startCrashingCluster } from "./crashing-cluster.ts";
import { readDecisions } from "./decisions.ts";

test.each(isLarge ? sampleEvenly(PRESUMED.slice(1), 1) : PRESUMED.slice(0, 1))(
  "presumed %s: the stores abort without the coordinator if one of them never prepared",
  async (presumed) => {
    const cluster = await startCrashingCluster(SITES, presumed);
    const bank = await openBank(cluster.addresses);
    await cluster.kill("west");
    // East receives the prepare request, and votes yes after the coordinator has died.
    await cluster.crashAt("bank", {
      record: variants[presumed].collects ? "collecting" : "started",
      moment: "sent",
    });
    const outcome = bank.transfer("t", 1);
    await cluster.ended("bank");
    const east = bankClient(cluster.addresses.east);
    const getBalance = { type: "balance", account: "alice" } as const;
    await expect
      .poll(() => east.request(getBalance), { timeout: 120_000 })
      .toEqual({ type: "locked" });
    await cluster.restart("west");
    // Waits until no account is locked any more.
    await bank.check();
    // The reply to a later write shows that the decision is on disk too.
    const later = { type: "open", account: "later", amount: 0 } as const;
    for (const store of [east, bankClient(cluster.addresses.west)])
      expect(await store.request(later)).toEqual({ type: "opened" });
    await Promise.all([cluster.kill("east"), cluster.kill("west")]);
    expect(await readDecisions(cluster.folderOf)).toEqual({
      "1.1": { east: "abort", west: "abort" },
    });

    // The client keeps retrying. It either learns of the abort, or the restarted coordinator runs
    // the transfer as a new transaction.
    await cluster.killAll();
    const { type } = await outcome;
    await bank.check();
    expect(await cluster.stopAll()).toEqual([0, 0, 0]);
    const { "1.1": original, ...retried } = await readDecisions(cluster.folderOf);
    expect(original).toMatchObject({ east: "abort", west: "abort" });
    expect(original.bank).not.toBe("commit");
    // A busy machine may take so long to vote that the coordinator aborts it.
    const decisions = Object.values(retried).flatMap((sites) => Object.values(sites));
    expect(new Set(decisions)).toEqual(
      new Set(type === "committed" ? ["commit"] : decisions.length > 0 ? ["abort"] : []),
    );
  },
);
