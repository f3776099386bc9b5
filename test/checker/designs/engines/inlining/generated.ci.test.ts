// Inlined code is a second reading of a spec, so it is compared with the reference engine on generated
// functions. comparison.ts says what must agree, and coverage.test.ts that the generators are complete.
import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../../checker/core/model/definition/build-model.ts";
import { memoizeByObject } from "../../../../../checker/core/runner/schema/memoize.ts";
import type { Untyped } from "../../../../../checker/core/runner/schema/schema.ts";
import { instance, spec } from "../../../../../specs/language/index.ts";
import { isLarge, listSeeds, seedCount } from "../../../../large.ts";
import { sampleEvenly } from "../../../../support/sample-evenly.ts";
import { seededRandom } from "../../../../support/seeded-random.ts";
import { compileGuard, compileProperty, generateGuards } from "../grammar/guard-grammar.ts";
import { Bit, K, listStates, type Variable } from "../grammar/guard-states.ts";
import { listCells } from "../members/cells.ts";
import { KINDS } from "../members/kinds.ts";
import { compareCells } from "./compare-cells.ts";
import { compareFunctions } from "./compare-functions.ts";
import { Comparison, Tally } from "./comparison.ts";
import {
  ALIAS_RULES,
  ALL_RULES,
  MISTAKE_RULES,
  ROLES,
  ROW_RULES,
  type Rule,
  SpecGenerator,
} from "./spec-grammar.ts";
import { createState, createWorldWithListedRows, WORLDS } from "./spec-states.ts";

const STATE_COUNT = 8;
/** A generated function may be a mistake in every state, so a rule gets this many tries. */
const MAX_TRIES = 60;

describe("the rules of the grammar of specs", () => {
  /** Compares one function for each rule. Returns the rules whose inlined code never answered. */
  const compareRules = (
    seed: number,
    rules: readonly Rule[],
    depth: number,
    tally: Tally,
    inner = ALL_RULES,
    world = WORLDS[seed % WORLDS.length],
  ) => {
    const below = seededRandom(seed);
    const generator = new SpecGenerator(below, inner);
    const functions = rules.map((rule) =>
      generator.generate(rule, generator.pick(ROLES[rule.home]), depth),
    );
    const states = Array.from({ length: STATE_COUNT }, () => createState(below));
    const outcomes = compareFunctions(world, functions, states);
    for (const [i, { text }] of functions.entries())
      tally.add(`with ${world.name}, ${text}`, outcomes[i]);
    return rules.filter((_, i) => outcomes[i].answers === 0);
  };

  test("are each inlined, and then agree with the reference engine", () => {
    const tally = new Tally();
    let rules = ALL_RULES;
    for (const seed of listSeeds(MAX_TRIES))
      if (rules.length > 0)
        rules = compareRules(seed, rules, 0, tally).filter((rule) => rule.isRequired);
    expect(tally.differences).toEqual([]);
    expect(rules.map(({ text }) => text)).toEqual([]);
  });

  test.for(listSeeds(isLarge ? seedCount(12) : WORLDS.length))(
    "agree with it when they are nested, with seed %i",
    (seed) => {
      const tally = new Tally();
      // Aliases and the order of writes cause most faults, so CI takes effects more often.
      const rules = ALL_RULES.filter(
        ({ home }, i) => isLarge || (i + seed) % (home === "effect" ? 2 : 4) === 0,
      );
      compareRules(MAX_TRIES + seed, rules, 1 + (seed % 2), tally);
      expect(tally.differences).toEqual([]);
      expect(tally.answeredShare).toBeGreaterThan(0.5);
    },
  );

  const repeat = (rules: readonly Rule[], count: number) =>
    Array.from({ length: count }, () => rules).flat();

  test.for(listSeeds(isLarge ? seedCount(12) : WORLDS.length))(
    "agree with it when an effect holds aliases, with seed %i",
    (seed) => {
      const tally = new Tally();
      compareRules(seed, repeat(ALIAS_RULES, isLarge ? 50 : 6), 1, tally, ROW_RULES);
      expect(tally.differences).toEqual([]);
      expect(tally.answeredShare).toBeGreaterThan(0.25);
    },
  );

  test("agree with it when nothing is pushed to a list that was assigned elsewhere", () => {
    const tally = new Tally();
    const text = "{ s.node[Node.values[0]].log = s.log; s.log.push(...s.log.slice(9)); }";
    const unanswered = compareRules(0, [{ ...ALIAS_RULES[0], text }], 0, tally);
    expect([...tally.differences, ...unanswered]).toEqual([]);
  });

  test.for(listSeeds(isLarge ? seedCount(8) : 1))(
    "leave a comparison with the copy of a listed row to the spec's own code, with seed %i",
    (seed) => {
      const tally = new Tally();
      const comparisons = [
        "s.log.some((row) => row === CONSTANT)",
        "«L».some((row) => row !== ROWS[«k» % 2])",
        "[...«L»].includes(CONSTANT)",
        "new Set(«L»).has(CONSTANT)",
        "new Map(«L».map((row) => [row, 1])).get(CONSTANT) === 1",
        "«L».some((row) => equal(row, CONSTANT))",
      ].map((text): Rule => ({ sort: "B", text, home: "anywhere", isRequired: false }));
      const rules = [...repeat(comparisons, 6), ...sampleEvenly(ROW_RULES, isLarge ? 200 : 30)];
      compareRules(seed, rules, 0, tally, ROW_RULES, createWorldWithListedRows());
      expect(tally.differences).toEqual([]);
      expect(tally.answeredShare).toBeGreaterThan(0.5);
    },
  );

  test.for(listSeeds(isLarge ? seedCount(8) : WORLDS.length))(
    "leave errors to the spec's own code when the types are wrong, with seed %i",
    (seed) => {
      const tally = new Tally();
      compareRules(seed, repeat(MISTAKE_RULES, isLarge ? 10 : 1), 0, tally);
      expect(tally.differences).toEqual([]);
      expect(tally.answeredShare).toBeGreaterThan(0.1);
    },
  );
});

test.for(listSeeds(isLarge ? seedCount(10) : 1))(
  "the grammar of JavaScript agrees in guards, effects and properties, with seed %i",
  (seed) => {
    const prepare = memoizeByObject((variable: Variable) => {
      const all = listStates(variable).map(({ init }) => init);
      const declare = () =>
        spec({
          name: "guards",
          state: { a: K, v: variable.type },
          init: all[0],
          actions: { go: { params: { n: Bit }, guard: () => true, effect: () => {} } },
        });
      const model = buildModel(instance(declare, {}));
      return { action: model.actions[0], comparison: new Comparison(model, sampleEvenly(all, 14)) };
    });
    const tally = new Tally();
    for (const [i, { variable, body: original }] of generateGuards(seed).entries()) {
      // Most bodies end with this call, and its spread would make the inliner refuse them.
      const body = original.replaceAll(
        "sum(t, u, l.length, ...l)",
        "l.reduce((a, b) => a + b, t + u + l.length)",
      );
      const { action, comparison } = prepare(variable);
      const holds = compileGuard(body);
      const effect = (s: Untyped, args: Untyped) => {
        s.a = holds(s, args) ? 1 : 0;
      };
      const compare = [
        () => comparison.compareAction({ ...action, conditions: [{ name: undefined, holds }] }),
        () => comparison.compareAction({ ...action, effect }),
        () => comparison.comparePredicate(compileProperty(body)),
      ][(seed + i) % 3];
      tally.add(`for the ${variable.name}, ${body}`, compare());
    }
    expect(tally.differences).toEqual([]);
    expect(tally.answeredShare).toBeGreaterThan(0.45);
  },
);

test("the members of each kind of value agree, in each encoding", () => {
  const below = seededRandom(listSeeds(1)[0]);
  const tally = new Tally();
  // A local of a process is stored like a field of a record.
  for (const kind of KINDS.filter(({ home }) => home.owner !== "process")) {
    const cells = listCells(kind, below).flat();
    const count = isLarge ? seedCount(15) : 2;
    compareCells(
      kind,
      Array.from({ length: count }, () => cells[below(cells.length)]),
      tally,
    );
  }
  expect(tally.differences).toEqual([]);
  expect(tally.answeredShare).toBeGreaterThan(0.45);
});
