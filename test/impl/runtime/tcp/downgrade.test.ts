import { expect, test } from "vitest";
import type { DowngradeChooser } from "../../../../impl/runtime/tcp/downgrade.ts";
import { until } from "../../../support/until.ts";
import { startEchoNode, textMessage } from "./echo-nodes.ts";

const LONG_TEXT = "x".repeat(100);
const chooseDowngrade: DowngradeChooser = (settings) =>
  "isNew" in settings ? undefined : (message) => ({ ...message, text: `old ${LONG_TEXT}` });

test.each([
  ["is rewritten for an old peer", {}, {}, `old ${LONG_TEXT}`],
  ["of several frames is rewritten too", {}, { frameBytes: 32 }, `old ${LONG_TEXT}`],
  ["reaches a new peer unchanged", { isNew: 1 }, {}, LONG_TEXT],
])("a queued message %s", async (_, settings, frameLimit, text) => {
  const limits = { ...frameLimit, messageBytes: 2 ** 20 };
  const ann = await startEchoNode("ann", { chooseDowngrade, limits });
  ann.transport.send("bob", textMessage(LONG_TEXT));
  const bob = await startEchoNode("bob", { settings, limits });
  ann.transport.moved("bob", bob.transport.address);
  await until("bob has the message", () => bob.messages.length > 0);
  expect(bob.messages).toEqual([{ from: "ann", text }]);
});
