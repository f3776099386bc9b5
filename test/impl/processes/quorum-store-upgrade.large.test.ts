// Upgrades a quorum store while workers race to count with `cas`.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import {
  RequestFailed,
  type StartedStore,
  startStore,
} from "../../../impl/entries/quorum-store.ts";
import { getStored } from "../../../impl/replication/quorum-store/copies.ts";
import { importRelease, NODES, runUnderLoad, startMixedCluster } from "./rolling-upgrade.ts";

const CALLS_PER_STAGE = 150;

test("every cas is right during an upgrade from the previous release and back", async () => {
  const released = await importRelease<{ startStore: typeof startStore }>("quorum-store");
  const startReleased = released.startStore;
  const { nodes: stores, restart } = await startMixedCluster(startReleased);

  // The value lists every increment that has taken effect, so it shows who really won.
  const outcomes: string[] = [];
  const increment = async (store: StartedStore) => {
    const read = await store.get({ key: "k" });
    if (read.type !== "value") return;
    const call = outcomes.push("unknown") - 1;
    const value = `${read.value ?? ""}${call} `;
    outcomes[call] = (await store.cas({ key: "k", expected: read.value, value })).type;
  };
  const workers = NODES.map(
    (id) => () =>
      increment(stores[id]).catch(async (error: Error) => {
        if (error.name !== RequestFailed.name) throw error;
        await sleep(20);
      }),
  );
  const runStage = (change: () => Promise<void>) => runUnderLoad(workers, change, CALLS_PER_STAGE);

  await runStage(() => restart("a", startStore));
  await runStage(() => restart("b", startStore));
  await runStage(() => restart("a", startReleased));
  // A copy that lost its lineage on the way would pass for a plain write.
  await stores.b.cas({ key: "relayed", expected: null, value: "", w: 3 });
  await restart("a", startReleased);
  const { copies } = stores.a.node.state.state;
  expect(getStored(copies, "relayed")?.copy.lineage).toBeDefined();
  await runStage(() => restart("a", startStore));
  await runStage(() => restart("c", startStore));
  const upgradedAt = outcomes.length;
  await runStage(async () => undefined);
  await stores.c.close();
  await runUnderLoad(workers.slice(0, 2), async () => undefined, CALLS_PER_STAGE);

  const last = await stores.a.get({ key: "k" });
  const winners = last.type === "value" ? last.value!.trim().split(" ").map(Number) : [];
  const isWrong = (outcome: string, call: number) =>
    outcome !== "unknown" && (outcome === "written") !== winners.includes(call);
  expect(outcomes.filter(isWrong)).toEqual([]);
  expect(outcomes).toContain("different");
  expect(outcomes.slice(upgradedAt)).not.toContain("unknown");
});
