// Commands in a replicated log are frozen and shared. These tests check the copying that keeps a
// state machine from changing them.
import { expect, test } from "vitest";
import { applyOnce } from "../../../impl/kit/log/sessions.ts";
import { replicated } from "../../../impl/kit/state-machine.ts";
import { copyUnlessFrozen, deepCopy, freezeDeeply } from "../../../impl/kit/values.ts";

test("copyUnlessFrozen shares only frozen values, and deepCopy shares nothing", () => {
  const frozen = freezeDeeply({ list: [{ n: 1 }] });
  const original = { fixed: frozen, own: { n: 2 }, none: null };
  const copy = copyUnlessFrozen(original);
  expect(copy).toEqual(original);
  expect(copy.fixed).toBe(frozen);
  expect(copy.own).not.toBe(original.own);
  const mutable = deepCopy(frozen);
  mutable.list[0].n++;
  expect([mutable.list[0].n, frozen.list[0].n]).toEqual([2, 1]);
});

test("a state machine can store and mutate a command without changing the log", () => {
  const machine = replicated({
    name: "list",
    commands: { add: {} },
    results: { added: {} },
    reads: [],
    initial: (): { all: { count: number }[] } => ({ all: [] }),
    apply: {
      add: (state, command) => {
        state.all.push((command as unknown as { item: { count: number } }).item);
        for (const item of state.all) item.count++;
        return { type: "added" };
      },
    },
  });
  const command = freezeDeeply({ type: "add", item: { count: 0 } });
  const state = { machine: machine.initial(), answered: {} };
  for (const seq of [1, 2]) applyOnce(state, machine, { session: "s", seq }, command);
  expect(state.machine.all).toEqual([{ count: 2 }, { count: 1 }]);
  expect(command.item).toEqual({ count: 0 });
});
