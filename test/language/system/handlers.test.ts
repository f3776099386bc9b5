import { expect, test } from "vitest";
import * as language from "../../../specs/language/index.ts";
import type { Untyped } from "../../../specs/language/system/definition.ts";
import { checkQuickly } from "../../support/check-quickly.ts";

const { boolean, instance, listOf, opaque, partialMapOf, range, record, system } = language;

const checkSpec = (spec: language.AnySpec) => checkQuickly(instance(() => spec, {}));

test("nodes without fields, and one name for timers of two kinds, are verified", async () => {
  const spec = system({
    name: "echo",
    messages: { Ping: { from: "a", to: "b" }, Pong: { from: "b", to: "a" } },
  })
    .node("a", {
      volatile: { heard: boolean },
      timers: { resend: { every: 5, effect: (me) => me.send("b", { type: "Ping" }) } },
      on: { Pong: (me) => (me.heard = true) },
    })
    .node("b", {
      timers: { resend: { every: 5, effect: (me) => me.send("a", { type: "Pong" }) } },
      on: { Ping() {} },
    })
    .spec({ witnesses: { heard: (s) => s.a.heard } });
  expect(Object.keys(spec.actions)).toEqual(expect.arrayContaining(["aResend", "bResend"]));
  expect((await checkSpec(spec)).verdict).toBe("verified");
});

test("a handler of a system without messages edits a row, and a list in a map, in place", async () => {
  const Room = opaque("room", 1);
  const Row = record({ edits: range(0, 2), lines: listOf(boolean, { atMost: 2 }) });
  const spec = system({ name: "chat" })
    .node("chat", {
      durable: {
        rooms: partialMapOf(Room, Row),
        lists: partialMapOf(Room, listOf(boolean, { atMost: 2 })),
      },
      requests: {
        say: {
          args: { room: Room },
          guard: (me, { room }) => me.rooms.get(room)?.edits !== 2,
          effect(me, { room }) {
            if (!me.rooms.has(room)) me.rooms.set(room, { edits: 0, lines: [] });
            const row = me.rooms.get(room)!;
            row.edits++;
            row.lines.push(true);
            me.lists[room] ??= [];
            me.lists[room]!.push(false);
          },
        },
      },
    })
    .spec({
      witnesses: {
        twice: (s) =>
          Room.every(
            (room) => s.chat.rooms[room]?.lines.length === 2 && s.chat.lists[room]?.length === 2,
          ),
      },
    });
  expect(await checkSpec(spec)).toMatchObject({ verdict: "verified", states: 3 });
});

test.for<[mistake: string, timer: Untyped, error: string]>([
  [
    "reads a misspelt field",
    { effect: (me: Untyped) => me.haerd },
    "me.haerd does not exist in a; did you mean heard?",
  ],
  [
    "reads another node",
    { effect: (me: Untyped) => me.b },
    "a handler sees only the fields of its own node",
  ],
  [
    "assigns a field of another node",
    { effect: (me: Untyped) => (me.secret = true) },
    "sees only the fields of its own node",
  ],
  ["assigns its id", { effect: (me: Untyped) => (me.id = "b") }, "me.id is not a field"],
  ["deletes a field", { effect: (me: Untyped) => delete me.heard }, "me.heard cannot be deleted"],
  [
    "sends an unknown message",
    { effect: (me: Untyped) => me.send("b", { type: "Pnig" }) },
    "did you mean Ping?",
  ],
  [
    "leaves out the receiver",
    { effect: (me: Untyped) => me.send({ type: "Ping" }) },
    "expected a message with a type",
  ],
  [
    "resets a timer with every",
    { effect: (me: Untyped) => me.resetTimer("tick") },
    "a has no timer",
  ],
  ["is async", { effect: async () => {} }, "a handler cannot be async"],
  [
    "sends in its guard",
    { guard: (me: Untyped) => me.broadcast({ type: "Ping" }), effect() {} },
    "cannot send a message",
  ],
])("a timer that %s is an error", async ([, timer, error]) => {
  const spec = system({ name: "pair", messages: { Ping: { from: "a", to: "b" } } })
    .node("a", { volatile: { heard: boolean }, timers: { tick: { every: 5, ...timer } } })
    .node("b", { volatile: { secret: boolean }, on: { Ping() {} } })
    .spec();
  expect(JSON.stringify(await checkSpec(spec))).toContain(error);
});
