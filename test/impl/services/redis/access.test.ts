// Tests access control on the Redis port: HTTP requests, passwords and certificates.
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { expect, onTestFinished, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { start } from "../../../../impl/kit/start.ts";
import { loadTlsCredentials } from "../../../../impl/runtime/tcp/tls.ts";
import { type RedisOptions, startRedis } from "../../../../impl/services/redis/start-redis.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { createAuthority } from "../../runtime/tcp/certificates.ts";
import { keepOnLoopback } from "../../runtime/tcp/pretend-exposed.ts";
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
  const withoutRole = loadTlsCredentials(ours.issue("printer", { units: [] }));
  let session: Buffer | undefined;
  const first = connectTls({ ...address, ...me }).on("session", (ticket) => {
    session = ticket;
  });
  expect(await exchange(first, "INCR k")).toEqual([":1", "+OK"]);
  for (const stranger of [{ ca: me.ca }, friend, withoutRole])
    expect(await exchange(connectTls({ ...address, ...stranger }), "INCR k")).toEqual([
      expect.stringContaining("certificate is not trusted"),
    ]);
  expect(await exchange(connectTls({ ...address, ...me, session }), "INCR k")).toEqual([
    ":2",
    "+OK",
  ]);
});

const REMOTE = { listen: "0.0.0.0:0" };
const PASSWORD = { password: "secret" };
const INSECURE = { insecure: true };

test.each<[cluster: string, options: object, outcome: string]>([
  ["plain", {}, "starts"],
  ["plain", REMOTE, "refuses: other machines can reach"],
  ["plain", { listen: "127.example:0" }, "refuses: other machines can reach"],
  ["plain", { ...REMOTE, password: undefined }, "refuses: other machines can reach"],
  ["plain", { ...REMOTE, tls: true, clientCertificates: false }, "refuses: other machines"],
  ["plain", { ...REMOTE, ...INSECURE }, "warns: other machines can reach"],
  ["plain", { ...REMOTE, ...PASSWORD }, "warns: the Redis port 0.0.0.0:0 sends its password"],
  ["plain", { ...REMOTE, tls: true }, "starts"],
  ["TLS", {}, "refuses: the cluster asks for certificates"],
  ["TLS", INSECURE, "refuses: the cluster asks for certificates"],
  ["TLS", { tls: true, clientCertificates: false }, "refuses: the cluster asks for certificates"],
  ["TLS", PASSWORD, "starts"],
  ["TLS", { tls: true }, "starts"],
  ["TLS", { ...REMOTE, ...PASSWORD }, "refuses: the cluster uses TLS"],
  ["TLS", { ...REMOTE, ...PASSWORD, ...INSECURE }, "warns: the Redis port"],
  ["TLS", { ...REMOTE, ...PASSWORD, tls: true, clientCertificates: false }, "starts"],
])("before a %s cluster, a port with %j %s", async (cluster, options, expected) => {
  const hosts = keepOnLoopback({ "127.example": "192.0.2.1" });
  const tls = createAuthority().issue("a");
  const data = temporaryFolder();
  const node = await start(raft(keyValue), { data, ...(cluster === "TLS" && { tls }) });
  onTestFinished(node.close);
  let outcome = "starts";
  const warn = (warning: string) => (outcome = `warns: ${warning}`);
  await startRedis(node, { ...options, ...("tls" in options && { tls }), warn }).then(
    (server) => server.close(),
    (error) => (outcome = `refuses: ${error.message}`),
  );
  expect(outcome.slice(0, expected.length)).toBe(expected);
  expect(hosts).toHaveLength(expected.startsWith("refuses") ? 1 : 2);
});

test.each(["SELECT 1", "SELECT x", "SELECT 0 1", "MULTI, SELECT 1, FLUSHDB, EXEC"])(
  "after a refused %s, a client cannot touch database 0 until it selects that",
  async (commands) => {
    const lines = commands.split(", ");
    const address = await serve();
    const attempts = ["FLUSHDB", "GET k", "WATCH k", "MULTI", "DEL k", "EXEC", "PING"];
    const all = ["SET k kept", ...lines, ...attempts, "SELECT 0", "STRLEN k"];
    const answers = await exchange(connect(address), ...all);
    expect(answers.slice(1 + lines.length).map((line) => line.split(" ")[0])).toEqual(
      "-ERR -ERR -ERR +OK -ERR -EXECABORT +PONG +OK :4 +OK".split(" "),
    );
  },
);

test("a SELECT that is refused for lack of the password counts too", async () => {
  const address = await serve(PASSWORD);
  const answers = await exchange(connect(address), "SELECT 1", "AUTH secret", "FLUSHDB");
  expect(answers[2]).toContain("there is only database 0");
});
