// A bound request may be retried only at the node that first received it. Here one client has
// requests bound to different nodes. Echo nodes have only a transport: they record what arrives,
// and echo each request unless `mute` is set.
import { expect, test } from "vitest";
import type { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import { until } from "../../../support/until.ts";
import { connectClient, type EchoNode, echoCommand, startEchoNode } from "./echo-nodes.ts";

const textsOf = ({ requests }: EchoNode) => requests.map(({ text }) => text);

/**
 * Binds request 1 to ann, which stops without replying, and request 2 to bob, which has not replied
 * yet.
 */
const bindRequestsToTwoNodes = async () => {
  const [ann, bob] = [await startEchoNode("ann"), await startEchoNode("bob")];
  const client = connectClient([ann.transport.address, bob.transport.address], {
    isBound: () => true,
  });
  [ann.mute, bob.mute] = [true, true];
  const one = client
    .request(echoCommand("one"), { timeoutMs: 200 })
    .catch(({ outcome }: RequestFailed) => outcome);
  await until("ann is asked", () => ann.requests.length === 1);
  await ann.transport.close();
  expect(await one).toBe("unknown");
  const two = client.request(echoCommand("two"));
  await until("bob is asked", () => bob.requests.length === 1);
  const answerTwo = () => bob.transport.reply(client.session, 2, { type: "Said", text: "two" });
  return { ann, bob, client, two, answerTwo };
};

test("the client reconnects to a request's node once the current node has replied", async () => {
  const { ann, bob, client, two, answerTwo } = await bindRequestsToTwoNodes();
  const restarted = await startEchoNode("ann", { listen: ann.transport.address });
  const one = client.request(echoCommand("one"), { seq: 1 });
  answerTwo();
  expect((await Promise.all([one, two])).map(({ text }) => text)).toEqual(["one", "two"]);
  expect([textsOf(restarted), textsOf(bob)]).toEqual([["one"], ["two"]]);
});

test("new requests wait for the reconnection, so they cannot starve a bound request", async () => {
  const { ann, bob, client, answerTwo } = await bindRequestsToTwoNodes();
  const restarted = await startEchoNode("ann", { listen: ann.transport.address });
  const one = client.request(echoCommand("one"), { seq: 1 });
  const three = client.request(echoCommand("three"));
  answerTwo();
  await Promise.all([one, three]);
  expect([textsOf(restarted), textsOf(bob)]).toEqual([["one", "three"], ["two"]]);
});

test("new requests go to the current node once no request is bound to another", async () => {
  const { bob, client, two, answerTwo } = await bindRequestsToTwoNodes();
  bob.mute = false;
  const one = client
    .request(echoCommand("one"), { seq: 1, timeoutMs: 100 })
    .catch(({ outcome }: RequestFailed) => outcome);
  const three = client.request(echoCommand("three"));
  expect([await one, (await three).text]).toEqual(["unknown", "three"]);
  answerTwo();
  expect((await two).text).toBe("two");
  expect(textsOf(bob)).toEqual(["two", "three"]);
});
