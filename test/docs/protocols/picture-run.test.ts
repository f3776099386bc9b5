// Tests that the checker takes the steps of a picture's script, and refuses a script that is wrong.
import { expect, test } from "vitest";
import { findRun } from "./picture-run.ts";
import type { Picture } from "./pictures.ts";

const runScript = (lines: readonly string[], marker: Partial<Picture> = {}) =>
  findRun({ name: "example", target: "paxos/3-2-2", ...marker, script: lines.join("\n") });

const PROMISED = ["phase1a bal=1", "phase1b acceptor1", "phase1b acceptor3"];

test("a gap is filled with the fewest steps, and notes stay with their steps", async () => {
  const script = [...PROMISED, "...", "phase2b acceptor3 value2 # It votes.", "..."];
  const { trace, data } = await runScript(script, { witness: "chosen" });
  const actions = trace.steps.slice(4).map(({ action }) => action);
  expect(actions).toEqual(["phase2a", "phase2b", "phase2b"]);
  expect(data.annotations?.notes).toEqual({ 5: "It votes." });
});

test("a script can name the actor of a step, and declare its arrows", async () => {
  const script = ["outcome: Nothing yet.", "phase1a 0 @leader", "leader -> acceptor1: hello"];
  const { facts } = (await runScript(script)).data;
  expect(facts.messages).toMatchObject([{ from: "leader" }]);
  expect(facts.transfers).toEqual([{ step: 1, from: "leader", to: "acceptor1", label: "hello" }]);
});

test("a step with a declared actor does not mark a process that it leaves unchanged", async () => {
  const script = [
    "outcome: A new view.",
    "lanes: server2, views",
    "changeView primary=server2 backup=server3 @views",
  ];
  const { facts } = (await runScript(script, { target: "primary-backup/suspicious" })).data;
  expect(facts.steps[1]).toMatchObject({ by: "views", also: [] });
});

test("an infinite run is accepted only if it is fair", async () => {
  const marker = { target: "paxos/3-2-2-live", mutant: "votes need not be cast" };
  const stuck = [...PROMISED, "phase1b acceptor2", "phase2a 1 value1", "forever:"];
  expect((await runScript(stuck, marker)).trace).toMatchObject({ kind: "liveness", loop: 5 });
  await expect(runScript([...PROMISED, "forever:"], marker)).rejects.toThrow("not fair");
});

test.each([
  [["phase2a 0 value1"], /valueSafe does not hold.*Enabled now:\n {2}phase1a bal=0/s],
  [["phase1a"], /fits several steps/],
  [PROMISED, /does not reach chosen/],
  [["lanes: bal=1, acceptor1, acceptor2", ...PROMISED, "..."], /acceptor3, which has no lane/],
])("the script %j is refused", async (script, message) => {
  await expect(runScript(script, { witness: "chosen" })).rejects.toThrow(message);
});

test("a path that hides nothing is refused", async () => {
  const script = ["outcome: Nothing yet.", ...PROMISED];
  const hide = ["messages.bal", "acceptor.misspelled"];
  await expect(runScript(script, { hide })).rejects.toThrow("has acceptor.misspelled.");
});

test("a good run must not violate a property", async () => {
  const script = ["outcome: All is well.", ...PROMISED, "phase2a 1 value1", "phase2a 1 value2"];
  const marker = { mutant: "ballot reused", property: null };
  const votes = ["phase2b acceptor1 value1", "phase2b acceptor3 value2"];
  await expect(runScript([...script, ...votes], marker)).rejects.toThrow("violates voting");
});

test("a mutant's run must mark the first step that the correct spec cannot take", async () => {
  const marker = { mutant: "ballot reused", property: null };
  const run = (...steps: string[]) =>
    runScript(["outcome: Two values.", ...PROMISED, ...steps], marker);
  expect((await run("phase2a 1 value1", "! phase2a 1 value2")).faultyStep).toBe(5);
  await expect(run("! phase2a 1 value1", "phase2a 1 value2")).rejects.toThrow("in step 5.");
});
