// Whoever reads what the state does not have is told so by name, whichever part of a spec it is, on both engines.
import { describe, expect, test } from "vitest";
import { check } from "../../checker/check/check.ts";
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import {
  eventually,
  instance,
  listOf,
  mapOf,
  range,
  record,
  refinement,
  sentMessages,
  setOf,
  spec,
} from "../../specs/language/index.ts";

const Lamp = range(1, 3);
// biome-ignore lint/suspicious/noExplicitAny: what is read here is what the compiler refuses.
type Loose = any;

/** Three lamps, of which each can be lit; `parts` are of no type, since the compiler would refuse them. */
const lamps = (parts: object) => () =>
  spec({
    name: "lamps",
    state: {
      on: mapOf(Lamp, range(0, 1)),
      room: record({ seen: setOf(Lamp), log: listOf(Lamp, { atMost: 3 }) }),
      said: sentMessages({ Lit: { lamp: Lamp } }),
    },
    init: { on: 0, room: { seen: [], log: [] }, said: [] },
    actions: {
      light: {
        params: { l: Lamp },
        guard: (s, { l }) => s.on[l] === 0,
        effect: (s, { l }) => {
          s.on[l] = 1;
          s.room.seen.add(l);
          s.said.add({ type: "Lit", lamp: l });
        },
      },
    },
    terminal: () => true,
    ...(parts as object),
  });

const made = (parts: object, options: object = {}): Instance<AnySpec> =>
  instance(lamps(parts), {}, { name: "three", ...options }) as unknown as Instance<AnySpec>;

const next = (s: Loose) => Lamp.every((l) => s.on[l + 1] !== 2);
const OF_STATES = {
  "an invariant": [made({ invariants: { next } }), "invariant next"],
  "a witness": [made({ witnesses: { next: (s: Loose) => s.on[0] === 1 } }), "witness next"],
  "a property of steps": [
    made({ steps: { next: (_: Loose, s: Loose) => next(s) } }),
    "step property next",
  ],
  "what is terminal": [made({ terminal: next }), "terminal"],
  "a bound": [made({}, { within: { next } }), "within next"],
  "a bound of steps": [
    made({}, { allow: { next: (_: Loose, s: Loose) => next(s) } }),
    "allow next",
  ],
  "a promise": [
    made({ liveness: { next: eventually(next) }, fairness: { light: "weak" } }),
    "liveness property next",
  ],
  "a mapping": [
    made({
      refines: { other: refinement(made({}) as Loose, (s: Loose) => ({ ...s.room, on: s.on[4] })) },
    }),
    "refinement other",
  ],
} as const;

describe.for(["compiled", "reference"] as const)("to the %s engine", (engine) => {
  test.for(Object.entries(OF_STATES))(
    "%s that reads outside a map is an error",
    async ([, [of, place]]) => {
      const { verdict, message } = await check(of, { engine });
      expect([verdict, message]).toEqual([
        "error",
        expect.stringMatching(/on has no key [04]\. It has one value for each of range\(1, 3\)\./),
      ]);
      expect(message).toContain(place);
    },
  );

  test("a list beyond its length is undefined, as in all TypeScript", async () => {
    const empty = (s: Loose) => s.room.log[0] === undefined && s.room.log.at(-1) === undefined;
    expect(await check(made({ invariants: { empty } }), { engine })).toMatchObject({
      verdict: "verified",
    });
  });

  test.for([
    ["a set", (s: Loose) => !(s.room.seen.length > 3), /seen has no length/],
    ["a network", (s: Loose) => !(s.said.length > 3), /said has no length/],
  ] as const)("%s asked for what it never has is an error", async ([, holds, says]) => {
    expect(await check(made({ invariants: { holds } }), { engine })).toMatchObject({
      verdict: "error",
      message: expect.stringMatching(says),
    });
  });
});
