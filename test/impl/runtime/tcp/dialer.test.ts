import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { loadTlsCredentials } from "../../../../impl/runtime/tcp/tls.ts";
import { until } from "../../../support/until.ts";
import { createAuthority } from "./certificates.ts";
import { connectClient, echoCommand, loopback, startEchoNode } from "./echo-nodes.ts";

test("only 64 TLS clients of a process call a frozen node, and the others move on", async () => {
  const security = loadTlsCredentials(createAuthority().issue("ann"));
  const options = { security, limits: { helloBeats: 10_000, silentBeats: 10_000 } };
  const sockets: Socket[] = [];
  const frozen = createServer((socket) => sockets.push(socket)).listen(loopback());
  onTestFinished(() => void frozen.close());
  await once(frozen, "listening");
  const { transport, requests } = await startEchoNode("ann", options);
  const addresses = [loopback((frozen.address() as AddressInfo).port), transport.address];
  const replies = Array.from({ length: 70 }, () =>
    connectClient(addresses, options).request(echoCommand("hello")),
  );

  await until("all have called", () => sockets.length + requests.length === 70, 60_000);
  expect(sockets).toHaveLength(64);
  for (const socket of sockets) socket.destroy();
  await Promise.all(replies);
});
