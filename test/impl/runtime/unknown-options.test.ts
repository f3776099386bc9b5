// Everything that starts, opens, connects to or calls a service rejects an option that it would ignore.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { connectDatabase, restoreDatabase, startDatabase } from "../../../impl/entries/database.ts";
import { connectRouter } from "../../../impl/entries/hash-partitioning.ts";
import { connectStore, quorumStore, startStore } from "../../../impl/entries/quorum-store.ts";
import { backup, connect, keyValue, raft, restore, start } from "../../../impl/entries/raft.ts";
import { startRedis } from "../../../impl/entries/redis.ts";
import { openLog, openTransport } from "../../../impl/entries/runtime.ts";
import {
  createCellStore,
  createRaid,
  openCellStore,
  openRaid,
} from "../../../impl/entries/storage.ts";
import { connectCommit, startCommitNode } from "../../../impl/entries/two-phase-commit.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { closedAddress } from "./tcp/echo-nodes.ts";

const store = raft(keyValue);
const at = [closedAddress];
const SHOP = { id: "till", coordinator: "till", peers: { till: "0", shop: closedAddress } };

const FUNCTIONS = {
  start: (extra, data) => start(store, { data, ...extra }),
  "start of a quorum store": (extra, data) => start(quorumStore, { data, ...extra }),
  startStore: (extra, data) => startStore({ data, ...extra }),
  startDatabase: (extra, data) => startDatabase({ data, ...extra }),
  startCommitNode: (extra, data) => startCommitNode({ data, ...SHOP, ...extra }),
  startRedis: (extra) => startRedis({} as never, extra),
  connect: (extra) => connect(store, { at, ...extra }),
  connectStore: (extra) => connectStore({ at, ...extra }),
  connectDatabase: (extra) => connectDatabase({ at, ...extra }),
  connectCommit: (extra) => connectCommit({ at, ...extra }),
  connectRouter: (extra) => connectRouter({ at, ...extra }),
  backup: (extra, file) => backup(store, { file, at, ...extra }),
  restore: (extra, data) => restore(store, { file: data, data, ...extra }),
  restoreDatabase: (extra, data) => restoreDatabase({ file: data, data, ...extra }),
  openLog: (extra, data) => openLog(data, extra),
  openTransport: (extra) => openTransport(extra),
  createCellStore: (extra, data) => createCellStore(data, { cells: 1, ...extra }),
  openCellStore: (extra, data) => openCellStore(data, extra),
  createRaid: (extra) => createRaid(extra),
  openRaid: (extra) => openRaid(extra),
} satisfies Record<string, (extra: Untyped, path: string) => unknown>;
type Name = keyof typeof FUNCTIONS;

const expectRejected = async (name: Name, extra: object, message: string): Promise<void> => {
  const folder = temporaryFolder();
  const call = async () => FUNCTIONS[name](extra, join(folder, "data"));
  await expect(call()).rejects.toThrow(message);
  expect(readdirSync(folder)).toEqual([]);
};

test.each(Object.keys(FUNCTIONS) as Name[])("%s rejects `ssl`, and creates no file", (name) =>
  expectRejected(name, { ssl: true }, "ssl: there is no such option. Use one of: "),
);

test.each<[Name, object, string]>([
  ["start", { initialize: false }, "initialize: there is no such option. Did you mean initialise?"],
  ["start", { tls: { requireRole: false } }, "Did you mean tls.requireRoles?"],
  ["start", { tls: true }, "tls: expected { cert, key, ca }"],
  ["start", { config: { elections: [1, 2] } }, "elections"],
  ["start of a quorum store", { config: { w: 1 } }, "Did you mean config.write?"],
  ["startStore", { write: 1 }, "Did you mean config.write?"],
  ["startStore", { config: { retry: { time: 1 } } }, 'retry: Unrecognized key: "time"'],
  ["startDatabase", { config: {} }, "config: there is no such option"],
  ["startCommitNode", { config: { presume: "commit" } }, "Did you mean config.presumed?"],
  ["startCommitNode", { config: { milliseconds: { vote: [1, 2] } } }, 'Unrecognized key: "vote"'],
  ["startRedis", { pass: "secret" }, "Did you mean password?"],
  ["startRedis", { limits: { client: 1 } }, "Did you mean limits.clients?"],
  ["connectDatabase", { isolated: "serializable" }, "Did you mean isolation?"],
])("%s with %j says %s", expectRejected);

test("a call with an unknown option has no effect", async () => {
  const options = { data: temporaryFolder(), unset: undefined };
  const node: Untyped = await start(store, options);
  onTestFinished(node.close);
  await expect(node.put({ key: "k", value: "v" }, { idempotency_key: "1" })).rejects.toThrow(
    "idempotency_key: there is no such option. Did you mean idempotencyKey?",
  );
  expect(() => node.watch({ prefixes: ["k"] })).toThrow("Did you mean prefix?");
  expect(await node.get({ key: "k" })).toMatchObject({ value: null });
});

test("clients whose calls take only fields reject options, and misspelt fields", async () => {
  const clients: Untyped[] = [connectStore({ at }), connectCommit({ at }), connectRouter({ at })];
  onTestFinished(async () => void (await Promise.all(clients.map((client) => client.close()))));
  const [quorum, commit, router] = clients;
  const row = { key: "k", value: "v" };
  for (const client of [quorum, router])
    await expect(client.put(row, { timeoutMs: 1 })).rejects.toThrow("This call takes none.");
  await expect(quorum.put({ ...row, W: 3 })).rejects.toThrow("Did you mean w?");
  await expect(commit.balance({ accounts: "x" })).rejects.toThrow("Did you mean account?");
});

test("the calls of a database reject unknown options", async () => {
  const database: Untyped = await startDatabase({ data: temporaryFolder(), isolation: "snapshot" });
  onTestFinished(database.close);
  const calls = {
    patienceMs: () => database.transaction(async () => {}, { patience: 1 }),
    forUpdate: () => database.transaction((tx: Untyped) => tx.get("k", { for_update: true })),
    prefix: () => database.transaction((tx: Untyped) => tx.list({ prefixes: ["k"] })),
    force: () => database.removeMember("b", { forced: true }),
  };
  for (const [meant, call] of Object.entries(calls))
    await expect(call()).rejects.toThrow(`Did you mean ${meant}?`);
});
