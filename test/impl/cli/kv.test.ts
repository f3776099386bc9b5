// Runs `quorate kv` against one real node. The tests share its store, whose version counts all
// writes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { run } from "../../../checker/cli/program.ts";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { type StartedNode, start } from "../../../impl/kit/start.ts";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { bytesToText } from "../../../impl/storage/key-value/binary-text.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import { builtCommand } from "../../build.setup.ts";
import { runCli } from "../../checker/cli/run-cli.ts";
import { runCliProcess } from "../../checker/cli/spawn-cli.ts";
import { HOSTILE, UNESCAPED } from "../../support/hostile-text.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const CI_VARIABLES = ["CI", "TF_BUILD", "TEAMCITY_VERSION"];

const config = { election: [5, 10] as [number, number] };
const store = raft(keyValue);
const folder = temporaryFolder("suite");
let node: StartedNode<(typeof store)["schema"], ReturnType<(typeof store)["initial"]>>;
let at: string;
beforeAll(async () => {
  node = await start(store, { data: join(folder, "raft"), config });
  // Nothing listens at the first address, so the client must try the second.
  at = `127.0.0.1:1,${formatAddress(node.node.address)}`;
});
afterAll(async () => {
  await node.close();
});

const kv = async (
  verb: string,
  ...args: string[]
): Promise<readonly [status: number, text: string]> => {
  let text = "";
  const write = (chunk: unknown) => {
    text += chunk;
    return true;
  };
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, "write").mockImplementation(write),
  );
  const status = await run(["kv", verb, "--at", at, ...args]).finally(() =>
    spies.forEach((spy) => spy.mockRestore()),
  );
  return [status, text];
};

test("kv put, get, cas, delete and list print their results and exit statuses", async () => {
  expect(await kv("put", "colour", "blue")).toEqual([0, "written, as version 1\n"]);
  expect(await kv("get", "colour")).toEqual([0, "blue\n"]);
  expect(await kv("cas", "colour", "--expected", "red", "--value", "green")).toEqual([
    1,
    'quorate: not changed: the value is "blue"\n',
  ]);
  expect(await kv("cas", "colour", "--expected", "blue", "--value", "green")).toEqual([
    0,
    "written, as version 2\n",
  ]);
  expect(await kv("cas", "shape", "--value", "round")).toEqual([0, "written, as version 3\n"]);
  expect(await kv("cas", "shape", "--value", "flat")).toEqual([
    1,
    'quorate: not changed: the value is "round"\n',
  ]);
  expect(await kv("list")).toEqual([0, "colour\nshape\n"]);
  expect(await kv("list", "x")).toEqual([0, ""]);
  expect(await kv("list", "s", "--most", "1", "--json")).toEqual([
    0,
    '{"type":"keys","keys":["shape"],"more":false}\n',
  ]);
  expect(await kv("list", "--most", "1")).toEqual([
    0,
    expect.stringMatching(/(?=.*there are more keys)(?=.*colour\n)/s),
  ]);
  expect(await kv("delete", "colour")).toEqual([0, "deleted\n"]);
  expect(await kv("get", "colour")).toEqual([1, 'quorate: there is no key "colour"\n']);
  expect(await kv("cas", "shape", "--expected", "round")).toEqual([0, "deleted\n"]);
  expect(await kv("cas", "shape", "--expected", "round")).toEqual([
    1,
    "quorate: not changed: there is no such key\n",
  ]);
});

test("kv list prints more keys than fit in one page", async () => {
  const keys = Array.from({ length: 1001 }, (_, i) => `many/${String(i).padStart(4, "0")}`);
  await node.run({ calls: [["MSET", ...keys.flatMap((key) => [key, "1"])]] });
  expect(await kv("list", "many/")).toEqual([0, `${keys.join("\n")}\n`]);
  expect(await kv("list", "many/", "--after", "many/0998")).toEqual([0, "many/0999\nmany/1000\n"]);
});

test("kv list escapes the control characters of a key", async () => {
  await node.run({ calls: [["SET", "odd/\u001b[2J\nx", "1"]] });
  expect(await kv("list", "odd/")).toEqual([0, "odd/\\u001b[2J\\nx\n"]);
});

test("in CI, kv get refuses to put control characters into a pipe, which may be the log", async () => {
  await node.run({ calls: [["SET", "odd/value", HOSTILE]] });
  expect(await runCliProcess(folder, "kv", "get", "odd/value", "--at", at)).toEqual({
    status: 2,
    stdout: "",
    stderr: expect.stringMatching(/control characters.*--json/s),
  });
});

test("in CI, kv get gives a pipe the exact lines and tabs of an ordinary value", async () => {
  const value = "a\tb\r\nŁódź\n";
  await node.run({ calls: [["SET", "odd/lines", value]] });
  const { stdout } = await runCliProcess(folder, "kv", "get", "odd/lines", "--at", at);
  expect(stdout).toBe(`${value}\n`);
});

test("in CI, kv get writes any value to a file exactly", async () => {
  await node.run({ calls: [["SET", "odd/value", HOSTILE]] });
  const file = join(folder, "value.txt");
  const descriptor = openSync(file, "w");
  const child = spawn(process.execPath, [builtCommand, "kv", "get", "odd/value", "--at", at], {
    env: { ...process.env, CI: "1" },
    stdio: ["ignore", descriptor, "inherit"],
  });
  await once(child, "close");
  closeSync(descriptor);
  expect(readFileSync(file, "utf8")).toBe(`${HOSTILE}\n`);
});

test("outside CI, kv get gives a pipe any value exactly, and escapes it for a terminal", async () => {
  await node.run({ calls: [["SET", "odd/value", HOSTILE]] });
  const { isTTY } = process.stdout;
  for (const name of CI_VARIABLES) vi.stubEnv(name, undefined);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    process.stdout.isTTY = isTTY;
  });
  process.stdout.isTTY = false;
  expect(await kv("get", "odd/value")).toEqual([0, `${HOSTILE}\n`]);
  process.stdout.isTTY = true;
  expect(await kv("get", "odd/value")).toEqual([0, expect.not.stringMatching(UNESCAPED)]);
});

test("kv get --json escapes a value so that JSON gives it back exactly", async () => {
  await node.run({ calls: [["SET", "odd/value", HOSTILE]] });
  const [, text] = await kv("get", "odd/value", "--json");
  expect(text).not.toMatch(UNESCAPED);
  expect(JSON.parse(text).value).toBe(HOSTILE);
});

test("kv get prints a binary value only with --json, as base64", async () => {
  await node.run({ calls: [["SET", "photo", bytesToText(Buffer.from([0xff, 0xd8]))]] });
  expect(await kv("get", "photo")).toEqual([
    1,
    "quorate: the value is binary; pass --json to print it as base64\n",
  ]);
  const [status, text] = await kv("get", "photo", "--json");
  expect([status, JSON.parse(text)]).toEqual([
    0,
    expect.objectContaining({ value: "/9g=", encoding: "base64" }),
  ]);
});

test("kv get --json includes the expiry time", async () => {
  expect(await kv("put", "session", "7f3a", "--ttl", "3600")).toMatchObject([
    0,
    expect.stringMatching(/^written/),
  ]);
  const [, text] = await kv("get", "session", "--json");
  const { expires } = JSON.parse(text);
  expect(Math.abs(expires - Date.now() - 3_600_000)).toBeLessThan(600_000);
});

test("kv detects the node's protocol, and fails if --protocol differs", async () => {
  const other = await start(multiPaxos(keyValue), { data: join(folder, "multi-paxos"), config });
  onTestFinished(other.close);
  const there = ["--at", formatAddress(other.node.address)];
  const refused = await kv("get", "colour", ...there, "--timeout", "5", "--protocol", "raft");
  expect(await kv("get", "colour", ...there)).toEqual([1, 'quorate: there is no key "colour"\n']);
  expect(refused).toEqual([
    3,
    expect.stringContaining(
      'protocol "raft-key-value" does not match protocol "multi-paxos-key-value"',
    ),
  ]);
});

test("watch prints the changes from a version on, one per line", async () => {
  const written = await node.put({ key: "feed/a", value: "two\nlines" });
  const from = "version" in written ? written.version : 0;
  await node.put({ key: "other", value: "" });
  await node.put({ key: "feed/b", value: bytesToText(Buffer.from([0xff])) });
  await node.delete({ key: "feed/a" });
  expect(await kv("watch", "feed/", "--from", String(from), "--most", "3")).toEqual([
    0,
    `${from} put "feed/a" "two\\nlines"\n${from + 2} put "feed/b" base64:/w==\n${from + 3} delete "feed/a"\n`,
  ]);
  const [, json] = await kv("watch", "feed/b", "--from", "1", "--most", "1", "--json");
  expect(JSON.parse(json)).toEqual({
    type: "put",
    version: from + 2,
    key: "feed/b",
    value: "/w==",
    encoding: "base64",
  });
});

test.each(["put colour blue", "ask zab get --key colour"])(
  "quorate %s at a node of Raft names the right commands",
  async (line) => {
    const address = formatAddress(node.node.address);
    const { status, stderr } = await runCli(".", ...line.split(" "), "--at", address);
    expect(status).toBe(3);
    expect(stderr).toContain("use `quorate kv` or `quorate ask raft`");
  },
);
