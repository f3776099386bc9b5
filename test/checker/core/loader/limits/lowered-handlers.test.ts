// Compares each lowered handler with the one that an author gets by writing the lower limit.
import { expect, test } from "vitest";
import { lowerLimits } from "../../../../../checker/core/loader/limits/lower-limits.ts";
import type { Untyped } from "../../../../../checker/core/runner/schema/schema.ts";
import { counter, listOf, system } from "../../../../../specs/language/index.ts";
import { findSystem } from "../../../../../specs/language/system/definition.ts";

const [WRITTEN, LOWERED, CALLS] = [50_000, 12, 60];

/** Each has the limit at `LIMIT`. */
const USES = [
  "if (me.log.length >= LIMIT) me.log = [];",
  "me.log = me.log.slice(-LIMIT);",
  "while (LIMIT < me.log.length) me.log.shift();",
  "if (me.count % LIMIT === 0) me.total += LIMIT;",
  "if (me.log.length > LIMIT) me.log.splice(0, Math.floor(LIMIT / 2));",
  "me.total += Math.min(me.log.length, LIMIT);",
  "me.log = me.log.filter((_, i) => i < LIMIT);",
  "const room = LIMIT; if (me.log.length === room) me.total += { room }.room;",
  "me.log = trim(me.log, LIMIT);",
  "me.log = helpers.trim(me.log, LIMIT);",
];

/** The ways to name a limit, each with the code that comes before its use. */
const NAMES = [
  ["«n»", ""],
  ["MAX", ""],
  ["config.log.most", ""],
  ["most", "const { most } = config.log;"],
  ["cap", "const { most: cap } = config.log;"],
];

/** The ways to write a handler with this body. */
const FORMS = [
  "(me) => { «body» }",
  "function effect(me) { «body» }",
  "({ effect(me) { «body» } }).effect",
  "((step) => (me) => step(me))((me) => { «body» })",
];

/** `PRICE` has the value of the written limit, but is none. */
const compile = (handler: string, limit: number): Untyped =>
  new Function(
    `const [MAX, PRICE, config] = [«n», ${WRITTEN}, { log: { most: «n» } }];
    const trim = (list, size) => (list.length > size ? trim(list.slice(1), size) : list);
    const helpers = { trim };
    return ${handler};`.replaceAll("«n»", String(limit)),
  )();

const lower = (effect: Untyped): Untyped => {
  const Count = counter(2);
  const spec = system({ name: "generated" })
    .node("app", {
      durable: { log: listOf(Count, { atMost: 2 }), count: Count, total: Count },
      requests: { add: { effect } },
    })
    .spec({});
  return findSystem(lowerLimits(spec)?.spec)?.kinds[0].requests.add.effect;
};

const listStates = (effect: Untyped): unknown[] => {
  const me = { log: [], count: 0, total: 0 };
  return Array.from({ length: CALLS }, () => {
    effect(me);
    return structuredClone(me);
  });
};

test.for(USES)("`%s` does after lowering what it does with the lower limit", (use) => {
  for (const [name, declaration] of NAMES) {
    for (const form of FORMS) {
      const body = `me.log.push(++me.count); me.total += PRICE; ${declaration} ${use.replaceAll("LIMIT", name)}`;
      const handler = form.replace("«body»", body);
      const written = compile(handler, WRITTEN);
      const expected = listStates(compile(handler, LOWERED));
      expect(listStates(written), handler).not.toEqual(expected);
      expect(listStates(lower(written) ?? written), handler).toEqual(expected);
    }
  }
});
