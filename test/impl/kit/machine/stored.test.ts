// The folders in `stored/` were written by the first release with these formats. Their files are
// compressed. Today's code must read all their data. Each test first checks that its sample really
// contains the kinds of record in question.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { start } from "../../../../impl/kit/start.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { v2 } from "./bank.ts";

const unpack = (name: string) => {
  const [source, data] = [join(import.meta.dirname, "stored", name), temporaryFolder()];
  const files = readdirSync(source).map((file) => {
    const bytes = gunzipSync(readFileSync(join(source, file)));
    writeFileSync(join(data, file.replace(/\.gz$/, "")), bytes);
    return bytes;
  });
  return { data, holds: (text: string) => files.some((bytes) => bytes.includes(text)) };
};

test("the key-value store restores all keys from a checkpoint that was written in parts", async () => {
  const { data, holds } = unpack("streamed");
  expect(["$checkpoint", "SnapshotPart", "rewind"].filter(holds)).toHaveLength(3);
  const node = await start(raft(keyValue), { data });
  onTestFinished(node.close);
  expect(await node.list()).toEqual({
    type: "keys",
    keys: ["ahead", "k0", "k1", "k2", "k3", "k4", "last", "é😀"],
  });
  expect(await node.get({ key: "last" })).toEqual({ type: "value", value: "2", version: 41 });
  const calls = [
    ["WATCH", "w"],
    ["STRLEN", "k1"],
    ["GETRANGE", "k1", "0", "2"],
    ["GET", "é😀"],
  ];
  expect(await node.read({ calls })).toMatchObject({ replies: [[3], 500_000, "31x", "kept"] });
});

test("a bank restores its balance and fees from a log that spans an upgrade to version 2", async () => {
  const { data, holds } = unpack("upgraded");
  expect(["$upgrade", "$versioned"].filter(holds)).toHaveLength(2);
  const node = await start(raft(v2), { data });
  onTestFinished(node.close);
  expect([await node.read(), await node.fees()]).toMatchObject([{ total: 199 }, { total: 1 }]);
});
