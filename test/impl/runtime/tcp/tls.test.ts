import { connect as connectTls } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { findFreeAddress } from "../../../../checker/testing/protocol/free-address.ts";
import { casPaxos } from "../../../../impl/consensus/cas-paxos.ts";
import { connect } from "../../../../impl/kit/client.ts";
import { start } from "../../../../impl/kit/start.ts";
import { formatNodeEvent } from "../../../../impl/runtime/server/node-event.ts";
import { requestStatus } from "../../../../impl/runtime/tcp/request-status.ts";
import {
  isLoopback,
  loadTlsCredentials,
  type TlsOptions,
} from "../../../../impl/runtime/tcp/tls.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { authority } from "./certificates.ts";

test("peers, clients and operators prove who they are, and others get nothing", {
  timeout: 60_000,
}, async () => {
  const ours = authority();
  const home = temporaryFolder();
  const peers = {
    a: await findFreeAddress(),
    b: await findFreeAddress(),
    c: await findFreeAddress(),
  };
  const lines: string[] = [];
  const log = (line: string) => void lines.push(line);
  const starting = (id: "a" | "b" | "c", tls?: TlsOptions) =>
    start(casPaxos, {
      config: { retry: [20_000, 25_000] },
      id,
      peers,
      data: `${home}/${id}`,
      log,
      timeoutMs: 30_000,
      ...(tls && { tls }),
    });
  // Node c has no certificate, so that the other two are the majority.
  const nodes = await Promise.all([
    starting("a", ours.issue("a")),
    starting("b", ours.issue("b")),
    starting("c"),
  ]);
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.close()))));
  const tls = ours.issue("client");
  const client = connect(casPaxos, { at: [peers.b], tls, timeoutMs: 30_000 });
  expect(await client.put({ key: "colour", value: "blue" })).toEqual({
    type: "value",
    value: "blue",
  });
  await client.close();
  const { peers: seen } = await requestStatus(peers.a, 10_000, loadTlsCredentials(tls));
  expect([seen.b.connected, seen.c.connected]).toEqual([true, false]);

  const of = async (stranger?: TlsOptions): Promise<string> => {
    const asking = connect(casPaxos, {
      at: [peers.a],
      timeoutMs: 1_000,
      ...(stranger && { tls: stranger }),
    });
    const failure = await asking
      .get({ key: "colour" })
      .then(JSON.stringify, (error: Error) => error.message);
    await asking.close();
    return failure;
  };
  const another = authority().issue("stranger");
  expect(await of()).toMatch(/no answer within 1000 ms.*was not sent/);
  expect(await of(another)).toContain("self-signed certificate in certificate chain");
  expect(await of({ ...another, ca: tls.ca })).toContain(
    "the client's certificate is not trusted: ",
  );
  expect(lines.some((line) => line.includes("the other side does not use TLS"))).toBe(true);
});

test("whoever has no certificate gets none by taking up a session again", async () => {
  const ours = authority();
  const node = await start(casPaxos, { data: `${temporaryFolder()}/a`, tls: ours.issue("a") });
  onTestFinished(node.close);
  const { ca } = loadTlsCredentials(ours.issue("client"));
  const said = (
    session?: Buffer,
  ): Promise<{ readonly text: string; readonly ticket: Buffer | undefined }> =>
    new Promise((resolve, reject) => {
      let [text, ticket] = ["", undefined as Buffer | undefined];
      const socket = connectTls({ ...node.node.address, ca, ...(session && { session }) });
      socket.on("data", (bytes) => {
        text += bytes.toString();
      });
      socket.on("session", (given) => {
        ticket = given;
      });
      socket.on("error", reject);
      socket.on("close", () => resolve({ text, ticket }));
    });
  const { text, ticket } = await said();
  expect(text).toContain("not trusted: it has none");
  expect(ticket).toBeDefined();
  expect((await said(ticket)).text).toMatch(/not trusted|cannot be resumed/);
});

test("a node that others can reach says that it uses no TLS", () => {
  expect(formatNodeEvent({ kind: "unprotected", address: "0.0.0.0:7001" })).toBe(
    "WARNING: 0.0.0.0:7001 can be reached from other machines and does not use TLS, so anyone who can connect can read and change all data",
  );
});

test("files that cannot be used are named", () => {
  const ours = authority();
  const [one, other] = [ours.issue("one"), ours.issue("other")];
  expect(() => loadTlsCredentials({ ...one, cert: "/nowhere.pem" })).toThrow(
    "tls.cert: cannot read /nowhere.pem: ENOENT",
  );
  expect(() => loadTlsCredentials({ ...one, key: other.key })).toThrow(
    `tls.key: ${other.key} is not the key of the certificate ${one.cert}`,
  );
  expect(() => loadTlsCredentials({ ...one, ca: __filename })).toThrow(
    "contains no PEM certificate",
  );
});

test.each([
  ["127.0.0.1", true],
  ["127.8.0.1", true],
  ["::1", true],
  ["localhost", true],
  ["0.0.0.0", false],
  ["::", false],
  ["10.0.0.1", false],
  ["localhost.example", false],
])("%s is this machine alone: %s", (host, is) => expect(isLoopback(host)).toBe(is));
