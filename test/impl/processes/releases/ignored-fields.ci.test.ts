// docs/compatibility.md says that earlier releases ignore some fields. Each test here makes the
// current code write or send one, and hands it to a real node of the last release that lacks it.
// decoders.ci.test.ts also passes every field of hellos and refusals to that release's decoders.
import { expect, onTestFinished, test } from "vitest";
import { connect, keyValue, raft } from "../../../../impl/entries/raft.ts";
import { createRealWorld } from "../../procedures/real-world.ts";
import type { ServiceName } from "../../procedures/services.ts";
import { Site } from "../../procedures/site.ts";
import { RELEASES } from "../build-release.ts";
import { importRelease } from "../rolling-upgrade.ts";

const createSite = (service: ServiceName): Site => {
  const site = new Site(createRealWorld(), service);
  onTestFinished(() => site.close());
  return site;
};

const getState = (site: Site, id: string) => site.nodes[id].node.state.state;

const expectNoLoss = async (site: Site, id: string): Promise<void> => {
  await site.until(() => site.write(id));
  await site.until(() => site.read(id));
  expect(site.problems).toEqual([]);
};

test("0.7.0 ignores `voters` in a refusal, and `hasEntries` and `members` in a hello", async () => {
  const site = createSite("raft");
  await site.install(["a"]);
  await site.start("a");
  await site.until(() => site.write("a"));
  await site.install(["b"], { peers: site.flags.a.peers });
  const release = await importRelease(RELEASES["0.7.0"], "raft");
  await site.start("b", { release }, { join: true });
  await site.until(async () =>
    expect(JSON.stringify((await site.nodes.b.status()).peers.a)).toContain("is not a member"),
  );
  const member = { id: "b", address: site.addressOf("b") };
  await site.until(async () => (await site.nodes.a["add-member"](member)).type === "members");
  await expectNoLoss(site, "b");
});

test("0.7.0 ignores `countsCopies` in a client's hello", async () => {
  const site = createSite("raft");
  await site.install(["a"], { release: await importRelease(RELEASES["0.7.0"], "raft") });
  await site.start("a");
  const client = connect(raft(keyValue), { at: site.addressOf("a"), timeoutMs: 120_000 });
  onTestFinished(client.close);
  expect(await client.put({ key: "k", value: "v" })).toMatchObject({ value: "v" });
});

test("0.6.0 ignores `joinedAt` in Raft's log", async () => {
  const site = createSite("raft");
  await site.install(["a"]);
  await site.start("a");
  await site.until(() => site.write("a"));
  await site.install(["b"], { peers: site.flags.a.peers });
  await site.start("b", {}, { join: true });
  const member = { id: "b", address: site.addressOf("b") };
  await site.until(async () => (await site.nodes.a["add-member"](member)).type === "members");
  expect(getState(site, "b").joinedAt).toHaveLength(2);

  await site.start("b", { release: await importRelease(RELEASES["0.6.0"], "raft") });
  await expectNoLoss(site, "b");
});

test("0.6.0 ignores `modes` and `possibleModes` in leader-follower's log", async () => {
  const site = createSite("leader-follower");
  await site.install(["a"]);
  // Each change of the mode puts `possibleModes` into an `Epoch`, and `modes` into an `Entries`.
  for (const mode of ["majority", "sync"]) {
    await site.start("a", { config: { mode } });
    await site.until(() => site.write("a"));
    expect(getState(site, "a").modes).toEqual([mode]);
  }

  await site.start("a", { release: await importRelease(RELEASES["0.6.0"], "leader-follower") });
  await expectNoLoss(site, "a");
});

test("0.6.0 ignores `copies` and `isWitness` in a hello, while 0.7.0 still learns the mode", async () => {
  const site = createSite("leader-follower");
  await site.install(["a", "b", "c"]);
  // In this mode the leader needs both followers. Their own mode has another number of copies.
  await site.start("b", { release: await importRelease(RELEASES["0.6.0"], "leader-follower") });
  await site.start("c", { release: await importRelease(RELEASES["0.7.0"], "leader-follower") });
  await site.start("a", { config: { mode: "sync" } });
  for (const id of ["b", "c"]) await expectNoLoss(site, id);
  expect((await site.nodes.b.status()).alarms).toBeUndefined();
  expect((await site.nodes.c.status()).alarms).toEqual([expect.stringContaining("a has copies 3")]);
  expect(getState(site, "c").modes).toEqual(["sync"]);

  // The leader sees this stop, and says so in its answer to the next hello.
  await site.start("b");
  await expectNoLoss(site, "b");
});
