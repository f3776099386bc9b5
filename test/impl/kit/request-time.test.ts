// Handlers must be deterministic, so they get the time from a command field of the type `clock`,
// which the receiving node fills in. The first test wraps a stub that only records its inputs.
import { expect, test } from "vitest";
import { clock, clockRewind, withoutClock, withRequestTime } from "../../../impl/kit/clock.ts";
import { natural } from "../../../impl/kit/fields.ts";

const NODE_TIME = 7;

const commands = { put: { key: natural, now: clock }, get: { key: natural } };

test("withRequestTime overwrites a command's clock field with the node's time", () => {
  const inputs: unknown[] = [];
  const core = withRequestTime(
    {
      step: (state: null, input: unknown) => ({ state, effects: [], count: inputs.push(input) }),
    } as never,
    commands,
    () => NODE_TIME,
  );
  const request = { kind: "request", session: "s", seq: 1 };
  core.step(null, { ...request, command: { type: "put", key: 1, now: 5 } } as never);
  core.step(null, { ...request, command: { type: "get", key: 1 } } as never);
  core.step(null, { ...request, command: { type: "constructor" } } as never);
  const expected = [
    { type: "put", key: 1, now: NODE_TIME },
    { type: "get", key: 1 },
    { type: "constructor" },
  ];
  expect(inputs).toEqual(expected.map((command) => ({ ...request, command })));
});

test("withoutClock removes the clock fields from a command's schema", () => {
  expect(withoutClock({ ...commands.put, rewind: clockRewind })).toEqual({ key: natural });
});
