// The three links of specs/dissemination/links.ts, over connections that are cut. Sends and deliveries are observed.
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
import { observer } from "../../storage/observer.ts";
import { client, common, heard, parrot, say } from "./parrots.ts";
import { relay } from "./relay.ts";

/** The text of a message is its number. */
type Run = (readonly [action: "send" | "deliver", text: string])[];

const follow = (link: Links["link"], run: Run): void => {
  const target = instance(links, { link, messages: 3 });
  const ids = target.spec.state.history.fields.deliveries.keys.values;
  // TCP does not duplicate, so only a link that sends again can deliver twice.
  const hidden = link === "fair-loss" ? (["lose"] as const) : (["lose", "sendAgain"] as const);
  observer(target, { hidden }).follow(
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

const delivered = (run: Run, text: string) =>
  until(`message ${text} is delivered`, () =>
    run.some((step) => step[0] === "deliver" && step[1] === text),
  );

/** Three requests that are not answered. The connection is cut after the first has arrived, and before the second can. */
const ask = async (run: Run, address: Address): Promise<void> => {
  const between = await relay(address);
  const asking = client([between.address]);
  for (const text of "012") {
    run.push(["send", text]);
    asking.request(say(text)).catch(() => undefined);
    if (text === "1") between.cut();
    await delivered(run, text);
  }
};

test("messages between nodes have a fair-loss link", async () => {
  const run: Run = [];
  // A busy machine must not end a connection.
  const options = { peers: {}, limits: { silentBeats: 4_000 } };
  const ann = await parrot("ann", options);
  const bob = await parrot("bob", {
    ...options,
    message: (_, { text }) => void run.push(["deliver", text]),
  });
  const between = await relay(bob.transport.address);
  bob.transport.joined("ann", ann.transport.address);
  ann.transport.joined("bob", between.address);
  const send = (text: string) => {
    run.push(["send", text]);
    ann.transport.send("bob", heard(text));
  };
  send("0");
  await delivered(run, "0");
  send("1");
  between.freeze();
  between.cut();
  await until("the cut is noticed", () => ann.transport.connected().length === 0);
  between.thaw();
  send("2");
  await delivered(run, "2");
  follow("fair-loss", run);
});

test("requests have a stubborn link to the transport, which is neither of the others", async () => {
  const run: Run = [];
  const bob = await parrot("bob", {
    peers: {},
    request: (_session, _seq, { text }) => void run.push(["deliver", text]),
  });
  await ask(run, bob.transport.address);
  follow("stubborn", run);
  expect(() => follow("fair-loss", run)).toThrow(/deliver/);
  expect(() => follow("perfect", run)).toThrow(/deliver/);
});

test("requests have a perfect link to a protocol of the kit", async () => {
  const run: Run = [];
  const text = z.string();
  const words = schema({
    config: {},
    messages: {},
    records: {},
    timers: {},
    commands: { Say: { text } },
    results: { Said: { text } },
  });
  const listener = protocol(
    { name: common.protocol, version: common.version, schema: words },
    {
      ...{ initial: () => ({}), apply: {}, checkpoint: () => [], receive: {}, expire: {} },
      serve: { Say: (_, { text }) => void run.push(["deliver", text]) },
    },
  );
  const { node, close } = await start(listener, {
    data: temporaryFolder(),
    cluster: common.cluster,
  });
  onTestFinished(() => close());
  await ask(run, node.address);
  follow("perfect", run);
});
