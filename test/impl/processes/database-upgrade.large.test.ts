// Upgrades a database from the previous release, while clients of both releases run transactions.
import { expect, onTestFinished, test } from "vitest";
import * as current from "../../../impl/entries/database.ts";
import { importRelease, NODES, runUnderLoad, startMixedCluster } from "./rolling-upgrade.ts";

const CALLS_PER_STAGE = 20;
const PATIENCE_MS = 600_000;

/** A busy machine must not cause elections. */
const startWith = (release: typeof current) => (options: current.DatabaseOptions) =>
  release.startDatabase({ ...options, election: [2_000, 4_000] });

/** Lets a transaction time out on the second of its two keys, and returns its error. */
const timeOutOnLock = (database: current.Database, prefix: string): Promise<unknown> =>
  database.transaction(
    async (holder) => {
      await holder.get(`${prefix} held`);
      const writeBoth = async (waiter: current.Transaction) => {
        await waiter.put(`${prefix} free`, "");
        await waiter.put(`${prefix} held`, "");
      };
      return database.transaction(writeBoth, { patienceMs: 400 }).catch((error) => error);
    },
    { patienceMs: PATIENCE_MS },
  );

test("transactions of both releases commit once and time out cleanly during a rolling upgrade and a rollback", async () => {
  const released = await importRelease<typeof current>("database");
  const { peers, restart } = await startMixedCluster(startWith(released));
  const connect = (release: typeof current, ids: readonly string[]) => {
    const at = ids.map((id) => peers[id]);
    const database = release.connectDatabase({ at, timeoutMs: PATIENCE_MS });
    onTestFinished(() => database.close());
    return database;
  };
  const clients = [released, current].map((release) => connect(release, NODES));

  // Both keys list every transaction that has taken effect. They are in different shards.
  const keys = ["a", "z"];
  await clients[0].split("m");
  await clients[0].move("m", 1);
  const committed: number[] = [];
  let calls = 0;
  const append = async (database: current.Database) => {
    const call = calls++;
    await database.transaction(
      async (transaction) => {
        for (const key of keys)
          await transaction.put(key, `${(await transaction.get(key)) ?? ""}${call} `);
      },
      { patienceMs: PATIENCE_MS },
    );
    committed.push(call);
  };

  // A node passes on the leader's answer, so each client tries each node.
  const timeOutAtEachNode = (release: typeof current, name: string) =>
    Promise.all(NODES.map((id) => timeOutOnLock(connect(release, [id]), `${name} ${id}`)));
  const expectTimeouts = (errors: unknown[]) => {
    const text = /lock on the key "... . held", held by the transaction/;
    const timeout = { outcome: "aborted", message: expect.stringMatching(text) };
    expect(errors).toMatchObject(NODES.map(() => timeout));
  };
  const runStage = async (id: string, release: typeof current) => {
    const workers = clients.map((database) => () => append(database));
    await runUnderLoad(workers, () => restart(id, startWith(release)), CALLS_PER_STAGE);
    expectTimeouts(await timeOutAtEachNode(released, "old"));
    expectTimeouts(await timeOutAtEachNode(current, "new"));
  };

  await runStage("a", current);
  await runStage("b", current);
  await runStage("a", released);
  await runStage("c", current);
  await runStage("a", current);

  const sort = (numbers: number[]) => numbers.sort((one, other) => one - other);
  for (const database of clients) {
    const [first, second] = await database.transaction((transaction) =>
      Promise.all(keys.map((key) => transaction.get(key))),
    );
    expect(second).toBe(first);
    expect(sort(String(first).trim().split(" ").map(Number))).toEqual(sort(committed));
  }
});
