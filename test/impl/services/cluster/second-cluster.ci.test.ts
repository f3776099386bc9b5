// A node on an empty folder must not found a second cluster beside members that call it.
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { listMetPeers } from "../../../../impl/runtime/identity/hello.ts";
import { type RunningService, SERVICES, withService } from "./any-service.ts";
import { addressOf } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";
import { linkFaults } from "./virtual-network.ts";

const WITH_MEMBERS = [
  "raft",
  "database",
  "lock-service",
  "commit-coordinator",
  "gossip-membership",
];
const KNOWN = /node "a" began on an empty folder, but node "\w" knows it by another disk/;
const WRITE = { key: "k", value: "v" };

const toPeers = (ids: string) => Object.fromEntries([...ids].map((id) => [id, addressOf(id)]));
const ALONE = { peers: toPeers("a") };

const listAlarms = async ({ nodes }: RunningService, id: string): Promise<string[]> =>
  (await nodes[id].status()).alarms ?? [];

const getRole = async ({ nodes }: RunningService, id: string): Promise<string> =>
  (await nodes[id].status()).role;

/** Grows a Raft cluster of `founders` by `others`, writes a key, and stops the founders. */
const withGrownCluster = (
  founders: string,
  others: string,
  body: (service: RunningService) => Promise<void>,
) =>
  withService("raft", founders, async (service) => {
    const { nodes, start, stop, folderOf } = service;
    for (const id of others) {
      await start(id, folderOf(id), { peers: toPeers(founders + others), join: true });
      await nodes.a["add-member"]({ id, address: addressOf(id) });
    }
    await nodes.a.put(WRITE);
    await sleep(1_000);
    for (const id of founders) await stop(id);
    await body(service);
  });

/** Runs a cluster of a alone on this folder, while b and c are down, and then starts them. */
const foundUnnoticed = async (service: RunningService, meanwhile: () => Promise<unknown>) => {
  const { start, stop, folderOf } = service;
  for (const id of "bc") await stop(id);
  await (await start("a", folderOf("empty"), ALONE)).put({ key: "k", value: "other" });
  await meanwhile();
  for (const id of "bc") await start(id, folderOf(id), { peers: toPeers("abc") });
  await sleep(5_000);
};

describe("a new log that a caller knows by another disk", () => {
  test.each(SERVICES)("stops %s for good, and the callers raise an alarm", (name) =>
    withService(name, "abc", async (service) => {
      const { start, stop, folderOf } = service;
      await stop("a");
      // Node a cannot reach its peers, so only their calls can tell it.
      const peers = { a: addressOf("a"), b: "nowhere:1", c: "nowhere:2" };
      const mistaken = await start("a", folderOf("empty"), { peers, initialise: true });
      expect((await mistaken.ended).message).toMatch(KNOWN);
      await stop("a");
      await expect(start("a", folderOf("empty"), { peers })).rejects.toThrow(KNOWN);
      await sleep(5_000);
      for (const id of "bc")
        expect(await listAlarms(service, id)).toEqual([expect.stringMatching(/"a" has stopped/)]);

      await start("a");
      await sleep(1_000);
      for (const id of "abc") expect(await listAlarms(service, id)).toEqual([]);
    }),
  );

  test.each(WITH_MEMBERS)("does not even start as a single node of %s", (name) =>
    withService(name, "abc", async ({ start, stop, folderOf }) => {
      await stop("a");
      for (const folder of ["empty", "empty", "another"])
        await expect(start("a", folderOf(folder), ALONE)).rejects.toThrow(KNOWN);
    }),
  );

  test("serves nobody while the callers pause after a refusal", () =>
    withGrownCluster("a", "bc", async (service) => {
      const { start, stop, folderOf } = service;
      await foundUnnoticed(service, () => stop("a"));
      for (let round = 0; round < 5; round++) {
        await start("a", folderOf("empty"), ALONE);
        await sleep(10_000);
        await stop("a");
        await expect(start("a", folderOf(`empty ${round}`), ALONE)).rejects.toThrow(KNOWN);
      }
    }));

  test("serves nobody although all founders have met each other", () =>
    withGrownCluster("ab", "cde", async ({ start, folderOf }) => {
      const reads = [..."ab"].map(async (id) => {
        const node = await start(id, folderOf(`empty ${id}`));
        await expect(node.get({ key: "k", stale: true })).rejects.toThrow("another disk");
      });
      await Promise.all(reads);
    }));

  test("is still new after a restart during its wait", () =>
    withGrownCluster("ab", "cde", async ({ start, stop, folderOf }) => {
      for (const id of "cde") linkFaults.set(id, "cut");
      await start("a", folderOf("empty"), { initialise: true });
      await stop("a");
      linkFaults.clear();
      expect((await (await start("a", folderOf("empty"))).ended).message).toMatch(KNOWN);
    }));

  test("stops when the callers return, and starts again once the operator has chosen it", () =>
    withGrownCluster("a", "bc", async (service) => {
      const { nodes, start, stop, folderOf } = service;
      await foundUnnoticed(service, () => sleep(60_000));
      const { message } = await nodes.a.ended;
      for (const id of "abc") await stop(id);
      rmSync(/delete (\S+)\.$/.exec(message)?.[1] as string);
      await start("a", folderOf("empty"), ALONE);
      expect(await nodes.a.get({ key: "k" })).toMatchObject({ value: "other" });
    }));

  test("learns of it from a caller that has met more peers than its hello holds", () => {
    const met = new Map([..."bcdefghijka"].map((id) => [id, `disk of ${id}`]));
    expect(listMetPeers(met, "a")).toContainEqual(["a", "disk of a"]);
  });
});

describe("a caller that knows another disk does not stop a log", () => {
  const expectServingWithAlarms = async (service: RunningService): Promise<void> => {
    expect(await service.nodes.a.get({ key: "k" })).toMatchObject({ value: "other" });
    for (const id of "bc")
      expect(await listAlarms(service, id)).toEqual([
        expect.stringContaining("a runs a second cluster"),
      ]);
  };

  test("that has served in an earlier run, but raises an alarm", () =>
    withGrownCluster("a", "bc", async (service) => {
      const { start, stop, folderOf } = service;
      await foundUnnoticed(service, () => stop("a").then(() => start("a", folderOf("empty"))));
      await expectServingWithAlarms(service);
    }));

  test("that has served for an hour, but raises an alarm", () =>
    withGrownCluster("a", "bc", async (service) => {
      const { now } = performance;
      // The virtual clock is put back when the run ends.
      await foundUnnoticed(service, async () => (performance.now = () => now() + 3_600_000));
      await expectServingWithAlarms(service);
    }));

  test("of a cluster with another name", () =>
    withGrownCluster("a", "bc", async ({ start, folderOf }) => {
      const node = await start("a", folderOf("empty"), { cluster: "other" });
      await sleep(5_000);
      expect(await node.put(WRITE)).toMatchObject({ value: "v" });
    }));
});

describe("a correct first start", () => {
  test.each(SERVICES)(
    "of two nodes of three waits for callers only if %s can add members",
    (name) =>
      withService(name, "", async (service) => {
        const flags = { peers: toPeers("abc"), initialise: true };
        for (const id of "ab") await service.start(id, service.folderOf(id), flags);
        await sleep(1_000);
        expect((await getRole(service, "b")) === "waiting").toBe(WITH_MEMBERS.includes(name));
        await sleep(3_000);
        expect(await getRole(service, "b")).not.toBe("waiting");
      }),
  );

  test.each(WITH_MEMBERS)("of %s soon serves if all founders have met", (name) =>
    withService(name, "abc", async (service) => {
      for (const id of "abc") expect(await getRole(service, id)).not.toBe("waiting");
    }),
  );

  test("of a single node does not wait if the system chooses its port", () =>
    withService("raft", "", async ({ start, folderOf }) => {
      const lines: string[] = [];
      await start("a", folderOf("a"), { peers: { a: "a:0" }, log: (line) => lines.push(line) });
      expect(lines.join("\n")).toMatch(/listening/);
      expect(lines.join("\n")).not.toMatch(/waits/);
    }));
});

test.each([
  ["of a wait", () => '{"format":1}', "waiting"],
  ["that is damaged", () => '{"form', "waiting"],
  ["of another log", () => '{"format":1,"incarnation":"0","why":"It gave way."}', "follower"],
  [
    "of a stop",
    (id: string) => `{"format":1,"incarnation":"${id}","why":"It gave way."}`,
    "It gave way.",
  ],
])("a stored .founding.json %s opens", (_, createText, outcome) =>
  withService("raft", "abc", async ({ start, stop, folderOf }) => {
    for (const id of "abc") await stop(id);
    const { incarnation } = JSON.parse(readFileSync(join(folderOf("a"), "identity.json"), "utf8"));
    writeFileSync(join(folderOf("a"), ".founding.json"), createText(incarnation));
    const role = await start("a").then(
      async (node) => (await node.status()).role,
      (error: Error) => error.message,
    );
    expect(role).toBe(outcome);
  }),
);

test.each(["raft", "database", "quorum-store", "two-phase-commit"])(
  "%s creates no log for an option of the first start that is neither true nor false",
  (name) =>
    withService(name, "", async ({ start, folderOf }) => {
      for (const option of ["initialise", "join", "replace"])
        for (const value of [null, "false", 0])
          await expect(
            start("a", folderOf("a"), { peers: toPeers("abc"), [option]: value }),
          ).rejects.toThrow(`${option}: expected true or false, but got ${JSON.stringify(value)}`);
      expect(existsSync(folderOf("a"))).toBe(false);
    }),
);
