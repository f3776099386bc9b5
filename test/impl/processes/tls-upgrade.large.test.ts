// Upgrades processes that use TLS from the previous release, and rolls them back, while clients write.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { multiPaxos } from "../../../impl/entries/multi-paxos.ts";
import { connectStore } from "../../../impl/entries/quorum-store.ts";
import { connect, keyValue, raft } from "../../../impl/entries/raft.ts";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import type { TlsOptions } from "../../../impl/runtime/tcp/tls.ts";
import { builtCommand } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { createAuthority } from "../runtime/tcp/certificates.ts";
import { buildRelease } from "./build-release.ts";
import { kill, type Process, spawnProcess } from "./processes.ts";
import { runCommand, waitUntilReady } from "./quorate-run.ts";
import { NODES, runUnderLoad } from "./rolling-upgrade.ts";

type Connect = (options: { at: string; tls: TlsOptions; timeoutMs: number }) => Untyped;

/** A busy machine must not cause elections. */
const SLOW = ["--election", "[2000,4000]"];
const WRITES_PER_STAGE = 20;

test.each<[service: string, flags: string[], connect: Connect]>([
  ["raft", SLOW, (options) => connect(raft(keyValue), options)],
  ["multi-paxos", SLOW, (options) => connect(multiPaxos(keyValue), options)],
  ["quorum-store", [], connectStore],
])(
  "%s with TLS keeps every write during an upgrade and a rollback",
  async (service, flags, connectTo) => {
    const releasedCommand = join(buildRelease(), "dist/checker/cli/main.js");
    const tls = createAuthority().issue("node");
    const tlsFlags = [`--tls-cert=${tls.cert}`, `--tls-key=${tls.key}`, `--tls-ca=${tls.ca}`];
    const folder = temporaryFolder();
    const addresses: Record<string, string> = {};
    for (const id of NODES) addresses[id] = formatAddress(await findFreeAddress());
    const peers = NODES.map((id) => `${id}=${addresses[id]}`).join();
    const at = Object.values(addresses).join();

    const nodes: Record<string, Process> = {};
    const start = async (id: string, command: string, ...firstFlags: string[]) => {
      const placement = ["--id", id, "--peers", peers, "--data", join(folder, id)];
      const node = spawnProcess(process.execPath, [
        command,
        "run",
        service,
        ...placement,
        ...tlsFlags,
        ...flags,
        ...firstFlags,
      ]);
      onTestFinished(async () => void (await kill(node)));
      nodes[id] = node;
      await waitUntilReady(node);
    };
    const openClient = (address: string) => {
      const client = connectTo({ at: address, tls, timeoutMs: 60_000 });
      onTestFinished(() => client.close());
      return client;
    };
    await Promise.all(NODES.map((id) => start(id, releasedCommand, "--initialise")));

    const writer = openClient(at);
    const acknowledged: string[] = [];
    let count = 0;
    const write = async () => {
      const key = `k${count++}`;
      // A write that a killed node was coordinating may have no answer.
      const result = await writer.put({ key, value: key }).catch(() => undefined);
      if (["value", "written"].includes(result?.type)) acknowledged.push(key);
    };
    const expectKeys = async (id: string, keys: readonly string[]) => {
      const reader = openClient(addresses[id]);
      for (const key of keys) expect(await reader.get({ key })).toMatchObject({ value: key });
      await reader.close();
    };

    for (const command of [builtCommand, releasedCommand])
      for (const id of NODES) {
        const before = acknowledged.length;
        const restart = async () => {
          await kill(nodes[id]);
          await start(id, command);
        };
        await runUnderLoad([write], restart, WRITES_PER_STAGE);
        expect(acknowledged.length).toBeGreaterThan(before);
        await expectKeys(id, acknowledged.slice(-1));
        expect(await runCommand("status", "--at", at, ...tlsFlags)).toEqual([
          0,
          expect.not.stringMatching(/alarm/i),
        ]);
      }
    await expectKeys("a", acknowledged);
  },
);
