import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, test } from "vitest";
import { createTimers } from "../../../../impl/runtime/server/timers.ts";

test("a timer waits for what sockets have delivered while the process stood still, and may be set anew by it", async () => {
  const fired: string[] = [];
  const clock = createTimers<"patience">((name) => void fired.push(name));
  const server = createServer(
    (socket) => void socket.once("data", () => clock.set("patience", [60_000, 60_000])),
  );
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await Promise.all([once(server, "connection"), once(socket, "connect")]);
  clock.set("patience", [20, 20]);
  socket.write("I am here");
  // Nothing is read before its time is up.
  for (const begin = performance.now(); performance.now() - begin < 50; );
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect(fired).toEqual([]);
  clock.cancelAll();
  socket.destroy();
  await new Promise((resolve) => server.close(resolve));
});
