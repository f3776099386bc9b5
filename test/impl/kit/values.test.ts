import { expect, test } from "vitest";
import { applyOnce } from "../../../impl/kit/log/sessions.ts";
import { replicated } from "../../../impl/kit/state-machine.ts";
import { copyUnlessFrozen, deepCopy, freezeDeeply } from "../../../impl/kit/values.ts";

test("a copy shares nothing that can change", () => {
  const fixed = freezeDeeply({ list: [{ n: 1 }] });
  const original = { fixed, own: { n: 2 }, none: null };
  const copy = copyUnlessFrozen(original);
  expect(copy).toEqual(original);
  expect(copy.fixed).toBe(fixed);
  expect(copy.own).not.toBe(original.own);
  const free = deepCopy(fixed);
  free.list[0].n++;
  expect([free.list[0].n, fixed.list[0].n]).toEqual([2, 1]);
});

test("a state machine may keep what it is asked, and edit it: the log stays as it is", () => {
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
