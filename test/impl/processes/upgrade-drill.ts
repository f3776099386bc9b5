// Restarts three processes one at a time, stage by stage, while clients write: `upgrade-drill.ts DRILL`.
// It is a program of its own, so that it can run in a network namespace. It fails if a write is lost.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { Redis } from "ioredis";
import type { TlsOptions } from "../../../impl/runtime/tcp/tls.ts";
import { until } from "../../support/until.ts";
import { type Process, spawnProcess } from "./processes.ts";

export interface Stage {
  /** The folder that holds the compiled `checker` and `impl` of a release. */
  readonly build: string;
  /** The flags of each node. */
  readonly flags: Readonly<Record<string, readonly string[]>>;
}

export interface Drill {
  readonly service: "raft" | "multi-paxos" | "quorum-store";
  readonly folder: string;
  readonly addresses: Readonly<Record<string, string>>;
  readonly stages: readonly Stage[];
  /** The certificate of the clients. */
  readonly tls?: TlsOptions;
  /** The Redis port of node a, and its password. */
  readonly redis?: { readonly host: string; readonly port: number; readonly password: string };
}

const WRITES_PER_RESTART = 20;
const PATIENCE_MS = 120_000;

const { service, folder, addresses, stages, tls, redis }: Drill = JSON.parse(process.argv[2]);
const ids = Object.keys(addresses);
const at = Object.values(addresses).join();
const peers = ids.map((id) => `${id}=${addresses[id]}`).join();
const commandOf = ({ build }: Stage): string => join(build, "checker/cli/main.js");

const tlsFlags = Object.entries(tls ?? {}).map(([part, file]) =>
  part === "requireRoles" ? "--no-tls-require-roles" : `--tls-${part}=${file}`,
);

const nodes: Record<string, Process> = {};
process.on("disconnect", () => process.exit(1));
process.on("exit", () => {
  for (const { child } of Object.values(nodes)) child.kill("SIGKILL");
});

const spawnNode = (id: string, stage: Stage, ...firstFlags: string[]): Process => {
  const placement = ["--id", id, "--peers", peers, "--data", join(folder, id)];
  const args = ["run", service, ...placement, ...stage.flags[id], ...firstFlags];
  nodes[id] = spawnProcess(process.execPath, [commandOf(stage), ...args]);
  return nodes[id];
};
const start = (id: string, stage: Stage, ...firstFlags: string[]) =>
  spawnNode(id, stage, ...firstFlags).waitFor(({ stdout }) => /is ready/.exec(stdout) ?? undefined);

const connectClient = async ({ build }: Stage, address: string) => {
  const entry = await import(pathToFileURL(join(build, `impl/entries/${service}.js`)).href);
  const options = { at: address, tls, timeoutMs: PATIENCE_MS };
  return service === "quorum-store"
    ? entry.connectStore(options)
    : entry.connect((entry.raft ?? entry.multiPaxos)(entry.keyValue), options);
};

const acknowledged: string[] = [];
let isWriting = true;
/** A write that meets a restart may have no answer. */
const keepWriting = async (prefix: string, write: (key: string) => Promise<boolean>) => {
  for (let count = 0; isWriting; count++) {
    const key = `${prefix}${count}`;
    if (await write(key).catch(() => false)) acknowledged.push(key);
    await sleep(10);
  }
};

let [current] = stages;
await Promise.all(ids.map((id) => start(id, current, "--initialise")));
// Clients are upgraded last, so these are of the first stage's release.
const client = await connectClient(current, at);
const redisClient =
  redis && new Redis({ ...redis, username: "default" }).on("error", () => undefined);
const writers = {
  own: async (key: string) =>
    ["value", "written"].includes((await client.put({ key, value: key })).type),
  ...(redisClient && { redis: async (key: string) => (await redisClient.set(key, key)) === "OK" }),
};
const loops = Object.entries(writers).map(([prefix, write]) => keepWriting(prefix, write));

const restart = async (id: string, stage: Stage): Promise<void> => {
  nodes[id].child.kill("SIGKILL");
  await nodes[id].ended;
  await start(id, stage);
  for (const prefix of Object.keys(writers)) {
    const count = () => acknowledged.filter((key) => key.startsWith(prefix)).length;
    const goal = count() + WRITES_PER_RESTART;
    await until(`the ${prefix} client writes`, () => count() >= goal, PATIENCE_MS);
  }
  const reader = await connectClient(stages[0], addresses[id]);
  const key = acknowledged.at(-1);
  await until(`${id} has caught up`, async () => (await reader.get({ key })).value === key);
  await reader.close();
};

for (const stage of stages.slice(1)) {
  for (const id of ids) await restart(id, stage);
  current = stage;
  const status = spawnSync(process.execPath, [commandOf(stage), "status", "--at", at, ...tlsFlags]);
  assert.equal(status.status, 0, String(status.stderr));
  assert.doesNotMatch(String(status.stdout), /alarm/i);
}

isWriting = false;
await Promise.all(loops);
const reader = await connectClient(current, at);
const expectKept = async (key: string) => assert.equal((await reader.get({ key })).value, key);
for (let from = 0; from < acknowledged.length; from += 50)
  await Promise.all(acknowledged.slice(from, from + 50).map(expectKept));
console.log(`kept ${acknowledged.length} writes`);
process.exit(0);
