// A restart must keep the past: a node whose replay gives another state than before must not serve.
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { natural, z } from "../../../../impl/kit/fields.ts";
import { sizeLimits } from "../../../../impl/kit/size-limits.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { withService } from "./any-service.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

const DIFFERS =
  /replaying the log up to entry \d+ gives (another state|other results).*`version`.*`previous`/;

interface BankOptions {
  readonly fee?: number;
  /** Changes the state, but no result of a deposit. */
  readonly tip?: number;
  /** The number of values that make the state large. */
  readonly padding?: number;
  readonly hasChunks?: boolean;
}

const chunks = {
  save: ({ total, tips }: Untyped): Untyped[] => [{ total, tips }],
  load: (state: Untyped, chunk: Untyped): void => void Object.assign(state, chunk),
};

const createBank = ({ fee = 0, tip = 0, padding = 0, hasChunks }: BankOptions = {}): Untyped =>
  replicated({
    name: "bank",
    commands: { deposit: { by: natural, note: z.string().optional() }, total: {} },
    results: { total: { total: natural } },
    reads: ["total"],
    initial: () => ({ total: 0, tips: 0, padding: Array<number>(padding).fill(0) }),
    apply: {
      deposit: (state: Untyped, { by }) => {
        state.tips += tip;
        return { type: "total", total: (state.total += by - fee) };
      },
      total: ({ total }: Untyped) => ({ type: "total", total }),
    },
    ...(hasChunks && { chunks }),
  });

const [bank, withFee] = [createBank(), createBank({ fee: 1 })];

/** It has a new command and a new field in a result, but gives the same states. */
const edited = {
  ...bank,
  commands: { ...bank.commands, clear: {} },
  results: { total: { total: natural, currency: z.string().optional() } },
  apply: {
    ...bank.apply,
    deposit: (account: Untyped, { by }: Untyped) => {
      account.total = by + account.total;
      return { type: "total", total: account.total, currency: "EUR" };
    },
    clear: (account: Untyped) => ({ type: "total", total: (account.total = 0) }),
  },
};

const deposit = async (cluster: Cluster, count = 10): Promise<void> => {
  for (let i = 0; i < count; i++) await cluster.nodes.a.deposit({ by: 10 });
};

const digestFileOf = ({ installed }: Cluster, id: string): string =>
  join(installed[id].options.data, ".digests.json");

/** Leaves each folder as it is at this instant, without what a clean stop adds. */
const killAll = async (cluster: Cluster): Promise<void> => {
  const all = Object.values(cluster.installed).map(({ options }) => options);
  for (const { data } of all) cpSync(data, `${data}-killed`, { recursive: true });
  await cluster.stopAll();
  for (const options of all) options.data += "-killed";
};

/** Restarts all nodes together. Returns the totals that they give, and why any have stopped. */
const restartAll = async (cluster: Cluster, machine: object) => {
  await cluster.stopAll();
  const errors: string[] = [];
  const totals = new Set<number>();
  const restart = async (id: string): Promise<void> => {
    await cluster.start(id, machine).catch((error: Error) => errors.push(error.message));
    const result = await cluster.nodes[id]?.total({}, { timeoutMs: 10_000 }).catch(() => undefined);
    if (result) totals.add(result.total);
  };
  await Promise.all(Object.keys(cluster.installed).map(restart));
  // A node that fails rejects its requests before it has ended.
  await sleep(100);
  return { totals: [...totals], errors: [...errors, ...cluster.failures.splice(0)] };
};

const expectRefused = async (cluster: Cluster, machine: object): Promise<void> => {
  const { totals, errors } = await restartAll(cluster, machine);
  expect(totals).toEqual([]);
  expect(errors).not.toEqual([]);
  for (const error of errors) expect(error).toMatch(DIFFERS);
};

const expectTotal = async (cluster: Cluster, machine: object, total: number): Promise<void> =>
  expect(await restartAll(cluster, machine)).toEqual({ totals: [total], errors: [] });

describe.each(Object.keys(logs) as LogName[])("%s", (log) => {
  const withBank = (ids: string, machine: object, body: (cluster: Cluster) => Promise<void>) =>
    withCluster(log, async (cluster) => {
      await cluster.create([...ids], machine);
      await deposit(cluster);
      await body(cluster);
    });

  test.each(["a", "abc"])("of %s refuses a changed `apply`, and loses nothing", (ids) =>
    withBank(ids, bank, async (cluster) => {
      await expectRefused(cluster, withFee);
      await expectRefused(cluster, withFee);
      await expectTotal(cluster, bank, 100);
    }),
  );

  test.each(["a", "abc"])("of %s refuses it after a crash", (ids) =>
    withBank(ids, bank, async (cluster) => {
      await sleep(1_500);
      await killAll(cluster);
      await expectRefused(cluster, withFee);
      await expectTotal(cluster, bank, 100);
    }),
  );

  test("starts after a harmless edit, and after one with a new version", () =>
    withBank("abc", bank, async (cluster) => {
      await expectTotal(cluster, edited, 100);
      // A new backup has got a snapshot, and would have nothing to replay.
      await deposit(cluster);
      await expectRefused(cluster, withFee);
      const upgraded = { ...withFee, version: 2, previous: edited };
      await expectTotal(cluster, upgraded, 200);
      await sleep(2_000);
      await deposit(cluster);
      await expectRefused(cluster, { ...bank, version: 2, previous: edited });
      await expectTotal(cluster, upgraded, 290);
    }));

  test("stops the first node of a rolling restart, and not the last one with the right state", () =>
    withBank("abc", bank, async (cluster) => {
      await cluster.start("b", withFee).catch((error) => cluster.failures.push(error.message));
      await sleep(5_000);
      expect(cluster.failures.splice(0)).toEqual([expect.stringMatching(DIFFERS)]);
      expect(await cluster.nodes.a.total()).toMatchObject({ total: 100 });
    }));

  test("checks the entries after a snapshot", () =>
    withBank("a", bank, async (cluster) => {
      await sleep(1_500);
      for (let i = 0; i < 5; i++) await cluster.nodes.a.deposit({ by: 0, note: "x".repeat(9_000) });
      await expectTotal(cluster, bank, 100);
      await deposit(cluster, 2);
      await expectRefused(cluster, withFee);
      await expectTotal(cluster, bank, 120);
    }));

  test("checks a state that is too large to be hashed while it serves", () => {
    const padding = 60_000;
    // With this folder's tiny limit, snapshots would be closer together than two blocks of results.
    const { slackBytes } = sizeLimits;
    sizeLimits.slackBytes = 2 ** 20;
    onTestFinished(() => void (sizeLimits.slackBytes = slackBytes));
    return withBank("a", createBank({ padding }), async (cluster) => {
      await expectRefused(cluster, createBank({ padding, tip: 1 }));
      await expectTotal(cluster, createBank({ padding }), 100);
      await sleep(1_500);
      await deposit(cluster, 220);
      await sleep(100);
      await killAll(cluster);
      await expectRefused(cluster, createBank({ padding, fee: 1 }));
      await expectTotal(cluster, createBank({ padding }), 2_300);
    });
  });
});

const withSingleBank = (body: (cluster: Cluster) => Promise<void>) =>
  withCluster("raft", async (cluster) => {
    await cluster.create(["a"], bank);
    await deposit(cluster);
    await cluster.stopAll();
    await body(cluster);
  });

test("a change is found when the machine gains chunks, and in its chunks", () =>
  withSingleBank(async (cluster) => {
    await expectRefused(cluster, createBank({ hasChunks: true, tip: 1 }));
    await expectTotal(cluster, createBank({ hasChunks: true }), 100);
    await deposit(cluster);
    await expectRefused(cluster, createBank({ hasChunks: true, tip: 1 }));
    await expectTotal(cluster, bank, 200);
  }));

test("a changed `initial` is refused", () =>
  withSingleBank((cluster) =>
    expectRefused(cluster, { ...bank, initial: () => ({ ...bank.initial(), total: 5 }) }),
  ));

test("an operator can accept the new state", () =>
  withSingleBank(async (cluster) => {
    const { errors } = await restartAll(cluster, withFee);
    rmSync(/delete (\S+)\.$/m.exec(errors[0])?.[1] as string);
    await expectTotal(cluster, withFee, 90);
  }));

test("a read that needs no leader does not see a changed replay", () =>
  withCluster("leaderFollower", async (cluster) => {
    await cluster.create([..."abc"], bank);
    await deposit(cluster);
    await cluster.stopAll();
    await cluster.start("a", withFee);
    const read = cluster.nodes.a.total({ readConcern: "local" }).catch(String);
    await sleep(1_000);
    await cluster.start("b", bank);
    expect(await read).toMatch(DIFFERS);
    cluster.failures.length = 0;
  }));

test("a digest of another log is ignored", () =>
  withSingleBank(async (cluster) => {
    const digests = readFileSync(digestFileOf(cluster, "a"));
    await cluster.create(["a"], withFee);
    await deposit(cluster, 20);
    await cluster.stopAll();
    writeFileSync(digestFileOf(cluster, "a"), digests);
    await expectTotal(cluster, withFee, 180);
  }));

test("a digest beyond the end of the log is ignored, also once the log has grown", () =>
  withSingleBank(async (cluster) => {
    const { options } = cluster.installed.a;
    cpSync(options.data, `${options.data}-copy`, { recursive: true });
    await cluster.start("a");
    await deposit(cluster, 1);
    await cluster.stopAll();
    cpSync(digestFileOf(cluster, "a"), join(`${options.data}-copy`, ".digests.json"));
    options.data += "-copy";
    await cluster.start("a");
    for (let i = 0; i < 3; i++) await cluster.nodes.a.deposit({ by: 1 });
    await killAll(cluster);
    await expectTotal(cluster, bank, 103);
  }));

test("a stored .digests.json of format 1 opens, and a damaged one is ignored", () =>
  withSingleBank(async (cluster) => {
    const file = digestFileOf(cluster, "a");
    const { incarnation } = JSON.parse(readFileSync(file, "utf8"));
    const digest =
      '{"replica":"bank","lsn":12,"index":11,"epoch":0,"of":"whole","hash":"1aa632ae1d63669d"}';
    writeFileSync(file, `{"format":1,"incarnation":"${incarnation}","digests":[${digest}]}`);
    await expectRefused(cluster, withFee);
    await expectTotal(cluster, bank, 100);
    await cluster.stopAll();
    writeFileSync(file, '{"format":1,"inc');
    await expectTotal(cluster, bank, 100);
  }));

/** Users cannot edit these machines, so the test edits the digest of the last replica instead. */
test.each<[string, (node: Untyped) => Promise<unknown>]>([
  ["raft", (node) => node.put({ key: "k", value: "v" })],
  ["database", (node) => node.transaction((tx: Untyped) => tx.put("k", "v"))],
  ["lock-service", (node) => node.acquire({ name: "door" })],
  ["commit-coordinator", (node) => node.begin({ participants: ["p"] })],
])("the built-in machine of %s replays to its digest, and stops if it does not", (name, write) =>
  withService(name, "a", async ({ nodes, start, stop, folderOf }) => {
    for (let run = 0; run < 2; run++) {
      await write(nodes.a);
      await stop("a");
      await start("a");
      await sleep(2_000);
    }
    expect((await nodes.a.status()).role).not.toBe("failed");
    await stop("a");
    const file = join(folderOf("a"), ".digests.json");
    const json = JSON.parse(readFileSync(file, "utf8"));
    json.digests.at(-1).hash = "0";
    writeFileSync(file, JSON.stringify(json));
    const error = await start("a").then(
      (node) => node.ended,
      (failure: Error) => failure,
    );
    expect(error.message).toMatch(DIFFERS);
  }),
);
