import { expect, test } from "vitest";
import { clock, clockRewind, withoutClock, withRequestTime } from "../../../impl/kit/clock.ts";
import { natural } from "../../../impl/kit/fields.ts";

const commands = { put: { key: natural, now: clock }, get: { key: natural } };

test("the node that is asked says what time it is, whatever the client gives", () => {
  const taken: unknown[] = [];
  const core = withRequestTime(
    {
      step: (state: null, input: unknown) => ({ state, effects: [], count: taken.push(input) }),
    } as never,
    commands,
    () => 7,
  );
  const request = { kind: "request", session: "s", seq: 1 };
  core.step(null, { ...request, command: { type: "put", key: 1, now: 5 } } as never);
  core.step(null, { ...request, command: { type: "get", key: 1 } } as never);
  core.step(null, { ...request, command: { type: "constructor" } } as never);
  const asked = [{ type: "put", key: 1, now: 7 }, { type: "get", key: 1 }, { type: "constructor" }];
  expect(taken).toEqual(asked.map((command) => ({ ...request, command })));
});

test("nobody is asked for the time", () => {
  expect(withoutClock({ ...commands.put, rewind: clockRewind })).toEqual({ key: natural });
});
