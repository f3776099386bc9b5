// Reading a key or member that the state does not have is an error that names the part of the spec.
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
// biome-ignore lint/suspicious/noExplicitAny: these reads are ill-typed on purpose.
type Loose = any;

/** Three lamps that can each be lit. `parts` is untyped, because the compiler would reject it. */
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

const createInstance = (parts: object, options: object = {}): Instance<AnySpec> =>
  instance(lamps(parts), {}, { name: "three", ...options }) as unknown as Instance<AnySpec>;

const next = (s: Loose) => Lamp.every((l) => s.on[l + 1] !== 2);
const INVALID_READS = {
  "an invariant": [createInstance({ invariants: { next } }), "invariant next"],
  "a witness": [
    createInstance({ witnesses: { next: (s: Loose) => s.on[0] === 1 } }),
    "witness next",
  ],
  "a property of steps": [
    createInstance({ steps: { next: (_: Loose, s: Loose) => next(s) } }),
    "step property next",
  ],
  "the terminal predicate": [createInstance({ terminal: next }), "terminal"],
  "a bound": [createInstance({}, { within: { next } }), "within next"],
  "a bound of steps": [
    createInstance({}, { allow: { next: (_: Loose, s: Loose) => next(s) } }),
    "allow next",
  ],
  "a liveness property": [
    createInstance({ liveness: { next: eventually(next) }, fairness: { light: "weak" } }),
    "liveness property next",
  ],
  "a mapping": [
    createInstance({
      refines: {
        other: refinement(createInstance({}) as Loose, (s: Loose) => ({ ...s.room, on: s.on[4] })),
      },
    }),
    "refinement other",
  ],
} as const;

describe.for(["compiled", "reference"] as const)("with the %s engine", (engine) => {
  test.for(Object.entries(INVALID_READS))(
    "%s that reads outside a map is an error",
    async ([, [subject, location]]) => {
      const { verdict, message } = await check(subject, { engine });
      expect([verdict, message]).toEqual([
        "error",
        expect.stringMatching(/on has no key [04]\. It has one value for each of range\(1, 3\)\./),
      ]);
      expect(message).toContain(location);
    },
  );

  test("reading past the end of a list gives undefined, as for any array", async () => {
    const empty = (s: Loose) => s.room.log[0] === undefined && s.room.log.at(-1) === undefined;
    expect(await check(createInstance({ invariants: { empty } }), { engine })).toMatchObject({
      verdict: "verified",
    });
  });

  test.for([
    ["a set", (s: Loose) => !(s.room.seen.length > 3), /seen has no length/],
    ["a network", (s: Loose) => !(s.said.length > 3), /said has no length/],
  ] as const)("reading length of %s is an error", async ([, holds, message]) => {
    expect(await check(createInstance({ invariants: { holds } }), { engine })).toMatchObject({
      verdict: "error",
      message: expect.stringMatching(message),
    });
  });
});
