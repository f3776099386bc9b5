// The mappings skip work that would grow with the length of a run. These tests compare each shortcut
// with the plain scan that it replaces.
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { runSetup } from "../../../checker/testing/protocol/plan-run.ts";
import { RaftView } from "../../../impl/consensus/raft/raft-view.mapping.ts";
import { EntryNumbers, ReferenceMachine } from "../../../impl/kit/log/reference-machine.mapping.ts";
import { createRaftPlan } from "../../../impl/services/key-value/raft-plan.mapping.ts";

type Result = { type: string; count: number };
type Table = Record<string, Record<number, Result>>;

const counter = {
  reads: [],
  initial: () => ({ count: 0 }),
  apply: { add: (state: { count: number }) => ({ type: "count", count: ++state.count }) },
};

const listResults = (table: Table): string[] =>
  Object.entries(table)
    .flatMap(([session, results]) =>
      Object.entries(results)
        .filter(([seq]) => seq !== "latest")
        .map(([seq, { count }]) => `${session} ${seq} ${count}`),
    )
    .sort();

test("a session table that is compared again and again differs exactly if a full scan says so", () => {
  const anyStep = fc.record({
    change: fc.constantFrom("run", "run", "run", "undo", "replace", "remove", "edit", "repair"),
    session: fc.constantFrom("a", "b"),
    seq: fc.integer({ min: 1, max: 3 }),
    count: fc.nat(4),
    lag: fc.constantFrom(0, 0, 0, 1),
  });
  const verdicts = new Set<boolean>();
  fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 25, size: "max" }), (steps) => {
      const numbers = new EntryNumbers();
      const reference = new ReferenceMachine(counter, numbers);
      const log: { session: string; seq: number }[] = [];
      const execute = (length: number): Table => {
        const table: Table = {};
        let count = 0;
        for (const { session, seq } of log.slice(0, length))
          (table[session] ??= {})[seq] ??= { type: "count", count: ++count };
        return table;
      };
      let table: Table = {};
      for (const { change, session, seq, count, lag } of steps) {
        const results = (table[session] ??= { latest: 3 } as never);
        if (change === "run") results[seq] ??= execute(log.push({ session, seq }))[session][seq];
        if (change === "undo") log.pop();
        if (change === "replace") results[seq] = { type: "count", count };
        if (change === "remove") delete results[seq];
        if (change === "edit" && seq in results) Reflect.set(results[seq], "count", count);
        if (change === "repair") table = execute(log.length);

        reference.replace(
          log.map((request) => numbers.numberOf({ request, command: { type: "add" } })),
        );
        const length = Math.max(0, log.length - lag);
        const expected = listResults(execute(length));
        const replica = { machine: { count: expected.length }, answered: table };
        const isEqual = listResults(table).join() === expected.join();
        expect(reference.compareReplica("node", replica, length).length === 0).toBe(isEqual);
        verdicts.add(isEqual);
      }
    }),
    { numRuns: 300 },
  );
  expect(verdicts.size).toBe(2);
});

test("RaftView.getMembers finds the members that a scan of the whole log finds", () => {
  const { getMembers } = RaftView.prototype;
  const found = new Set<unknown>();
  const spy = vi.spyOn(RaftView.prototype, "getMembers");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: RaftView, log, index) {
    const scanned = log
      .slice(0, index)
      .map(({ value }) => this.numbers.entries[value].members)
      .findLast((members) => members !== undefined);
    const members = getMembers.call(this, log, index);
    if (scanned !== undefined) expect(members).toBe(scanned);
    found.add(scanned);
    return members;
  });
  const setup = createRaftPlan().setups["membership changes"](5);
  for (const seed of [0, 1, 2])
    expect(runSetup(setup, { seed }, { maxSteps: 1_000 }).outcome.verdict).toBe("conforms");
  expect(found.size).toBeGreaterThan(5);
});
