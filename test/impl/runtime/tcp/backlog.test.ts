import { setImmediate as endTurn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { watchBacklog } from "../../../../impl/runtime/tcp/backlog.ts";

/** Runs turns of 50 ms, with a connection in each that is marked "c". Marks the held ones "H". */
const listHolds = async (turns: string): Promise<string> => {
  let [now, isHeld, holds] = [0, false, ""];
  vi.spyOn(performance, "now").mockImplementation(() => now);
  const noteCaller = watchBacklog((isHolding) => {
    isHeld = isHolding;
  });
  for (const turn of turns) {
    if (turn === "c") noteCaller();
    holds += isHeld ? "H" : ".";
    now += 50;
    await endTurn();
  }
  return holds;
};

test("callers that do not queue cause no hold", async () => {
  expect(await listHolds("c.".repeat(20))).not.toContain("H");
});

test("a hold ends with the first turn that brings no caller", async () => {
  expect(await listHolds("cccccc....")).toBe("..HHHHH...");
});

test("endless callers leave the clients half of the time", async () => {
  expect(await listHolds("c".repeat(62))).toMatch(/^\.\.(H{10}\.{10}){3}$/);
});
