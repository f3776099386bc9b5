import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { createTimers } from "../../../../impl/runtime/server/timers.ts";

test("after a stall, pending socket data is read first and can reset an overdue timer", async () => {
  const fired: string[] = [];
  const clock = createTimers<"timeout">((name) => void fired.push(name));
  const server = createServer(
    (socket) => void socket.once("data", () => clock.set("timeout", [60_000, 60_000])),
  );
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await Promise.all([once(server, "connection"), once(socket, "connect")]);
  clock.set("timeout", [20, 20]);
  socket.write("I am here");
  // Block the event loop until the timer is overdue.
  for (const begin = performance.now(); performance.now() - begin < 50; );
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect(fired).toEqual([]);
  clock.cancelAll();
  socket.destroy();
  await new Promise((resolve) => server.close(resolve));
});

test("a timer of 30 days, which is beyond one timeout of Node, fires only then", () => {
  const DAY_MS = 86_400_000;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setImmediate", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const fired: string[] = [];
  createTimers<"trial">((name) => void fired.push(name)).set("trial", [30 * DAY_MS, 30 * DAY_MS]);
  vi.advanceTimersByTime(29 * DAY_MS);
  expect(fired).toEqual([]);
  vi.advanceTimersByTime(2 * DAY_MS);
  expect(fired).toEqual(["trial"]);
});
