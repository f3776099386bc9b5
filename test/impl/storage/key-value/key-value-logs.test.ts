// Logs that nodes wrote at commit 5fdc591, before keys could expire: `key-value-logs/`.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { start } from "../../../../impl/kit/start.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const protocols = { raft: raft(keyValue), "multi-paxos": multiPaxos(keyValue) } as const;

test.for(["raft", "multi-paxos"] as const)(
  "a %s log from before key expiry existed opens and accepts writes",
  async (name) => {
    const data = temporaryFolder();
    cpSync(join(import.meta.dirname, "key-value-logs", name), data, { recursive: true });
    const node = await start(protocols[name] as typeof protocols.raft, {
      data,
      config: { election: [5, 10] },
    });
    onTestFinished(node.close);
    const keys = ["constructor", "k1", "k10", "k2", "k4", "k5", "k7", "k8", "k9"];
    expect(await node.list()).toEqual({ type: "keys", keys });
    expect(await node.get({ key: "k4" })).toEqual({ type: "value", value: "changed", version: 13 });
    expect(await node.get({ key: "constructor" })).toEqual({
      type: "value",
      value: "é",
      version: 11,
    });
    expect(await node.put({ key: "k4", value: "now", ttl: 60_000 })).toMatchObject({
      version: 15,
      expires: expect.any(Number),
    });
    expect(await node.list({ prefix: "k1" })).toEqual({ type: "keys", keys: ["k1", "k10"] });
  },
);
