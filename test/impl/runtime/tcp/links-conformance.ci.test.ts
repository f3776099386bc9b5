// Records sends and deliveries over connections that get cut, and compares them with
// specs/dissemination/links.ts. A fair-loss link may lose a message, a stubborn link resends it and
// may deliver it twice, and a perfect link delivers it exactly once.
import { expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { protocol } from "../../../../impl/kit/protocol.ts";
import { schema } from "../../../../impl/kit/schema.ts";
import { start } from "../../../../impl/kit/start.ts";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { type Links, links } from "../../../../specs/dissemination/links.ts";
import { instance, unobserved } from "../../../../specs/language/index.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { createSpecObserver } from "../../storage/spec-observer.ts";
import {
  connectClient,
  echoCommand,
  echoIdentity,
  startEchoNode,
  textMessage,
} from "./echo-nodes.ts";
import { startProxy } from "./faulty-proxy.ts";

/** The text of a message is its number. */
type Run = (readonly [action: "send" | "deliver", text: string])[];

const expectConforms = (link: Links["link"], run: Run): void => {
  const target = instance(links, { link, messages: 3 });
  const ids = target.spec.state.history.fields.deliveries.keys.values;
  // TCP does not duplicate, so only a link that sends again can deliver twice.
  const hidden = link === "fair-loss" ? (["lose"] as const) : (["lose", "sendAgain"] as const);
  createSpecObserver(target, { hidden }).follow(
    run.map(([action, text]) => {
      const message = ids[Number(text)];
      const m = { type: "Data", from: unobserved, to: unobserved, message } as const;
      return [
        action,
        { does: action === "send" ? { action, args: { message } } : { action, args: { m } } },
      ];
    }),
  );
};

const waitForDelivery = (run: Run, text: string) =>
  until(`message ${text} is delivered`, () =>
    run.some((step) => step[0] === "deliver" && step[1] === text),
  );

/** Three requests that are not answered. The connection is cut after the first has arrived, and before the second can. */
const sendRequests = async (run: Run, address: Address): Promise<void> => {
  const proxy = await startProxy(address);
  const client = connectClient([proxy.address]);
  for (const text of "012") {
    run.push(["send", text]);
    client.request(echoCommand(text)).catch(() => undefined);
    if (text === "1") proxy.cut();
    await waitForDelivery(run, text);
  }
};

test("messages between nodes behave like a fair-loss link", async () => {
  const run: Run = [];
  // A busy machine must not end a connection.
  const options = { peers: {}, limits: { silentBeats: 4_000 } };
  const ann = await startEchoNode("ann", options);
  const bob = await startEchoNode("bob", {
    ...options,
    message: (_, { text }) => void run.push(["deliver", text]),
  });
  const proxy = await startProxy(bob.transport.address);
  bob.transport.joined("ann", ann.transport.address);
  ann.transport.joined("bob", proxy.address);
  const send = (text: string) => {
    run.push(["send", text]);
    ann.transport.send("bob", textMessage(text));
  };
  send("0");
  await waitForDelivery(run, "0");
  send("1");
  proxy.freeze();
  proxy.cut();
  await until("the cut is noticed", () => ann.transport.connected().length === 0);
  proxy.thaw();
  send("2");
  await waitForDelivery(run, "2");
  expectConforms("fair-loss", run);
});

test("requests to the transport behave like a stubborn link, and not like a fair-loss or perfect one", async () => {
  const run: Run = [];
  const bob = await startEchoNode("bob", {
    peers: {},
    request: (_session, _seq, { text }) => void run.push(["deliver", text]),
  });
  await sendRequests(run, bob.transport.address);
  expectConforms("stubborn", run);
  expect(() => expectConforms("fair-loss", run)).toThrow(/deliver/);
  expect(() => expectConforms("perfect", run)).toThrow(/deliver/);
});

test("requests to a protocol's handlers behave like a perfect link", async () => {
  const run: Run = [];
  const text = z.string();
  const echoSchema = schema({
    config: {},
    messages: {},
    records: {},
    timers: {},
    commands: { Say: { text } },
    results: { Said: { text } },
  });
  const listener = protocol(
    { name: echoIdentity.protocol, version: echoIdentity.version, schema: echoSchema },
    {
      initial: () => ({}),
      apply: {},
      checkpoint: () => [],
      receive: {},
      expire: {},
      serve: { Say: (_, { text }) => void run.push(["deliver", text]) },
    },
  );
  const { node, close } = await start(listener, {
    data: temporaryFolder(),
    cluster: echoIdentity.cluster,
  });
  onTestFinished(() => close());
  await sendRequests(run, node.address);
  expectConforms("perfect", run);
});
