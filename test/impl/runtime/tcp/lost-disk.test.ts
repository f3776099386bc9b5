// Recovery from a lost disk needs that a node which has heard from the replacement receives nothing
// more from the lost node. Raw connections play bob before and after the loss, so that the test
// decides when their bytes reach ann. Old messages to the lost node do reach its replacement, and
// the quorum store relies on their order.
import { describe, expect, test } from "vitest";
import { createIncarnation } from "../../../../impl/runtime/incarnation.ts";
import { until } from "../../../support/until.ts";
import { type EchoNode, startEchoNode, textMessage } from "./echo-nodes.ts";
import { connectRaw, helloFrame, type RawConnection } from "./raw-connection.ts";

/** No timeout may close a connection, or it would hide a late message. */
const limits = { helloBeats: 10_000, silentBeats: 10_000, lingerMs: 60_000 };

const listTexts = ({ messages }: EchoNode): string[] => messages.map(({ text }) => text);

const deliver = async (to: EchoNode, incarnation: string, text: string): Promise<RawConnection> => {
  const connection = connectRaw(to.transport.address);
  connection.send(helloFrame({ incarnation }));
  await connection.waitForHello();
  connection.sendFrame("message", textMessage(text));
  await until(`"${text}" arrives`, () => listTexts(to).includes(text));
  return connection;
};

describe.for([
  { disk: "its first disk", lost: createIncarnation(false) },
  { disk: "an earlier replacement", lost: createIncarnation(true, 1_000) },
])("after a peer has lost $disk and rejoined", ({ lost }) => {
  const replacement = createIncarnation(true, 2_000);

  test("a late message on its old connection is dropped", async () => {
    const ann = await startEchoNode("ann", { limits });
    const old = await deliver(ann, lost, "before the loss");
    // Bytes that are on their way keep coming after ann has closed her side.
    old.socket.allowHalfOpen = true;
    await deliver(ann, replacement, "rejoined");

    expect(old.socket.writable).toBe(true);
    old.sendFrame("message", textMessage("late"));
    old.socket.end();
    await until("ann has read the old connection to its end", () =>
      ann.events.some(({ kind }) => kind === "closed"),
    );
    expect(listTexts(ann)).toEqual(["before the loss", "rejoined"]);
  });

  test("a late connection of the lost disk is refused, also after the receiver restarts", async () => {
    const met = new Map<string, string>();
    const meets = async (node: string, incarnation: string) => void met.set(node, incarnation);
    const ann = await startEchoNode("ann", { limits, meets });
    await deliver(ann, replacement, "rejoined");

    for (const receiver of [ann, await startEchoNode("ann", { limits, met })]) {
      const late = connectRaw(receiver.transport.address);
      late.send(helloFrame({ incarnation: lost }));
      expect((await late.refusal())?.code).toBe("incarnation");
    }
  });
});

test("messages queued for a lost node reach its replacement, before any newer message", async () => {
  const ann = await startEchoNode("ann", { limits });
  const lost = await startEchoNode("bob", { limits, incarnation: createIncarnation(false) });
  ann.transport.moved("bob", lost.transport.address);
  ann.transport.send("bob", textMessage("delivered"));
  await until("the first message arrives", () => lost.messages.length > 0);
  await lost.transport.close();
  await until("ann notices", () => ann.events.some(({ kind }) => kind === "disconnected"));
  ann.transport.send("bob", textMessage("old"));

  const replacement = await startEchoNode("bob", { limits, incarnation: createIncarnation(true) });
  ann.transport.moved("bob", replacement.transport.address);
  ann.transport.send("bob", textMessage("new"));
  await until("the new message arrives", () => listTexts(replacement).includes("new"));
  expect(listTexts(replacement)).toEqual(["old", "new"]);
});
