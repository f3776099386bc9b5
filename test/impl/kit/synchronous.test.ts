// The handlers of protocols and state machines must be synchronous. An async function is rejected
// when it is declared, and any other function when it returns a promise. The checker runs handlers
// through createPureCore, and servers through createLiveCore.
import { expect, test } from "vitest";
import { mutate, protocol, replicated, schema } from "../../../impl/entries/kit.ts";
import { createLiveCore, createPureCore } from "../../../impl/kit/create-core.ts";
import { applyCommand } from "../../../impl/kit/state-machine.ts";

const pingSchema = schema({
  config: {},
  messages: { Ping: {} },
  records: { Noted: {} },
  timers: {},
  commands: { ask: {} },
  results: { ok: {} },
});
const handlers = {
  initial: () => ({}),
  apply: { Noted: () => {} },
  checkpoint: () => [],
  receive: { Ping: () => {} },
  serve: { ask: () => {} },
  expire: {},
};
const declare = (changes: object = {}) =>
  protocol({ name: "p", version: 1, schema: pingSchema }, { ...handlers, ...changes });
const machine = {
  name: "m",
  commands: { add: {} },
  results: { ok: {} },
  initial: () => ({}),
  apply: { add: () => ({ type: "ok" }) },
};
const returnPromise = () => Promise.reject(new Error("too late"));

test("an async function is rejected where it is declared", () => {
  const receive = { Ping: async () => {} };
  expect(() => declare({ receive })).toThrow("p: receive.Ping is an async function");
  expect(() => declare({ checkpoint: async function* () {} })).toThrow(
    "p: checkpoint is an async function",
  );
  expect(() => mutate(declare(), { receive })).toThrow("p: receive.Ping is an async function");
  expect(() => replicated({ ...machine, apply: { add: async () => ({}) } } as never)).toThrow(
    "m: apply.add is an async",
  );
  const snapshot = { save: () => ({}), load: async () => ({}) };
  expect(() => replicated({ ...machine, snapshot } as never)).toThrow(
    "m: snapshot.load is an async",
  );
});

test.each([createPureCore, createLiveCore])(
  "a handler that returns a promise is rejected when it runs",
  (makeCore) => {
    const run = (changes: object, input?: object) => () => {
      const core = makeCore(declare(changes));
      const { state } = core.boot({ nodes: ["a", "b"] }, "a", {
        lsn: 1,
        records: [{ type: "Noted" }],
      } as never);
      return input && core.step(state, input as never);
    };
    const message = { kind: "message", from: "b", message: { type: "Ping" } };
    const request = { kind: "request", session: "s", seq: 1, command: { type: "ask" } };
    expect(run({}, message)).not.toThrow();
    expect(run({ initial: returnPromise })).toThrow("p: initial returned a promise");
    expect(run({ apply: { Noted: returnPromise } })).toThrow("p: apply.Noted returned a promise");
    expect(run({ receive: { Ping: returnPromise } }, message)).toThrow(
      "p: receive.Ping returned a promise",
    );
    expect(run({ serve: returnPromise }, request)).toThrow("p: serve returned a promise");
  },
);

test("a state machine that returns a promise is rejected", () => {
  expect(() => replicated({ ...machine, initial: returnPromise } as never)).toThrow(
    "m: initial returned a promise",
  );
  const late = replicated({ ...machine, apply: { add: returnPromise } } as never);
  expect(() => applyCommand(late as never, {}, { type: "add" })).toThrow(
    "apply returned a promise",
  );
});
