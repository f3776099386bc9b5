// The messages of nodes that fail or are refused, and how an operator gets them back, in virtual time.
import { existsSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { restore } from "../../../../impl/kit/backup.ts";
import { createLiveCore } from "../../../../impl/kit/create-core.ts";
import { name, natural, z } from "../../../../impl/kit/fields.ts";
import { start } from "../../../../impl/kit/start.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { eventually, sleep } from "./virtual-clock.ts";

/** A transfer to an unknown account throws after it has taken the money. */
const bank = replicated({
  name: "bank",
  commands: { open: { id: name() }, transfer: { to: name() }, list: {} },
  results: { done: {}, balances: { balances: z.array(natural) } },
  reads: ["list"],
  initial: () => ({ cash: 1_000, accounts: [] as { id: string; balance: number }[] }),
  apply: {
    open: ({ accounts }, { id }) => {
      accounts.push({ id, balance: 0 });
      return { type: "done" };
    },
    transfer: (state, { to }) => {
      state.cash--;
      const account = state.accounts.find(({ id }) => id === to);
      if (account === undefined) throw new Error(`no account ${to}`);
      account.balance++;
      return { type: "done" };
    },
    list: ({ cash, accounts }) => {
      const sorted = accounts.sort((a, b) => b.balance - a.balance);
      return { type: "balances", balances: [cash, ...sorted.map(({ balance }) => balance)] };
    },
  },
});

const allLogs = Object.keys(logs) as LogName[];

const captureStderr = (): string[] => {
  const lines: string[] = [];
  const spy = vi
    .spyOn(process.stderr, "write")
    .mockImplementation((line) => lines.push(`${line}`) > 0);
  onTestFinished(() => spy.mockRestore());
  return lines;
};

test("a failed node gives the cause in its status, to its callers and on stderr", () =>
  withCluster("raft", async (cluster) => {
    const stderr = captureStderr();
    cluster.install("a", ["a"], bank);
    const node = await start(logs.raft(bank), cluster.installed.a.options);
    const client = cluster.connect(["a"], bank, 3_000);
    await client.open({ id: "x" });
    const pending = await node.transfer({ to: "y" }).catch((error) => error);
    const failure = await node.node.ended;
    expect(failure?.message).toMatch(
      /threw: no account y\. The command is in entry 3 .* --skip 3\.$/,
    );

    const later = await node.list().catch((error) => error);
    expect([pending.outcome, later.outcome]).toEqual(["unknown", "not-sent"]);
    for (const error of [pending, later])
      expect(error).toMatchObject({
        message: expect.stringContaining("no account y"),
        cause: failure,
      });
    await expect(client.list()).rejects.toThrow(/node a has failed: .*no account y/);
    await client.close();
    expect(await node.status()).toMatchObject({
      role: "failed",
      also: { leader: "none" },
      alarms: [`the node has failed: ${failure?.message}`],
    });
    expect(stderr).toEqual([`quorate: node a failed: ${failure?.message}\n`]);
  }));

test("a node with a log function prints nothing, and one that was closed reports stopped", () =>
  withCluster("raft", async (cluster) => {
    const stderr = captureStderr();
    await cluster.create(["a"], bank);
    const first = cluster.nodes.a;
    await first.open({ id: "x" });
    await cluster.start("a");
    expect(await first.status()).toMatchObject({ role: "stopped", also: { leader: "none" } });
    await cluster.nodes.a.transfer({ to: "y" }).catch(() => {});
    await eventually(() => expect(cluster.failures).toHaveLength(1));
    cluster.failures.length = 0;
    expect(stderr).toEqual([]);
  }));

test("a node that its peers refuse raises an alarm, and they only name it", () =>
  withCluster("raft", async (cluster) => {
    for (const id of "abc") cluster.install(id, [..."abc"], keyValue);
    Object.assign(cluster.installed.c.options, { cluster: "other" });
    for (const id of "abc") await cluster.start(id);
    await sleep(3_000);
    const [a, c] = [await cluster.nodes.a.status(), await cluster.nodes.c.status()];
    expect(c.alarms).toEqual([
      expect.stringMatching(/^this node is refused by a, b: cluster "other"/),
    ]);
    expect([a.alarms, a.peers.b.refusal]).toEqual([undefined, undefined]);
    expect(a.peers.c.refusal).toMatch("does not match");
    expect(cluster.lines.filter((line) => line.includes("ALARM"))).toHaveLength(1);

    cluster.install("d", [..."ab"], keyValue);
    await cluster.start("d");
    await sleep(3_000);
    const joining = await cluster.nodes.d.status();
    expect(joining.alarms).toBeUndefined();
    expect(joining.peers.a.refusal).toMatch("not a member");
  }));

test.each(allLogs)("%s: a read that sorts the state changes no replica", (log) =>
  withCluster(log, async (cluster) => {
    await cluster.create([..."abc"], bank);
    for (const id of "xy") await cluster.nodes.a.open({ id });
    await cluster.nodes.a.transfer({ to: "y" });
    expect((await cluster.nodes.a.list()).balances).toEqual([999, 1, 0]);
    for (const id of "abc") expect(cluster.stateOf(id).machine.accounts[0]?.id ?? "x").toBe("x");
  }),
);

const restoreWith = (cluster: Cluster, id: string, file: string[], skip: number[]) => {
  cluster.install(id, [..."abc"], bank);
  return restore((logs[cluster.log] as Untyped)(bank), {
    ...cluster.installed[id].options,
    file,
    skip,
  });
};

// A node of primary-backup applies a command before it is on disk, so no log holds one that throws.
test.each(allLogs.filter((log) => log !== "primaryBackup"))(
  "%s: a restore skips the commands that throw, with all their edits, and no others",
  (log) =>
    withCluster(log, async (cluster) => {
      await cluster.create([..."abc"], bank);
      await cluster.nodes.a.open({ id: "x" });
      await Promise.allSettled([..."xyxzx"].map((to) => cluster.nodes.a.transfer({ to })));
      const named = Number(/--skip (\d+)/.exec(cluster.lines.join("\n"))?.[1]);
      await cluster.stopAll();
      await sleep(100);
      cluster.failures.length = 0;
      const files = [
        await cluster.backUp("a"),
        await cluster.backUp("b"),
        await cluster.backUp("c"),
      ];

      const { message } = await restoreWith(cluster, "a", files, []).catch((error) => error);
      expect(message).toMatch(`threw: no account y. The command is in entry ${named} `);
      const skip = (/--skip ([\d,]+)/.exec(message)?.[1] ?? "").split(",").map(Number);
      await expect(restoreWith(cluster, "a", files, [1, ...skip])).rejects.toThrow(
        "entry 1 cannot be skipped",
      );
      expect(existsSync(cluster.installed.a.options.data)).toBe(false);

      for (const id of "abc")
        expect((await restoreWith(cluster, id, files, skip)).warning).toMatch(
          /no account y.*no account z/,
        );
      for (const id of "abc") await cluster.start(id);
      expect((await cluster.nodes.b.list()).balances).toEqual([997, 3]);
    }),
);

test("primary-backup starts on a log whose obsolete first records would throw", () =>
  withCluster("primaryBackup", async (cluster) => {
    await cluster.create([..."abc"], bank);
    await cluster.nodes.a.open({ id: "x" });
    await cluster.nodes.a.transfer({ to: "x" });
    const [id] = [..."abc"].filter((id) => cluster.stateOf(id).done > 0);
    const protocol: Untyped = logs.primaryBackup(bank);
    const request = { session: "s", seq: 1 };
    const obsolete = { type: "Operation", request, command: { type: "transfer", to: "x" } };
    const records = [obsolete, ...protocol.checkpoint(cluster.stateOf(id))];
    const boot = (records: object[]) =>
      createLiveCore(protocol).boot(cluster.nodes[id].node.state.config, id, {
        lsn: 9,
        records,
      } as Untyped);
    expect((boot(records).state.state as Untyped).machine.cash).toBe(999);
    expect(() => boot([obsolete])).toThrow("no account x");
  }));
