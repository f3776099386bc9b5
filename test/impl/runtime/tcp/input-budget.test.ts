import { setImmediate as endTurn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { encodeFrame } from "../../../../impl/runtime/tcp/frame.ts";
import {
  createInputQueue,
  InputBudget,
  type InputQueue,
} from "../../../../impl/runtime/tcp/input-budget.ts";
import { encodePayload } from "../../../../impl/runtime/tcp/payload.ts";
import { until } from "../../../support/until.ts";
import { connectClient, echoCommand, startEchoNode } from "./echo-nodes.ts";
import { clientHello, connectRaw } from "./raw-connection.ts";

const reserveEach = (queue: InputQueue, sizes: number[]) =>
  sizes.map((bytes) => queue.reserve(bytes, () => undefined));

test("room goes in turn to the oldest waiter and to the newest", async () => {
  const queue = new InputBudget(10).createQueue();
  const first = queue.reserve(10, () => undefined);
  const order: string[] = [];
  const waiters = [..."abcde"].map((name) => {
    const reservation = queue.reserve(6, () => {
      order.push(name);
      reservation.release();
    });
    return reservation;
  });
  waiters[1].release();
  await endTurn();
  expect([order, queue.isContended()]).toEqual([[], true]);
  first.release();
  await until("all have had their turn", () => order.length === 4);
  expect([order.join(""), queue.isContended()]).toEqual(["aecd", false]);
});

test("listeners share the budget, but each can always have one reservation", () => {
  const budget = new InputBudget(10);
  const [one, other] = [budget.createQueue(), budget.createQueue()];
  const all = [...reserveEach(one, [5, 5, 1]), ...reserveEach(other, [11, 1])];
  const listGranted = () => all.map(({ isGranted }) => isGranted);
  expect(listGranted()).toEqual([true, true, false, true, false]);
  for (const index of [0, 0, 3]) all[index].release();
  expect(listGranted()).toEqual([false, true, true, false, true]);
});

/** Leaves the node of a test only the one reservation that each listener can always have. */
const exhaustBudget = (): void => {
  const [all] = reserveEach(createInputQueue(), [2 ** 40]);
  onTestFinished(all.release);
};

const LARGE = echoCommand("x".repeat(200_000));
const PATIENT = { frameBeats: 10_000, silentBeats: 10_000 };

test("a node reads a large request once an earlier one is answered, and small ones meanwhile", async () => {
  exhaustBudget();
  const ann = await startEchoNode("ann", { limits: PATIENT });
  const connect = () => connectClient([ann.transport.address], { limits: PATIENT });
  ann.mute = true;
  const replies = [connect().request(LARGE), connect().request(LARGE)];
  await until("a request waits", () => ann.requests.length > 0 && createInputQueue().isContended());
  ann.mute = false;
  await connect().request(echoCommand("small"));
  expect(ann.requests.map(({ text }) => text.length)).toEqual([200_000, 5]);
  const [{ session, seq }] = ann.requests;
  ann.transport.reply(session, seq, { type: "Said", text: LARGE.text });
  expect(await Promise.all(replies)).toEqual(Array(2).fill({ type: "Said", text: LARGE.text }));
});

test.each([
  ["stalls in its request", 100_000],
  ["gets no reply", undefined],
])("a client that %s keeps its room only for a while", async (_, sentBytes) => {
  exhaustBudget();
  const ann = await startEchoNode("ann", { limits: { ...PATIENT, frameBeats: 20 } });
  ann.mute = true;
  const first = connectRaw(ann.transport.address);
  first.send(clientHello("first"));
  await first.waitForHello();
  first.send(encodeFrame("request", encodePayload([1, LARGE])).subarray(0, sentBytes));
  if (sentBytes === undefined) await until("it has arrived", () => ann.requests.length > 0);
  ann.mute = false;
  const second = connectClient([ann.transport.address], { limits: PATIENT });
  expect(await second.request(LARGE)).toMatchObject({ type: "Said" });
  if (sentBytes !== undefined) expect(await first.refusal()).toMatchObject({ code: "late" });
});
