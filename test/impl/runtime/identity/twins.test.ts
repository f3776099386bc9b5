// Two processes call themselves bob, over real connections with TLS. Ann is connected to the first.

import { once } from "node:events";
import { connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { createIncarnation } from "../../../../impl/runtime/incarnation.ts";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { loadTlsCredentials } from "../../../../impl/runtime/tcp/tls.ts";
import { until } from "../../../support/until.ts";
import { createAuthority } from "../tcp/certificates.ts";
import { type EchoNode, loopback, startEchoNode } from "../tcp/echo-nodes.ts";

/** No timeout may close the link to the first bob. */
const limits = { beatMs: 150, helloBeats: 10_000, silentBeats: 10_000 };

/** Like a DNS name, this leads new connections to the current target, and leaves the open ones. */
const startAlias = async (getTarget: () => Address): Promise<Address> => {
  const server = createServer((near) => {
    const far = connect(getTarget());
    near.on("error", () => far.destroy());
    far.on("error", () => near.destroy());
    near.pipe(far).pipe(near);
  });
  await once(server.listen(loopback()), "listening");
  onTestFinished(() => void server.close());
  return loopback((server.address() as { port: number }).port);
};

const startTwins = async (incarnation: string) => {
  const authority = createAuthority();
  const [ofAnn, security] = ["ann", "bob"].map((name) => loadTlsCredentials(authority.issue(name)));
  const ann = await startEchoNode("ann", { limits, security: ofAnn, peers: {} });
  const startBob = (run: string, disk: string) =>
    startEchoNode("bob", {
      limits,
      security,
      incarnation: disk,
      peers: { ann: ann.transport.address },
      progress: { own: () => 0, of: () => 0, note: () => undefined, starts: [[run, 0]] },
    });
  const first = await startBob("first", "disk of bob");
  const alias = { target: first };
  ann.transport.joined("bob", await startAlias(() => alias.target.transport.address));
  await until("ann and bob are connected", () => isConnected(ann) && isConnected(first));

  const twin = await startBob("second", incarnation);
  const findRefusal = () =>
    twin.events
      .map((event) => (event.kind === "unreachable" ? event.refusal : undefined))
      .find((refusal) => refusal?.code === "self");
  await until("the twin is refused", () => findRefusal() !== undefined);
  return { first, twin, alias, refusal: findRefusal() };
};

const isConnected = ({ transport }: EchoNode): boolean => transport.connected().length > 0;

test("a copy is told to stop, and the original stays connected", async () => {
  const { first, refusal } = await startTwins("disk of bob");
  expect(refusal).toMatchObject({ forgot: true, hasAdvice: true });
  expect(first.events.filter(({ kind }) => kind === "disconnected")).toEqual([]);
});

test("a replacement waits until the address leads to it", async () => {
  const { twin, alias, refusal } = await startTwins(createIncarnation(true));
  expect(refusal).toEqual({ code: "self", why: expect.stringContaining("is running at") });
  alias.target = twin;
  await until("the replacement is accepted", () => isConnected(twin));
});
