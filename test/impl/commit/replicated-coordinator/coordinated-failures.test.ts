// `coordinated` with resource managers that throw, hang, and list the work of other programs.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  coordinated,
  coordinator,
  type ResourceManager,
  raft,
  start,
} from "../../../../impl/entries/commit-coordinator.ts";
import { HOSTILE, UNESCAPED } from "../../../support/hostile-text.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";

const hang = () => new Promise<never>(() => {});
const fail = (): never => {
  throw new Error("no access");
};

const failAsBusy = (): never => {
  throw Object.assign(new Error("it is busy"), { code: "55000" });
};

const openWarehouse = async () => {
  const node = await start(raft(coordinator), { data: temporaryFolder(), timeoutMs: 60_000 });
  onTestFinished(node.close);
  const prepared = new Map<string, string>();
  const finish = (name: string) => void prepared.delete(name);
  const warehouse: ResourceManager = {
    prepare: (name, work) => void prepared.set(name, work),
    commit: finish,
    abort: finish,
    recover: () => [...prepared.keys()],
  };
  const alarms: string[] = [];
  const logger = {
    info() {},
    warn() {},
    error: (_: object, text: string) => void alarms.push(text),
  };
  const stores = coordinated(node, { warehouse }, { logger, resourceTimeoutMs: 20 });
  const order = (work: string, patienceMs = 60_000) =>
    stores.transaction({ warehouse: work }, { patienceMs });
  return { node, logger, prepared, finish, warehouse, alarms, stores, order };
};

test.each([
  ["throws", fail, "no access"],
  ["stays busy", failAsBusy, "it is busy"],
  ["hangs", hang, "it did not return within 20 ms"],
  ["returns an error", () => new Error("no access"), "no access"],
  ["returns false", () => false, "it returned false, and the work is still prepared"],
  ["returns 0", async () => 0, "it returned 0, and the work is still prepared"],
  ["returns a failed response", async () => ({ ok: false }), "it returned { ok: false }"],
])(
  "a commit that %s raises one alarm, and recovery finishes the others",
  async (_, broken, why) => {
    const { prepared, finish, warehouse, alarms, stores, order } = await openWarehouse();
    warehouse.commit = broken;
    for (const work of ["broken", "lamp", "desk"])
      expect(await order(work)).toMatchObject({ type: "committed", unfinished: ["warehouse"] });

    const names = [...prepared.keys()];
    expect(names).toHaveLength(3);
    warehouse.commit = (name) => (prepared.get(name) === "broken" ? broken() : finish(name));
    await expect(stores.recover()).rejects.toThrow(why);
    expect([...prepared.values()]).toEqual(["broken"]);
    expect(alarms).toEqual(
      names.map((name) => expect.stringContaining(`warehouse failed to commit ${name}: ${why}`)),
    );

    warehouse.commit = finish;
    await stores.recover();
    expect(prepared.size).toBe(0);
  },
);

test("an unknown option of coordinated or of a transaction is an error", async () => {
  const { node, warehouse } = await openWarehouse();
  expect(() => coordinated(node, { warehouse }, { resourceTimeout: 20 } as object)).toThrow(
    "Did you mean resourceTimeoutMs?",
  );
  const stores = coordinated(node, { warehouse });
  await expect(
    stores.transaction({ warehouse: "desk" }, { patience: 5 } as object),
  ).rejects.toThrow("Did you mean patienceMs?");
});

test("a prepare that hangs aborts its transaction, and its late work is aborted too", async () => {
  const { prepared, warehouse, alarms, order } = await openWarehouse();
  let endPrepare = () => {};
  warehouse.prepare = (name, work) =>
    new Promise((resolve) => {
      endPrepare = () => resolve(void prepared.set(name, work));
    });
  expect(await order("lamp", 30)).toMatchObject({ type: "aborted", unfinished: [] });
  expect(alarms).toEqual([
    expect.stringMatching(/prepare quorate-\S+: it did not return within 30/),
  ]);
  endPrepare();
  expect(prepared.size).toBe(1);
  await until("the work is aborted", () => prepared.size === 0);
});

test("prepare gets the default patience, even if resourceTimeoutMs is shorter", async () => {
  const { warehouse, stores } = await openWarehouse();
  warehouse.prepare = () => new Promise((resolve) => setTimeout(resolve, 60));
  expect(await stores.transaction({ warehouse: "lamp" })).toMatchObject({ type: "committed" });
});

test("a prepare that returns false aborts, and one that returns true commits", async () => {
  const { warehouse, prepared, alarms, order } = await openWarehouse();
  warehouse.prepare = async (name, work) => prepared.set(name, work) && work === "desk";
  expect(await order("lamp")).toMatchObject({
    type: "aborted",
    refusals: [new Error("prepare returned false")],
  });
  expect(prepared.size).toBe(0);
  expect(await order("desk")).toMatchObject({ type: "committed" });
  expect(alarms).toEqual([]);
});

test.each([[[{ name: "quorate-1" }]], ["quorate-1"], [undefined]])(
  "recovery fails with an alarm if the manager lists %j",
  async (listed) => {
    const { warehouse, alarms, stores } = await openWarehouse();
    warehouse.recover = () => listed as never;
    await expect(stores.recover()).rejects.toThrow(AggregateError);
    expect(alarms).toEqual([expect.stringContaining("must return an array of the names")]);
  },
);

test("a vote against a transaction raises no alarm", async () => {
  const { warehouse, alarms, order } = await openWarehouse();
  warehouse.prepare = fail;
  expect(await order("lamp")).toMatchObject({
    type: "aborted",
    refusals: [new Error("no access")],
  });
  expect(alarms).toEqual([]);
});

test.each([
  ["throws", fail],
  ["hangs", hang],
])("recovery finishes what the coordinator knows of if the listing %s", async (_, broken) => {
  const { prepared, finish, warehouse, alarms, stores, order } = await openWarehouse();
  warehouse.commit = fail;
  await order("lamp");
  Object.assign(warehouse, { commit: finish, recover: broken });
  await expect(stores.recover()).rejects.toThrow(AggregateError);
  expect(prepared.size).toBe(0);
  expect(alarms[1]).toContain("failed to list its prepared work");
});

test("recovery leaves other programs' work alone, and reports another coordinator's", async () => {
  const { prepared, finish, warehouse, alarms, stores, order } = await openWarehouse();
  const strangers = ["quorate-99", "payroll_7781", "quorate-0", "quorate-01", "1.2"];
  for (const name of strangers) prepared.set(name, "theirs");
  warehouse.commit = fail;
  await order("lamp");
  const own = [...prepared.keys()].slice(strangers.length);
  const calls: string[] = [];
  warehouse.commit = warehouse.abort = (name) => {
    calls.push(name);
    finish(name);
  };
  await expect(stores.recover()).rejects.toThrow("quorate-99, which this coordinator never began");
  expect(calls).toEqual(own);
  expect([...prepared.keys()]).toEqual(strangers);
  expect(alarms[1]).toContain("quorate-99");
});

test.each([
  ["the same process", fail],
  ["another process", failAsBusy],
])("recovery in %s raises no alarm when it meets a running commit", async (where, reject) => {
  const { node, logger, prepared, finish, warehouse, alarms } = await openWarehouse();
  const [own, other] = [1, 2].map(() => coordinated(node, { warehouse }, { logger }));
  let recovery: Promise<void> | undefined;
  warehouse.commit = async (name) => {
    if (!prepared.has(name)) return;
    if (recovery !== undefined) reject();
    recovery = (where === "another process" ? other : own).recover();
    await Promise.race([recovery, sleep(200)]);
    finish(name);
  };
  expect(await own.transaction({ warehouse: "lamp" })).toMatchObject({ unfinished: [] });
  await recovery;
  expect(alarms).toEqual([]);
});

test("recovery finishes an ended transaction only if it is still prepared", async () => {
  const { prepared, warehouse, stores, order } = await openWarehouse();
  const prepare = vi.spyOn(warehouse, "prepare");
  await order("committed while recovery was listing");
  prepare.mockImplementation(fail);
  await order("refused");
  const [committed, refused] = prepare.mock.calls.map(([name]) => name);
  prepared.set(refused, "prepared too late");
  vi.spyOn(warehouse, "recover").mockReturnValueOnce([committed, refused]);
  const [commit, abort] = [vi.spyOn(warehouse, "commit"), vi.spyOn(warehouse, "abort")];
  await stores.recover();
  expect([commit.mock.calls, abort.mock.calls]).toEqual([[], [[refused]]]);
});

test("an abort that returns false has failed only if the work is still prepared", async () => {
  const { prepared, warehouse, alarms, stores, order } = await openWarehouse();
  warehouse.prepare = (name, work) => work === "half done" && !prepared.set(name, work);
  warehouse.abort = () => false;
  expect(await order("never prepared")).toMatchObject({ type: "aborted", unfinished: [] });
  expect(alarms).toEqual([]);
  expect(await order("half done")).toMatchObject({ type: "aborted", unfinished: ["warehouse"] });
  warehouse.abort = (name) => prepared.delete(name);
  await stores.recover();
  expect([prepared.size, alarms.length]).toEqual([0, 1]);
});

test("without a logger, the error of a resource manager is escaped on stderr", async () => {
  const { node, warehouse } = await openWarehouse();
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  warehouse.commit = () => Promise.reject(new Error(HOSTILE));
  await coordinated(node, { warehouse }).transaction({ warehouse: "lamp" }, { patienceMs: 60_000 });
  const text = write.mock.calls.map(([chunk]) => chunk).join("");
  expect(text).toContain("[2J");
  expect(text).not.toMatch(UNESCAPED);
});
