import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startCommitNode } from "../../../../impl/commit/two-phase-commit/embedded.ts";
import { keyValue, raft, start } from "../../../../impl/entries/raft.ts";
import type { CommonStartOptions } from "../../../../impl/kit/start.ts";
import { startStore } from "../../../../impl/replication/quorum-store/embedded.ts";
import { resolveBinding } from "../../../../impl/runtime/tcp/exposure.ts";
import { startDatabase } from "../../../../impl/services/database/embedded.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { createAuthority } from "./certificates.ts";
import { startEchoNode } from "./echo-nodes.ts";
import { keepOnLoopback } from "./pretend-exposed.ts";

const OPEN_PORT = /^other machines can reach .*--tls-cert.*--insecure/;

test.each([
  ["127.0.0.1", false],
  ["127.8.0.1", false],
  ["::1", false],
  ["0:0:0:0:0:0:0:1", false],
  ["::ffff:127.0.0.1", false],
  ["localhost", false],
  ["", true],
  ["0.0.0.0", true],
  ["::", true],
  ["10.0.0.1", true],
  ["::ffff:10.0.0.1", true],
])("whether other machines can reach %j is %s", async (host, isExposed) => {
  expect(await resolveBinding({ host, port: 1 })).toMatchObject({ isExposed });
});

test("a name is judged by its address, and the node listens at that address", async () => {
  const hosts = keepOnLoopback({ "127.example": "192.0.2.1", db1: "127.0.1.1" });
  const listenAt = (host: string) => startEchoNode("ann", { listen: { host, port: 0 }, peers: {} });
  await expect(listenAt("127.example")).rejects.toThrow(OPEN_PORT);
  const { events } = await listenAt("db1");
  expect(hosts).toEqual(["127.0.1.1"]);
  expect(events.map(({ kind }) => kind)).toEqual(["listening"]);
});

const STARTERS = {
  start: (options: CommonStartOptions) => start(raft(keyValue), options),
  startStore,
  startDatabase,
  startCommitNode: (options: CommonStartOptions) => {
    const peers = { a: "127.0.0.1:9", shop: "127.0.0.1:9" };
    return startCommitNode({ ...options, id: "a", coordinator: "a", peers });
  },
};

test.each(Object.entries(STARTERS))(
  "%s serves other machines only with certificates or `insecure`",
  async (_, startNode) => {
    const hosts = keepOnLoopback();
    const folder = temporaryFolder();
    const lines: string[] = [];
    const log = (line: string) => lines.push(line);
    const options = { data: join(folder, "a"), listen: "0.0.0.0:0", log };
    await expect(startNode(options)).rejects.toThrow(OPEN_PORT);
    await expect(startNode({ ...options, insecure: "false" as never })).rejects.toThrow(
      'insecure: expected true or false, but got "false"',
    );
    expect([hosts, readdirSync(folder)]).toEqual([[], []]);

    const listWarnings = () => lines.filter((line) => line.startsWith("WARNING"));
    await (await startNode({ ...options, tls: createAuthority().issue("a") })).close();
    expect(listWarnings()).toEqual([]);
    await (await startNode({ ...options, insecure: true })).close();
    expect(listWarnings()).toEqual([expect.stringContaining("anyone who can connect")]);
  },
);
