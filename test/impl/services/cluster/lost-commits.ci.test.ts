// No service may abort committed work: not if a database loses the commit, not if a node has
// restarted or been replaced, and not if a second coordinator or a copy of a folder uses the same database.
import { cpSync, lstatSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import {
  REMEMBERED_ABORTS,
  REMEMBERED_RUNS,
} from "../../../../impl/commit/replicated-coordinator/coordinator.ts";
import { coordinated, coordinator } from "../../../../impl/entries/commit-coordinator.ts";
import { lockService } from "../../../../impl/entries/lock-service.ts";
import { startCommitNode } from "../../../../impl/entries/two-phase-commit.ts";
import { createFallibleDatabase, createRecordingLogger } from "../../commit/fallible-database.ts";
import { withService } from "./any-service.ts";
import { addressOf, type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

/** Long enough for several sweeps and inquiries. */
const WAIT_MS = 10_000;

type Database = ReturnType<typeof createFallibleDatabase>;

/** Starts a coordinator, and stores that all use `database`. The ids are unique in the network. */
const startShop = async (
  cluster: Cluster,
  database: Database,
  { till = "till", stores = ["shop"], log = 10_000 } = {},
) => {
  const peers = Object.fromEntries([till, ...stores].map((id) => [id, addressOf(id)]));
  const lines: string[] = [];
  const folders = new Map<string, string>();
  const start = async (id: string, replace = false, options = {}): Promise<void> => {
    await cluster.stop(id);
    if (replace) folders.set(id, `new ${id}`);
    cluster.nodes[id] = await startCommitNode({
      id,
      peers,
      replace,
      coordinator: till,
      data: join(cluster.folder, folders.get(id) ?? id),
      config: { limits: { log } },
      log: (line) => {
        lines.push(line);
        cluster.note(line);
      },
      ...(id !== till && { resource: database.manager }),
      ...options,
    });
  };
  await Promise.all(Object.keys(peers).map((id) => start(id)));
  const order = async (id: string, store = stores[0]): Promise<string> => {
    const { type } = await cluster.nodes[till].transaction({ id, work: [{ store, work: id }] });
    await sleep(500);
    return type;
  };
  const listAlarms = async () => (await cluster.nodes[stores[0]].status()).alarms ?? [];
  return { start, order, listAlarms, lines };
};

/** Returns the name of work in a deployment that has the same names, so that only the ids differ. */
const nameTwin = (name: string, key = name.split("-")[0]): string =>
  [key, name.split("-")[1], ...Array(3).fill("0".repeat(8))].join("-");

describe("two-phase-commit", () => {
  const CHANGES = {
    "a restart of the store": { restarted: ["shop"], replaced: [] },
    "a replacement of the store": { restarted: ["till"], replaced: ["shop"] },
    "a replacement of both nodes": { restarted: [], replaced: ["till", "shop"] },
  };
  const cases = Object.entries(CHANGES).flatMap(([title, change]) =>
    [10_000, 2].map((log) => ({ title, log, ...change })),
  );

  test.each(cases)(
    "a lost commit raises an alarm after $title, with a checkpoint every $log records",
    ({ restarted, replaced, log }) =>
      withCluster("raft", async (cluster) => {
        const database = createFallibleDatabase();
        const stores = ["shop", "depot"];
        const { start, order, listAlarms } = await startShop(cluster, database, { stores, log });
        for (const item of ["lamp", "pen", "desk"]) expect(await order(item)).toBe("committed");
        // The other store learns that the orders have ended, and can tell a new coordinator.
        expect(await order("sofa", "depot")).toBe("committed");
        await cluster.stop("shop");
        database.loseCommit("lamp");
        for (const id of restarted) await start(id);
        for (const id of replaced) await start(id, true);
        await sleep(WAIT_MS);
        const alarm = expect.stringContaining(`the outcome of ${database.nameOf("lamp")}`);
        expect([database.listPrepared(), await listAlarms()]).toEqual([["lamp"], [alarm]]);

        await start("shop");
        await sleep(WAIT_MS);
        expect([database.listPrepared(), await listAlarms()]).toEqual([["lamp"], [alarm]]);
        database.manager.commit(database.nameOf("lamp"));
        await sleep(WAIT_MS);
        expect(await listAlarms()).toEqual([]);
      }),
  );

  test.each(cases.filter(({ replaced }) => replaced.length === 0))(
    "work that was prepared too late is aborted after $title, with a checkpoint every $log records",
    ({ restarted, log }) =>
      withCluster("raft", async (cluster) => {
        const database = createFallibleDatabase();
        const { start, order, listAlarms } = await startShop(cluster, database, { log });
        for (const item of ["lamp", "unicorn", "pen", "desk"]) await order(item);
        await cluster.stop("shop");
        database.prepareLate("unicorn");
        for (const id of restarted) await start(id);
        await sleep(WAIT_MS);
        expect([database.listPrepared(), await listAlarms()]).toEqual([[], []]);
        expect(database.done).toEqual(["lamp", "pen", "desk"]);
      }),
  );

  test.each([
    { fate: "has committed", key: "1.1" },
    { fate: "has aborted", key: "1.2" },
    { fate: "begins next", key: "1.4" },
    { fate: "has not reached", key: "2.1" },
  ])(
    "a replacement leaves another deployment's work alone, if its own coordinator $fate that id",
    ({ key }) =>
      withCluster("raft", async (cluster) => {
        const database = createFallibleDatabase();
        const { start, order, listAlarms } = await startShop(cluster, database);
        for (const item of ["lamp", "unicorn", "pen"]) await order(item);
        database.manager.prepare(nameTwin(database.nameOf("lamp"), key), "sofa");
        await start("shop", true);
        await sleep(500);
        expect(await order("desk")).toBe("committed");
        await sleep(WAIT_MS);
        expect(await listAlarms()).toEqual([]);
        await start("shop");
        await sleep(WAIT_MS);
        expect(database.listPrepared()).toEqual(["sofa"]);
        expect(database.done).toEqual(["lamp", "pen", "desk"]);
      }),
  );

  test.each([
    { replaced: ["shop"], done: ["lamp"], alarms: 0 },
    { replaced: ["till", "shop"], done: [], alarms: 2 },
  ])(
    "a replacement of $replaced does not commit another deployment's work that has the same id",
    ({ replaced, done, alarms }) =>
      withCluster("raft", async (cluster) => {
        const database = createFallibleDatabase();
        const { start, order, listAlarms } = await startShop(cluster, database);
        database.isDown = true;
        expect(await order("lamp")).toBe("committed");
        await cluster.stop("shop");
        database.isDown = false;
        // The other deployment's work is listed first.
        database.manager.abort(database.nameOf("lamp"));
        database.manager.prepare(nameTwin(database.nameOf("lamp")), "sofa");
        database.prepareLate("lamp");
        for (const id of replaced) await start(id, true);
        await sleep(WAIT_MS);
        expect([database.done, (await listAlarms()).length]).toEqual([done, alarms]);
        expect(database.listPrepared()).toContain("sofa");
      }),
  );

  test("a replacement that starts while the coordinator is down commits once it has met it", () =>
    withCluster("raft", async (cluster) => {
      const database = createFallibleDatabase();
      const { start, order, lines } = await startShop(cluster, database);
      database.isDown = true;
      await order("lamp");
      await cluster.stopAll();
      database.isDown = false;
      await start("shop", true);
      await sleep(WAIT_MS);
      await start("till");
      await sleep(WAIT_MS);
      expect(database.done).toEqual(["lamp"]);
      expect(lines.filter((line) => line.includes("the outcome of"))).toEqual([]);
    }));

  test("copies of all folders leave the original's later work alone, and raise an alarm", () =>
    withCluster("raft", async (cluster) => {
      const database = createFallibleDatabase();
      const { start, order, listAlarms } = await startShop(cluster, database);
      const copyOf = (id: string) => join(cluster.folder, `copy of ${id}`);
      const ids = ["till", "shop"];
      await order("pen");
      await cluster.stopAll();
      for (const id of ids) cpSync(join(cluster.folder, id), copyOf(id), { recursive: true });
      await Promise.all(ids.map((id) => start(id)));
      database.isDown = true;
      expect(await order("lamp")).toBe("committed");
      await cluster.stopAll();
      database.isDown = false;

      await Promise.all(ids.map((id) => start(id, false, { data: copyOf(id) })));
      expect(await order("desk")).toBe("committed");
      await sleep(WAIT_MS);
      const alarm = expect.stringContaining("another copy of this store's folder prepared it");
      expect([database.listPrepared(), await listAlarms()]).toEqual([["lamp"], [alarm]]);
    }));

  test("a store does not start without its resource manager, until the operator retires that", () =>
    withCluster("raft", async (cluster) => {
      const { start, order } = await startShop(cluster, createFallibleDatabase());
      const startWithout = () => start("shop", false, { resource: undefined });
      await expect(startWithout()).rejects.toThrow(/^resource: .* delete .*\.work\.json/);
      rmSync(join(cluster.folder, "shop", ".work.json"));
      await startWithout();
      expect(await order("lamp")).toBe("aborted");
    }));

  test("the last commit is repeated with a warning if it is lost while the store is stopped", () =>
    withCluster("raft", async (cluster) => {
      const database = createFallibleDatabase();
      const { start, order, lines } = await startShop(cluster, database);
      await order("lamp");
      await cluster.stop("shop");
      database.loseCommit("lamp");
      await start("shop");
      await sleep(WAIT_MS);
      expect(database.done).toEqual(["lamp"]);
      expect(lines.filter((line) => line.includes("the commit was lost"))).toEqual([
        expect.stringContaining(database.nameOf("lamp")),
      ]);
    }));

  test("a commit that returns false is repeated, also after a restart", () =>
    withCluster("raft", async (cluster) => {
      const database = createFallibleDatabase();
      const { start, order, listAlarms } = await startShop(cluster, database);
      database.isDown = true;
      for (const item of ["lamp", "pen"]) expect(await order(item)).toBe("committed");
      await start("shop");
      expect(await listAlarms()).toHaveLength(2);
      database.isDown = false;
      await sleep(WAIT_MS);
      expect([database.done.toSorted(), await listAlarms()]).toEqual([["lamp", "pen"], []]);
    }));

  test("stores of one cluster or of two leave each other's work alone", () =>
    withCluster("raft", async (cluster) => {
      const database = createFallibleDatabase();
      const orders = await startShop(cluster, database, { stores: ["shop", "depot"] });
      database.isDown = true;
      expect(await orders.order("lamp")).toBe("committed");
      await cluster.stop("shop");
      database.isDown = false;

      const returns = await startShop(cluster, database, { till: "desk", stores: ["counter"] });
      expect(await returns.order("refund")).toBe("committed");
      await orders.start("depot");
      await returns.start("counter", true);
      await sleep(WAIT_MS);
      expect([database.listPrepared(), await returns.listAlarms()]).toEqual([["lamp"], []]);
      await orders.start("shop");
      expect(database.done).toEqual(["refund", "lamp"]);
    }));
});

describe("commit-coordinator", () => {
  const drive = (cluster: Cluster, id: string, database: Database) => {
    const { logger, heard } = createRecordingLogger();
    return { ...coordinated(cluster.nodes[id], { shop: database.manager }, { logger }), heard };
  };

  test.each(["a restart", "a restore"])(
    "after %s, a lost commit is repeated, and late work is aborted",
    (event) =>
      withCluster("raft", async (cluster) => {
        const database = createFallibleDatabase();
        await cluster.create(["a"], coordinator);
        for (const shop of ["lamp", "unicorn", "pen", "desk"])
          await drive(cluster, "a", database).transaction({ shop });
        if (event === "a restore") {
          const file = await cluster.backUp("a");
          await cluster.stopAll();
          await cluster.restore(["a"], coordinator, file);
        } else await cluster.start("a");
        database.loseCommit("lamp");
        database.prepareLate("unicorn");
        const { recover, heard } = drive(cluster, "a", database);
        await recover();
        expect([database.done, database.listPrepared()]).toEqual([["pen", "desk", "lamp"], []]);
        expect(heard).toEqual([expect.stringContaining("has lost the commit")]);
      }),
  );

  test.each(["a copy of its folder", "a restored backup"])(
    "%s leaves the original's later work alone, also if it uses the same numbers",
    (kind) =>
      withCluster("raft", async (cluster) => {
        const database = createFallibleDatabase();
        cluster.install("a", ["a"], coordinator);
        const [{ data }, copy] = [cluster.installed.a.options, join(cluster.folder, "copy")];
        const startOn = async (folder: string) => {
          Object.assign(cluster.installed.a.options, { data: folder });
          await cluster.start("a");
          return drive(cluster, "a", database);
        };
        let original = await startOn(data);
        await original.transaction({ shop: "pen" });
        const file = await cluster.backUp("a");
        // The copy is a snapshot of a running node, so the original goes on with the same run.
        cpSync(data, copy, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
        database.isDown = true;
        expect(await original.transaction({ shop: "lamp" })).toMatchObject({ type: "committed" });
        original = await startOn(data);
        expect(await original.transaction({ shop: "sofa" })).toMatchObject({ type: "committed" });
        database.isDown = false;

        await cluster.stopAll();
        if (kind === "a restored backup") await cluster.restore(["a"], coordinator, file);
        else await startOn(copy);
        const { transaction, recover, heard } = drive(cluster, "a", database);
        for (const shop of ["unicorn", "desk"]) await transaction({ shop });
        await expect(recover()).rejects.toThrow(database.nameOf("lamp"));
        expect([database.listPrepared(), heard.length]).toEqual([["lamp", "sofa"], 2]);

        await (await startOn(data)).recover();
        expect(database.done.toSorted()).toEqual(["desk", "lamp", "pen", "sofa"]);
      }),
  );

  test("old runs are forgotten, but not while one of their transactions is unfinished", () => {
    const [state, { apply }] = [coordinator.initial(), coordinator];
    let runs = 0;
    const beginInNewRun = (): number => {
      const nonce = (++runs).toString(16).padStart(16, "0");
      const begun = apply.begin(state, { type: "begin", participants: ["p"], patience: 1, nonce });
      return Reflect.get(begun, "transaction");
    };
    const end = (transaction: number): void => {
      apply.abort(state, { type: "abort", transaction });
      apply.acknowledge(state, { type: "acknowledge", transaction, participant: "p" });
    };
    const unfinished = beginInNewRun();
    const findRuns = () => apply.identity(state, { type: "identity", transaction: unfinished });
    for (let i = 0; i < 2 * REMEMBERED_RUNS.value; i++) end(beginInNewRun());
    expect(findRuns()).toMatchObject({ runs: [{ id: "00000001" }] });
    end(unfinished);
    beginInNewRun();
    expect(findRuns()).toMatchObject({ runs: [] });
    expect(state.identity?.runs).toHaveLength(REMEMBERED_RUNS.value + 2);
  });

  test("an outcome is right or forgotten, however many transactions abort", () => {
    const [state, { apply }] = [coordinator.initial(), coordinator];
    const run = (outcome: "prepared" | "abort"): number => {
      const begun = apply.begin(state, { type: "begin", participants: ["p"], patience: 1 });
      const fields = { transaction: Reflect.get(begun, "transaction"), participant: "p" };
      apply[outcome](state, { ...fields, type: outcome } as never);
      apply.acknowledge(state, { ...fields, type: "acknowledge" });
      return fields.transaction;
    };
    const ask = (transaction: number) =>
      apply.outcome(state, { type: "outcome", transaction }).type;
    const oldest = [run("prepared"), run("abort")];
    for (let i = 1; i < 2 * REMEMBERED_ABORTS.value; i++) run("abort");
    expect(oldest.map(ask)).toEqual(["committed", "aborted"]);
    const latest = [run("prepared"), run("abort")];
    expect([...oldest, ...latest].map(ask)).toEqual([
      "forgotten",
      "forgotten",
      "committed",
      "aborted",
    ]);
  });

  test("two coordinators that begin at the same time leave each other's work alone", () =>
    withCluster("raft", async (cluster) => {
      const database = createFallibleDatabase();
      for (const id of "ab") await cluster.create([id], coordinator);
      const [orders, returns] = [drive(cluster, "a", database), drive(cluster, "b", database)];
      database.isDown = true;
      await Promise.all([
        orders.transaction({ shop: "lamp" }),
        returns.transaction({ shop: "pen" }),
      ]);
      database.isDown = false;
      await returns.recover();
      expect(database.listPrepared()).toEqual(["lamp"]);
      await orders.recover();
      expect(database.done).toEqual(["pen", "lamp"]);
    }));
});

test("a new lock service gives higher tokens than the one that it replaces", () =>
  withCluster("raft", async (cluster) => {
    const tokens: number[] = [];
    for (const id of "ab") {
      await cluster.create([id], lockService);
      for (const name of "xy") {
        tokens.push((await cluster.nodes[id].acquire({ name })).token);
        await cluster.start(id);
      }
      await cluster.stopAll();
      await sleep(1_000);
    }
    const [first, , third] = tokens;
    expect(tokens).toEqual([first, first + 1, third, third + 1]);
    expect(third).toBeGreaterThan(first + 1);
  }));

// These call no resource manager. A site asks again for the outcome of work that it finds prepared.
test.each(["paxos-commit", "three-phase-commit"])(
  "%s still tells of a commit after later transactions and a restart of all sites",
  (name) =>
    withService(name, "abc", async ({ nodes, start, stop }) => {
      for (const transaction of ["lamp", "pen", "desk"])
        await Promise.all([..."abc"].map((id) => nodes[id].prepare({ transaction })));
      for (const id of "abc") await stop(id);
      for (const id of "abc") await start(id);
      for (const id of "abc")
        expect(await nodes[id].abort({ transaction: "lamp" })).toEqual({ type: "committed" });
    }),
);
