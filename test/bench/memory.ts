// CPU time of a put through Raft over all three nodes, without disks and sockets: `node --import tsx test/bench/memory.ts`, after a build.
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Protocol } from "../../impl/runtime/core.ts";
import type { Engine } from "../../impl/runtime/server/engine.ts";

const built = <Module>(path: string): Promise<Module> =>
  import(pathToFileURL(join(resolve(import.meta.dirname, "../../dist/impl"), path)).href);

const { startEngine } = await built<typeof import("../../impl/runtime/server/engine.ts")>(
  "runtime/server/engine.js",
);
const { createLiveCore } =
  await built<typeof import("../../impl/kit/create-core.ts")>("kit/create-core.js");
const { resolveConfig } = await built<typeof import("../../impl/kit/config.ts")>("kit/config.js");
const { raft } =
  await built<typeof import("../../impl/consensus/raft/raft.ts")>("consensus/raft/raft.js");
const { keyValue } = await built<typeof import("../../impl/storage/key-value/key-value.ts")>(
  "storage/key-value/key-value.js",
);

const PUTS = Number(process.env.PUTS ?? 50_000);
const nodes = ["a", "b", "c"];
const value = "v".repeat(100);

const startCluster = () => {
  const engines: Record<string, Engine<Protocol>> = {};
  const replyHandlers = new Map<number, () => void>();
  const protocol = raft(keyValue);
  const core = createLiveCore(protocol) as never as Parameters<typeof startEngine>[0];
  const config = resolveConfig(protocol, { nodes, election: [50, 100] });
  for (const self of nodes) {
    let lsn = 0;
    const driver = {
      name: core.name,
      nodes,
      boot: (node: string, disk: never) =>
        (core as never as { boot(...args: unknown[]): never }).boot(config, node, disk),
      step: (_: string, state: never, input: never) =>
        (core as never as { step(...args: unknown[]): never }).step(state, input),
    };
    engines[self] = startEngine<Protocol>(
      driver as never,
      self,
      { lsn: 0, records: [] },
      {
        log: {
          append: (records: readonly unknown[]) => (lsn += records.length),
          // Like a disk, one sync covers everything that was appended in the meantime.
          sync: () => new Promise<number>((resolve) => setImmediate(() => resolve(lsn))),
          discard: () => Promise.resolve(),
        } as never,
        send: (to, message) =>
          void setImmediate(() => engines[to].take({ kind: "message", from: self, message })),
        reply: (_, seq) => replyHandlers.get(seq)?.(),
        rejected: () => undefined,
        failed: (error) => {
          throw error;
        },
      },
    );
  }
  return { engines, answered: replyHandlers };
};

const { engines, answered: replyHandlers } = startCluster();
const findLeader = (): string | undefined =>
  nodes.find(
    (node) => (engines[node].state as { state: { role: string } }).state.role === "leader",
  );
while (findLeader() === undefined) await new Promise((resolve) => setTimeout(resolve, 10));

let seq = 0;
const measure = async (inFlight: number, puts: number): Promise<number> => {
  const leaderEngine = engines[findLeader() as string];
  const lastSeq = seq + puts;
  const worker = async () => {
    while (seq < lastSeq) {
      const number = ++seq;
      const done = new Promise<void>((resolve) => replyHandlers.set(number, resolve));
      leaderEngine.take({
        kind: "request",
        session: "s",
        seq: number,
        command: { type: "put", key: `k${number % 10_000}`, value } as never,
      });
      await done;
      replyHandlers.delete(number);
    }
  };
  const before = process.cpuUsage();
  await Promise.all(Array.from({ length: inFlight }, worker));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / puts;
};
await measure(64, 10_000);
for (const inFlight of [64, 512])
  console.log(
    `${inFlight} in flight: ${(await measure(inFlight, PUTS)).toFixed(1)} µs of CPU a put`,
  );
for (const one of Object.values(engines)) one.halt();
