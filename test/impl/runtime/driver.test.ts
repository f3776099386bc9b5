// A core is a node's logic without I/O: it turns an input into a new state and effects, such as
// sending a message. A driver calls the core. The checked driver also verifies that each step is a
// pure function of plain data. `scripted` is a stub core that lists its inputs in `seen`.
import { describe, expect, test } from "vitest";
import type { Core } from "../../../impl/runtime/core.ts";
import { createCheckedDriver, createDirectDriver } from "../../../impl/runtime/driver.ts";
import { type Scripted, scripted } from "./scripted-core.ts";

const input = { kind: "message", from: "b", message: { type: "note", text: "x" } } as const;
const initialState = () => ({ script: {}, seen: ["before"] });
const withStep = (step: Core<Scripted>["step"]): Core<Scripted> => ({ ...scripted, step });
const run = (core: Core<Scripted>) =>
  createCheckedDriver(core, { a: {} }).step("a", initialState(), input);

describe("the checked driver rejects an impure core", () => {
  let calls = 0;
  const impure: [what: string, core: Core<Scripted>, message: string][] = [
    [
      "it uses a global counter",
      withStep((state) => ({ state: { ...state, seen: [String(calls++)] }, effects: [] })),
      "gave two results for the same arguments",
    ],
    [
      "it edits its state",
      withStep((state) => {
        (state.seen as string[]).push("x");
        return { state, effects: [] };
      }),
      "modified its arguments",
    ],
    [
      "it edits a message",
      withStep((state, input) => {
        (input as { kind: string }).kind = "other";
        return { state, effects: [] };
      }),
      "modified its arguments",
    ],
    [
      "it keeps a Map",
      withStep((state) => ({ state: { ...state, map: new Map() }, effects: [] })),
      "state.map is a Map, which is not plain data",
    ],
    [
      "it keeps a function",
      withStep((state) => ({ state: { ...state, run: () => {} }, effects: [] })),
      "state.run is a function",
    ],
  ];

  test.each(impure)("%s", (_, core, message) => {
    expect(() => run(core)).toThrow(message);
    expect(() => run(core)).toThrow(/^scripted, node a: /);
  });
});

test("the checked driver passes on an error that the core throws", () => {
  const core = withStep(() => {
    throw new TypeError("undefined is not a function");
  });
  expect(() => run(core)).toThrow(new TypeError("undefined is not a function"));
});

test("the checked driver runs a step twice and freezes the result, and the direct driver does neither", () => {
  let calls = 0;
  const counted = withStep((state, input) => {
    calls++;
    return scripted.step(state, input);
  });
  expect(Object.isFrozen(run(counted).state.seen)).toBe(true);
  expect(calls).toBe(2);

  const { state: after } = createDirectDriver(counted, { a: {} }).step("a", initialState(), input);
  expect(after).toEqual({ script: {}, seen: ["before", "note x"] });
  expect(Object.isFrozen(after)).toBe(false);
  expect(calls).toBe(3);
});
