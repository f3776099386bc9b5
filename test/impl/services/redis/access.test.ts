// Tests access control on the Redis port: HTTP requests, passwords and certificates.
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { expect, onTestFinished, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { start } from "../../../../impl/kit/start.ts";
import { loadTlsCredentials } from "../../../../impl/runtime/tcp/tls.ts";
import { describeExposure } from "../../../../impl/services/redis/access.ts";
import { type RedisOptions, startRedis } from "../../../../impl/services/redis/start-redis.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { createAuthority } from "../../runtime/tcp/certificates.ts";
import { startTestServer } from "./test-server.ts";

const serve = async (options?: RedisOptions) => {
  const server = await startTestServer(options);
  onTestFinished(server.close);
  return server.address;
};

/** Sends the lines and QUIT, and returns the lines that come back before the connection closes. */
const exchange = (socket: Socket, ...lines: string[]): Promise<string[]> =>
  new Promise((resolve) => {
    let text = "";
    socket.on("data", (bytes) => {
      text += bytes;
    });
    socket.on("error", () => undefined).on("close", () => resolve(text.split("\r\n").slice(0, -1)));
    socket.write([...lines, "QUIT", ""].join("\r\n"));
  });

test("the body of an HTTP request is not run", async () => {
  const address = await serve();
  for (const head of [["POST / HTTP/1.1"], ["post /"], ["PUT / HTTP/1.1", "host: localhost"]])
    expect(await exchange(connect(address), ...head, "", "SET colour red")).not.toContain("+OK");
  expect(await exchange(connect(address), "GET colour", "SET POST Host:")).toEqual([
    "$-1",
    "+OK",
    "+OK",
  ]);
});

test("nothing runs before the password, or after RESET", async () => {
  const address = await serve({ password: "sésame" });
  const steps = [
    ["SET k 1", "-NOAUTH"],
    ["MULTI", "-NOAUTH"],
    ["INFO", "-NOAUTH"],
    ["HELLO 3", "-NOAUTH"],
    ["AUTH sesame", "-WRONGPASS"],
    ["AUTH other sésame", "-WRONGPASS"],
    ["HELLO 3 AUTH default wrong", "-WRONGPASS"],
    ["GET k", "-NOAUTH"],
    ["AUTH sésame", "+OK"],
    ["INCR k", ":1"],
    ["RESET", "+RESET"],
    ["INCR k", "-NOAUTH"],
    ["AUTH default sésame", "+OK"],
    ["INCR k", ":2"],
  ];
  const answers = await exchange(connect(address), ...steps.map(([line]) => line));
  expect(answers.map((line) => line.split(" ")[0])).toEqual([
    ...steps.map(([, word]) => word),
    "+OK",
  ]);
  await expect(startRedis({} as never, { password: "" })).rejects.toThrow("password: it is empty");
});

test("client libraries log in over TLS", async () => {
  const tls = loadTlsCredentials(createAuthority().issue("a"));
  const password = "secret";
  const address = await serve({ tls, clientCertificates: false, password });
  const first = new Redis({ ...address, password, tls: { ca: tls.ca } });
  const second = createClient({ RESP: 3, password, socket: { ...address, tls: true, ca: tls.ca } });
  await second.connect();
  await first.set("k", "v");
  expect(await second.get("k")).toBe("v");
  await Promise.all([first.quit(), second.close()]);
  expect(await exchange(connect(address), `AUTH ${password}`)).not.toContain("+OK");
});

test("with TLS, clients need a certificate of the authority, also when they offer a session", async () => {
  const ours = createAuthority();
  const address = await serve({ tls: ours.issue("a") });
  const me = loadTlsCredentials(ours.issue("me", { units: ["quorate-client"] }));
  const friend = loadTlsCredentials(ours.issue("friend", { by: "me" }));
  let session: Buffer | undefined;
  const first = connectTls({ ...address, ...me }).on("session", (ticket) => {
    session = ticket;
  });
  expect(await exchange(first, "INCR k")).toEqual([":1", "+OK"]);
  for (const stranger of [{ ca: me.ca }, friend])
    expect(await exchange(connectTls({ ...address, ...stranger }), "INCR k")).toEqual([
      expect.stringContaining("certificate is not trusted"),
    ]);
  expect(await exchange(connectTls({ ...address, ...me, session }), "INCR k")).toEqual([
    ":2",
    "+OK",
  ]);
});

test("an open port in front of a node with TLS gets a warning", async () => {
  const tls = createAuthority().issue("a");
  const node = await start(raft(keyValue), { data: `${temporaryFolder()}/a`, tls });
  onTestFinished(node.close);
  const collectWarnings = async (options: RedisOptions) => {
    const warnings: string[] = [];
    await (await startRedis(node, { ...options, warn: (line) => warnings.push(line) })).close();
    return warnings;
  };
  const open = [expect.stringContaining("although the cluster uses TLS")];
  expect(await collectWarnings({})).toEqual(open);
  expect(await collectWarnings({ tls, clientCertificates: false })).toEqual(open);
  expect(await collectWarnings({ tls })).toEqual([]);
  expect(await collectWarnings({ password: "secret" })).toEqual([]);
});

test("a port that other machines can reach gets a warning without a password or without TLS", () => {
  const warningFor = (host: string, isAuthenticated: boolean, isEncrypted: boolean) =>
    describeExposure(
      { host, port: 6379 },
      { isAuthenticated, isEncrypted, isClusterProtected: false },
    );
  expect(warningFor("0.0.0.0", false, true)).toContain("neither a password nor a certificate");
  expect(warningFor("0.0.0.0", true, false)).toContain("plain text");
  expect(warningFor("0.0.0.0", true, true)).toBeUndefined();
  expect(warningFor("127.0.0.1", false, false)).toBeUndefined();
});
