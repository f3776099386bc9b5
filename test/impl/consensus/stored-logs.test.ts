// The folders in `stored/` were written by the first version of each protocol, and hold checkpoints
// as well as later records. Today's code must read from them the values that were stored then.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { paxosCommit } from "../../../impl/commit/paxos-commit/paxos-commit.ts";
import { casPaxos } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { start } from "../../../impl/kit/start.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import { lockService } from "../../../impl/transactions/lock-service/lock-service.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

type NodeClient = Readonly<Record<string, (command?: object) => Promise<unknown>>>;

/** Starts a node twice on a copy of the folder, so the second start reads what the first wrote. */
const withStoredLog = async (
  name: string,
  protocol: unknown,
  verify: (node: NodeClient) => Promise<void>,
): Promise<void> => {
  const data = temporaryFolder();
  cpSync(join(import.meta.dirname, "stored", name), data, { recursive: true });
  for (const _ of ["first", "second"]) {
    const node = await start(protocol as Protocol<Schema, unknown>, { data });
    await verify(node as unknown as NodeClient).finally(node.close);
  }
};

test.each([
  ["raft", raft(keyValue)],
  ["multi-paxos", multiPaxos(keyValue)],
])("%s opens the log of a key-value store that its first version wrote", (name, protocol) =>
  withStoredLog(name, protocol, async ({ get, put, list }) => {
    expect(await get({ key: "key 9" })).toEqual({
      type: "value",
      value: "value 99 é😀",
      version: 100,
    });
    expect(await get({ key: "constructor" })).toMatchObject({ value: "value 97 é😀" });
    expect(await list()).toMatchObject({ keys: expect.objectContaining({ length: 10 }) });
    expect(await put({ key: "key 0", value: "new" })).toMatchObject({ value: "new" });
  }),
);

test("the lock service restores a held lock from a stored log", () =>
  withStoredLog("lock-service", raft(lockService), async ({ holder, acquire }) => {
    expect(await holder({ name: "disk" })).toMatchObject({ type: "held", lease: 40 });
    expect(await acquire({ name: "disk" })).toMatchObject({ type: "held", lease: 40 });
  }));

test("CASPaxos restores a register from a stored log", () =>
  withStoredLog("cas-paxos", casPaxos, async ({ get, cas }) => {
    expect(await get({ key: "k" })).toEqual({ type: "value", value: "v69" });
    expect(await cas({ key: "k", expected: "v69", value: "v69" })).toMatchObject({ type: "value" });
  }));

test("Paxos Commit restores its decisions from a stored log", () =>
  withStoredLog("paxos-commit", paxosCommit, async ({ prepare, abort }) => {
    expect(await abort({ transaction: "t1" })).toEqual({ type: "committed" });
    expect(await prepare({ transaction: "t3" })).toEqual({ type: "aborted" });
  }));
