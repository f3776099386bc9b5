// A node that replaces a lost disk raises an alarm if it makes no progress, and only then.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { CatchUpWatch } from "../../../../impl/runtime/server/catch-up-watch.ts";
import { isLarge } from "../../../large.ts";
import { type RunningService, withService } from "./any-service.ts";
import { sleep } from "./virtual-clock.ts";
import { linkFaults } from "./virtual-network.ts";

/** The alarm takes ten seconds, and the first position is noted after one. */
const STALL_MS = 12_000;

/** Restarts a node as its own replacement. Returns the list that collects the alarms in its log. */
const replace = async ({ start, stop, folderOf }: RunningService, id: string, config = {}) => {
  const alarms: string[] = [];
  const log = (line: string) => void (line.includes("no progress") && alarms.push(line));
  await stop(id);
  await start(id, folderOf(`new-${id}`), { replace: true, log, config });
  return alarms;
};

const putKeys = async ({ nodes }: RunningService, count: number, size: number) => {
  const value = "x".repeat(size);
  for (let i = 0; i < count; i++) await nodes.a.put({ key: `k${i}`, value });
};

const expectAlarm = async ({ nodes }: RunningService, id: string, cause: string) => {
  const status = await nodes[id].status();
  expect(status).toMatchObject({ role: "joining", alarms: [expect.stringContaining(cause)] });
  expect(status).not.toHaveProperty("catchUpPosition");
};

test.each([
  ["quorum-store", "c", "b"],
  ["cas-paxos", "c", "b"],
  ["multi-paxos", "c", "b"],
  ["two-phase-commit", "c", "a"],
  ["two-phase-commit", "a", "b"],
])("a replacement of %s's node %s reports that %s is down, until it returns", (name, id, down) =>
  withService(name, "abc", async (service) => {
    await service.stop(down);
    const logged = await replace(service, id);
    await sleep(STALL_MS);
    await expectAlarm(service, id, `It cannot reach ${down}.`);

    await service.start(down);
    await sleep(STALL_MS);
    const { role, alarms } = await service.nodes[id].status();
    expect(role).not.toBe("joining");
    expect(alarms).toBeUndefined();
    expect(logged).toHaveLength(1);
  }),
);

describe.each(["quorum-store", "cas-paxos", "multi-paxos"])("%s", (name) => {
  test("two replacements report that they wait for each other", () =>
    withService(name, "abc", async (service) => {
      await putKeys(service, 3, 10);
      await service.stop("c");
      for (const id of "bc") await replace(service, id);
      await sleep(STALL_MS + 2_000);
      for (const id of "bc") await expectAlarm(service, id, "catching up too");
    }));

  test("a long catch-up over a slow link raises no alarm", () =>
    withService(name, "abc", async (service) => {
      await putKeys(service, 4, 30_000);
      linkFaults.set("c", "slow");
      const logged = await replace(service, "c");
      let seconds = 0;
      for (; (await service.nodes.c.status()).role === "joining"; seconds++) await sleep(1_000);
      expect(seconds * 1_000).toBeGreaterThan(STALL_MS);
      expect(logged).toEqual([]);
    }));
});

describe("with election timeouts of 12 to 15 seconds", () => {
  const config = { election: [12_000, 15_000] };

  test("a replacement of Multi-Paxos joins without an alarm", () =>
    withService("multi-paxos", "abc", async (service) => {
      await putKeys(service, 3, 10);
      const logged = await replace(service, "c", config);
      await sleep(35_000);
      expect((await service.nodes.c.status()).role).not.toBe("joining");
      expect(logged).toEqual([]);
    }));

  test("a replacement of Multi-Paxos still reports a node that is down, or is catching up too", () =>
    withService("multi-paxos", "abc", async (service) => {
      await service.stop("c");
      await replace(service, "b", config);
      await sleep(STALL_MS);
      await expectAlarm(service, "b", "It cannot reach c.");
      await replace(service, "c", config);
      await sleep(48_000);
      await expectAlarm(service, "b", "45 seconds. It reaches all other nodes");
    }));
});

// The stores repeat their requests on a slow link, which makes their runs long.
const SENT_IN_PARTS = isLarge ? ["multi-paxos", "quorum-store", "cas-paxos"] : ["multi-paxos"];

test.each(SENT_IN_PARTS)("the position of %s advances while a large state arrives", (name) =>
  withService(name, "abc", async (service) => {
    const noteBeat = vi.spyOn(CatchUpWatch.prototype, "noteBeat");
    onTestFinished(() => noteBeat.mockRestore());
    const countPositions = () =>
      new Set(noteBeat.mock.calls.map(([{ position }]) => position)).size;
    await putKeys(service, 40, 60_000);
    linkFaults.set("c", "slow");
    await replace(service, "c");
    for (let seconds = 0; seconds < 900 && countPositions() < 3; seconds++) await sleep(1_000);
    expect((await service.nodes.c.status()).role).toBe("joining");
    expect(countPositions()).toBe(3);
  }),
);
