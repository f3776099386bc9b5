// Compares the caches of decoded lists, maps and ranks with plain encoding and with the reference engine.
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createCompiledSearch } from "../../../../../checker/engines/compiled/compiled-search.ts";
import { NO_OP_LISTENER } from "../../../../../checker/engines/compiled/kernel/listener.ts";
import { Stepper } from "../../../../../checker/engines/compiled/search/stepper.ts";
import { getAccessors } from "../../../../../checker/engines/compiled/state/accessors/accessors.ts";
import { writeBackArrays } from "../../../../../checker/engines/compiled/state/accessors/array-accessors.ts";
import { createCodec } from "../../../../../checker/engines/compiled/state/encoding/codec.ts";
import { encode } from "../../../../../checker/engines/compiled/state/encoding/encode.ts";
import {
  CURRENT,
  currentStore,
} from "../../../../../checker/engines/compiled/state/encoding/words.ts";
import { createTranslator } from "../../../../../checker/engines/translation/translator.ts";
import { buildModel } from "../../../../../checker/model/definition/build-model.ts";
import type { Untyped } from "../../../../../checker/model/schema/schema.ts";
import {
  type Fault,
  ids,
  instance,
  listOf,
  mapOf,
  range,
  record,
  spec,
  unordered,
} from "../../../../../specs/language/index.ts";
import { REJECTED_WRITE } from "../../../../../specs/language/rejected-write.ts";
import { sharedHistory } from "../../../../bench/realistic/shared-history.ts";
import { expectSameSearch } from "../compare-searches.ts";
import { LIMITED_MEMOS } from "../memo/limited-memos.ts";
import { runToEnd, UNCOMPARED, UNLIMITED, withoutAudits } from "../summary.ts";

const Site = ids("site", 2);
const Row = record({ time: range(0, 99) });

const gossip = () => {
  // A log spans two words, and shares one with its neighbor.
  const Log = listOf(Row, { atMost: 5 });
  const log = mapOf(Site, Log);
  const net = unordered({ between: Site, atMost: 1, messages: { Offer: { log: Log } } });
  const forget: Fault<{ site: (typeof Site.values)[number] }> = {
    environment: true,
    fault: "forgets",
    upon: log,
    params: { site: Site },
    guard: (logs, { site }) => logs[site].length > 1,
    effect: (logs, { site }) => {
      logs[site].shift();
    },
  };
  return spec({
    name: "gossip",
    state: { log, time: range(0, 3), net },
    init: { log: () => [], time: 0, net: [] },
    actions: {
      write: {
        params: { site: Site },
        guard: (s) => s.time < 3,
        effect: (s, { site }) => {
          s.log[site].push({ time: ++s.time });
        },
      },
      offer: {
        params: { from: Site, to: Site },
        guard: (s, { from, to }) =>
          s.net.size === 0 && s.log[from].some((row) => !s.log[to].includes(row)),
        effect: (s, { from, to }) => {
          s.net.send({ type: "Offer", from, to, log: s.log[from].slice(-2) });
        },
      },
      merge: {
        params: { m: net.any("Offer") },
        effect: (s, { m }) => {
          s.net.consume(m);
          s.log[m.to] = [...s.log[m.to].filter((row) => !m.log.includes(row)), ...m.log];
        },
      },
      forget,
    },
    steps: {
      losesAtMostOne: (before, after) =>
        Site.every((site) => after.log[site].length >= before.log[site].length - 1),
    },
    terminal: () => true,
  });
};

const dropped = LIMITED_MEMOS["dropped memos"];
const direct = {
  ...UNCOMPARED,
  memoLimits: { ...dropped.memoLimits!, largeFrom: 0 },
  // Lists get their fast methods only if a translator can read the spec's source.
  translation: { createTranslator },
};

test.for([
  ["messages", instance(gossip, {})],
  ["replicas", instance(sharedHistory, { replicas: 2, edits: 4 })],
] as const)(
  "a search without memos agrees with the reference engine on logs in %s",
  ([, subject]) => {
    expectSameSearch(subject, undefined, { ...UNLIMITED, states: 300 }, { direct, dropped });
  },
);

const { getOwnPropertyNames } = Object;

/** Each says whether a list has only the properties of a plain array. */
const REFLECTIONS: Record<string, (list: readonly unknown[]) => boolean> = {
  "Object.getOwnPropertyNames": (list) => !Object.getOwnPropertyNames(list).includes("some"),
  "Object.getOwnPropertyDescriptors": (list) => !("some" in Object.getOwnPropertyDescriptors(list)),
  "Reflect.ownKeys": (list) => !Reflect.ownKeys(list).includes("some"),
  "a built-in under another name": (list) => !getOwnPropertyNames(list).includes("some"),
};

/** The places in a spec where a predicate of the state can stand. */
const PLACES: Record<string, (holds: (s: Untyped) => boolean) => Untyped> = {
  guard: (holds) => ({ actions: { look: { guard: holds, effect: () => {} } } }),
  parameter: (holds) => ({
    actions: {
      look: {
        params: { n: { of: range(0, 1), from: (s: Untyped) => (holds(s) ? [0] : []) } },
        effect: () => {},
      },
    },
  }),
  invariant: (holds) => ({ invariants: { holds } }),
  witness: (holds) => ({ witnesses: { fails: (s: Untyped) => !holds(s) } }),
  "step property": (holds) => ({ steps: { holds: (_: Untyped, after: Untyped) => holds(after) } }),
  terminal: (holds) => ({ terminal: holds }),
};

/** Appends to a log without a memo, and looks at it with `isPlain` only once it is full. */
const appends = (place: string, isPlain: (list: readonly unknown[]) => boolean) => {
  const { actions, ...properties } = PLACES[place]((s) => s.log.length < 9 || isPlain(s.log));
  const append = {
    guard: (s: Untyped) => s.log.length < 9,
    effect: (s: Untyped) => {
      s.log.push(1);
    },
  };
  const state = { log: listOf(range(0, 1), { atMost: 9 }) };
  const definition = { name: "appends", state, init: { log: [] }, terminal: () => true };
  return instance(
    () => spec({ ...definition, actions: { append, ...actions }, ...properties }),
    {},
  );
};

const hasFastMethods = (subject: ReturnType<typeof appends>): boolean => {
  const search = createCompiledSearch(withoutAudits(buildModel(subject)), direct);
  runToEnd(search, UNLIMITED);
  return search.evaluateAt(9, (s: Untyped) => s.log.some !== Array.prototype.some);
};

describe.for(Object.keys(PLACES))("a list that is read by a spec's %s", (place) => {
  test("gets the fast methods if the code cannot list them", () => {
    expect(hasFastMethods(appends(place, (list) => Object.keys(list).length === 9))).toBe(true);
  });

  test.for(Object.keys(REFLECTIONS))("stays a plain array if a late line calls %s", (name) => {
    expect(hasFastMethods(appends(place, REFLECTIONS[name]))).toBe(false);
  });
});

const logs = fc.array(fc.constantFrom({ time: 0 }, { time: 99 }), { maxLength: 5 });

test.for([
  ["ample memory", 2 ** 30],
  ["memory for a few lists", 2 ** 17],
  ["no memory", 0],
] as const)(
  "lists are read and written correctly with %s, and their caches count",
  ([, maxBytes]) => {
    const model = buildModel(instance(gossip, {}));
    const stepper = new Stepper(model, UNCOMPARED, NO_OP_LISTENER);
    stepper.setMemoryLimit(maxBytes);
    const { root, words } = stepper.layout;
    const { view, draft }: Untyped = getAccessors(root, currentStore);
    const pack = (...log: unknown[]) => {
      const packed = new Int32Array(words);
      encode(root, { ...model.initials[0], log: { ...log } }, packed, words, "init");
      return packed;
    };
    let peakBytes = 0;
    fc.assert(
      fc.property(logs, logs, logs, (first, second, edited) => {
        CURRENT.set(pack(first, second));
        expect(JSON.stringify(view.log)).toBe(JSON.stringify({ 0: first, 1: second }));
        expect(view.log).toBe(view.log);
        draft.log[0].splice(0, first.length, ...edited);
        writeBackArrays();
        expect(CURRENT.slice(0, words)).toEqual(pack(edited, second));
        expect(JSON.stringify(view.log[0])).toBe(JSON.stringify(edited));
        peakBytes = Math.max(peakBytes, stepper.memoBytes);
      }),
    );
    expect(peakBytes > 0).toBe(maxBytes > 0);
    expect(peakBytes).toBeLessThanOrEqual(maxBytes / 32);
    expect(() => view.log[2]).toThrow("does not exist");
    expect(Reflect.set(view.log, 0, [])).toBe(false);
  },
);

test("the rank of a row follows an edit of a literal or of a working copy", () => {
  const codec = createCodec(Row as Untyped)!;
  const [literal, interned] = [{ time: 1 }, codec.unrank(1)];
  expect([literal, interned].map(codec.rank)).toEqual([1, 1]);
  literal.time = 2;
  expect(codec.rank(literal)).toBe(2);
  REJECTED_WRITE.redirect = () => ({ read: () => 3, write: () => {} });
  const edited = codec.rank(interned);
  REJECTED_WRITE.redirect = undefined;
  expect([edited, codec.rank(interned)]).toEqual([3, 1]);
});
