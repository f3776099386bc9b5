import { setImmediate as endTurn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { watchBacklog } from "../../../../impl/runtime/tcp/backlog.ts";

const MARKS = { nobody: ".", clients: "C", all: "A" };

/**
 * Runs turns, with a connection in each that is marked "c", and returns who was held in each. A turn
 * takes 10 ms, and `peerMs` more if peers are read. A turn that sheds is marked "S".
 */
const listHolds = async (turns: string, peerMs = 0, maxWaitMs = Infinity): Promise<string> => {
  let [now, mark, holds, isShedding] = [0, ".", "", false];
  vi.spyOn(performance, "now").mockImplementation(() => now);
  const noteCaller = watchBacklog({
    setHold: (hold) => {
      mark = MARKS[hold];
    },
    setShedding: (value) => {
      isShedding = value;
    },
    maxWaitMs,
  });
  for (const turn of turns) {
    if (turn === "c") noteCaller();
    holds += isShedding ? "S" : mark;
    now += 10 + (mark === MARKS.all ? 0 : peerMs);
    await endTurn();
  }
  return holds;
};

test("callers that do not queue cause no hold", async () => {
  expect(await listHolds("c.".repeat(20))).toBe(".".repeat(40));
});

test("a hold ends with the first turn that brings no caller", async () => {
  expect(await listHolds("cccccccccccccc....")).toBe("..........CCCCC...");
});

test("endless callers leave the clients half of the time, and do not delay idle peers", async () => {
  expect(await listHolds("c".repeat(310))).toMatch(/^\.{10}(C{50}\.{50}){3}$/);
});

test("busy peers are held only for as long as their last turn took", async () => {
  expect(await listHolds("c".repeat(42), 40)).toMatch(/^\.\.(CA{5}){5}\.{10}$/);
});

test("an old queue is shed until it is empty, or for as many callers as it can hold", async () => {
  expect(await listHolds("ccccccccc.cc", 0, 50)).toBe(".......SSS..");
  expect(await listHolds("c".repeat(900), 0, 2_500)).toMatch(/^[^S]{252}S{511}[^S]+$/);
});

test("an endless queue that moves quickly is not shed", async () => {
  expect(await listHolds("c".repeat(2_000), 0, 6_000)).not.toContain("S");
});
