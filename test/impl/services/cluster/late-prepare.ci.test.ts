// A running store must abort the work that its resource manager prepared too late, and no other.
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { startCommitNode } from "../../../../impl/entries/two-phase-commit.ts";
import { nameWork } from "../../commit/two-phase-commit/name-work.ts";
import { addressOf, type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

/** Long enough for several sweeps. */
const WAIT_MS = 10_000;
const VOTE_MS = 60_000;
const peers = Object.fromEntries(["till", "shop", "bank"].map((id) => [id, addressOf(id)]));

const startShop = async (cluster: Cluster, options: { sweep?: boolean }) => {
  const prepared = new Set<string>();
  const resource = {
    prepare: vi.fn(async (name: string) => void prepared.add(name)),
    commit: vi.fn(async (name: string) => void prepared.delete(name)),
    abort: vi.fn(async (name: string) => void prepared.delete(name)),
    recover: vi.fn(async () => [...prepared]),
  };
  const start = async (id: string, replace = false, folder = replace ? "empty" : id) => {
    await cluster.stop(id);
    cluster.nodes[id] = await startCommitNode({
      id,
      peers,
      replace,
      coordinator: "till",
      data: join(cluster.folder, folder),
      config: { milliseconds: { votes: [VOTE_MS, VOTE_MS] } },
      timeoutMs: 100_000,
      log: (line) => cluster.note(line),
      ...(id === "shop" && { resource, ...options }),
    });
  };
  await Promise.all(Object.keys(peers).map((id) => start(id)));
  const order = (id: string, stores = ["shop"]) =>
    cluster.nodes.till.transaction({ id, work: stores.map((store) => ({ store, work: id })) });
  const listAlarms = async () => (await cluster.nodes.shop.status()).alarms ?? [];
  const nameOf = nameWork(cluster.nodes.till, cluster.nodes.shop, join(cluster.folder, "shop"));
  // `first` is the name of the first transaction's work.
  return { cluster, prepared, resource, start, order, listAlarms, first: nameOf("1.1") };
};

const withShop = (
  body: (shop: Awaited<ReturnType<typeof startShop>>) => Promise<void>,
  options: { sweep?: boolean } = {},
) => withCluster("raft", async (cluster) => body(await startShop(cluster, options)));

test.each([0, 2])("a failed prepare that lands %i orders later is aborted alone", (orders) =>
  withShop(async ({ prepared, resource, order, first }) => {
    resource.prepare.mockRejectedValueOnce(new Error("the query timed out"));
    expect(await order("lamp")).toMatchObject({ type: "aborted" });
    for (let i = 0; i < orders; i++) await order(`sofa ${i}`);
    await sleep(WAIT_MS);
    const strangers = ["payroll", "quorate-1", "2024.11"];
    for (const name of [first, ...strangers]) prepared.add(name);
    await sleep(WAIT_MS);
    expect([...prepared]).toEqual(strangers);
  }),
);

test("with sweep: false, a running store does not call recover", () =>
  withShop(
    async ({ resource, order }) => {
      await order("desk");
      resource.recover.mockClear();
      resource.prepare.mockRejectedValueOnce(new Error("sold out"));
      expect(await order("lamp")).toMatchObject({ type: "aborted" });
      await sleep(WAIT_MS);
      expect(resource.recover).not.toHaveBeenCalled();
    },
    { sweep: false },
  ));

test("work that lands after a restart is aborted, although the store has no record of it", () =>
  withShop(async ({ prepared, start, first }) => {
    await start("shop");
    prepared.add(first);
    await sleep(WAIT_MS);
    expect([...prepared]).toEqual([]);
  }));

test("slow calls and outdated lists make the sweep abort nothing", () =>
  withShop(async ({ prepared, resource, order }) => {
    resource.prepare.mockImplementationOnce(async (name) => {
      prepared.add(name);
      await sleep(WAIT_MS);
    });
    resource.commit.mockImplementationOnce(async (name) => {
      await sleep(WAIT_MS);
      prepared.delete(name);
    });
    resource.recover.mockImplementation(async () => {
      const names = [...prepared];
      await sleep(4_000);
      return names;
    });
    for (let i = 0; i < 20; i++) {
      expect(await order(`lamp ${i}`)).toEqual({ type: "committed" });
      await sleep(1_000);
    }
    expect(resource.abort).not.toHaveBeenCalled();
  }));

test.each([0, 2])("a commit that the database loses %i orders later is repeated", (orders) =>
  withShop(async ({ prepared, resource, order, listAlarms, first }) => {
    await sleep(VOTE_MS);
    for (let i = 0; i <= orders; i++) {
      await order(`lamp ${i}`);
      await sleep(1_000);
    }
    resource.commit.mockClear();
    prepared.add(first);
    await sleep(WAIT_MS);
    expect(resource.commit.mock.calls).toEqual([[first]]);
    expect(resource.abort).not.toHaveBeenCalled();
    expect(await listAlarms()).toEqual([]);
  }),
);

test.each(["before", "after"])(
  "work that was committed just %s a restart and is prepared again raises an alarm",
  (when) =>
    withShop(async ({ prepared, resource, start, order, listAlarms }) => {
      if (when === "after") await start("shop");
      await order("lamp");
      const [[first]] = resource.prepare.mock.calls;
      await sleep(1_000);
      if (when === "before") await start("shop");
      await order("sofa");
      prepared.add(first);
      await sleep(WAIT_MS);
      expect(await listAlarms()).toEqual([expect.stringContaining(`${first} was a commit`)]);
      expect(prepared.delete(first)).toBe(true);
      await sleep(WAIT_MS);
      expect(await listAlarms()).toEqual([]);
    }),
);

test("work in doubt stays prepared, also after a restart", () =>
  withShop(async ({ cluster, prepared, start, order, first }) => {
    await cluster.stop("bank");
    order("lamp", ["shop", "bank"]).catch(() => {});
    await sleep(WAIT_MS);
    await start("shop");
    await sleep(WAIT_MS);
    expect([...prepared]).toEqual([first]);
  }));

test("a replacement store raises an alarm for work that the lost one may have voted for", () =>
  withShop(async ({ prepared, start, order, listAlarms, first }) => {
    await order("lamp");
    await sleep(1_000);
    await start("shop", true);
    prepared.add(first);
    await sleep(WAIT_MS);
    expect(await listAlarms()).toEqual([expect.stringContaining(`outcome of ${first} is unknown`)]);
    expect(prepared.delete(first)).toBe(true);
    await sleep(WAIT_MS);
    expect(await listAlarms()).toEqual([]);
  }));

test("sweeps go on after recover fails, and end with the store", () =>
  withShop(async ({ cluster, resource, listAlarms }) => {
    resource.recover.mockRejectedValue(new Error("no connection"));
    await sleep(WAIT_MS);
    expect(await listAlarms()).toEqual([expect.stringContaining("no connection")]);
    resource.recover.mockResolvedValue([]);
    await sleep(WAIT_MS);
    expect(await listAlarms()).toEqual([]);
    await cluster.stop("shop");
    resource.recover.mockClear();
    await sleep(WAIT_MS);
    expect(resource.recover).not.toHaveBeenCalled();
  }));

test("a store on an empty folder aborts no prepared work while the other nodes are down", () =>
  withShop(async ({ cluster, prepared, resource, start, order }) => {
    resource.commit.mockRejectedValue(new Error("the database is down"));
    expect(await order("lamp")).toMatchObject({ type: "committed" });
    await cluster.stopAll();
    await start("shop", false, "unmounted");
    await sleep(WAIT_MS);
    expect(resource.abort).not.toHaveBeenCalled();

    resource.commit.mockImplementation(async (name) => void prepared.delete(name));
    await Promise.all(["shop", "till"].map((id) => start(id)));
    await sleep(WAIT_MS);
    expect([[...prepared], resource.abort.mock.calls]).toEqual([[], []]);
  }));

test("a new store serves once recover works, if that fails just as it has met its peers", () =>
  withShop(async ({ cluster, resource, start, order }) => {
    await cluster.stopAll();
    await start("shop", false, "new shop");
    resource.recover.mockRejectedValueOnce(new Error("the database is down"));
    for (const id of ["till", "bank"]) await start(id, false, `new ${id}`);
    expect(await order("lamp")).toMatchObject({ type: "committed" });
  }));
