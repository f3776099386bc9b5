// The tests that every protocol of the catalogue has to pass: its instances come out as recorded, by two engines, and each of
// its mutants is killed as promised.
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { check } from "../../checker/check/check.ts";
import { checkMutant } from "../../checker/check/mutants.ts";
import { FAILING_VERDICTS } from "../../checker/check/verdict.ts";
import type { Result } from "../../checker/result.ts";
import { isLarge } from "../large.ts";
import { type AnyInstance, type AnyMutant, protocolOf } from "./protocol-of.ts";

/** Transitions of the largest instance that is checked. */
const MOST = isLarge ? 50_000_000 : 40_000;
/** Transitions of all instances together, those with the fewest first, and of the bases of all mutants: about a second for each. */
const BUDGET = isLarge ? Number.POSITIVE_INFINITY : 12_000;
const MOST_MUTANTS = isLarge ? Number.POSITIVE_INFINITY : 3;
/** However small an instance is, its check begins with comparing the engines, which takes a fifth of a second. */
const MOST_INSTANCES = isLarge ? Number.POSITIVE_INFINITY : 3;
/** States up to which the reference engine is tried as well: it is the second, independent path to the counts. */
const MOST_BY_REFERENCE = isLarge ? 50_000 : 300;

const costOf = ({ options }: AnyInstance): number => options.expect?.generated ?? 0;

/** Those with the least work, as far as the budget reaches; the first of them in any case. */
const affordable = <T>(all: readonly T[], instanceOf: (one: T) => AnyInstance): readonly T[] => {
  const cost = (one: T) => costOf(instanceOf(one));
  let spent = 0;
  return all
    .filter((one) => cost(one) <= MOST)
    .toSorted((one, other) => cost(one) - cost(other))
    .filter((one, index) => {
      spent += cost(one);
      return index === 0 || spent <= BUDGET;
    });
};

const holds = ({ options }: AnyInstance): boolean =>
  (options.expect?.verdict ?? "verified") === "verified";

/** The smallest instances are often those that end at a violation, so one that holds comes first. */
const smallest = (instances: readonly AnyInstance[]): readonly AnyInstance[] => {
  const holding = affordable(instances.filter(holds), (one) => one).slice(0, 1);
  return [...new Set([...holding, ...affordable(instances, (one) => one)])].slice(
    0,
    MOST_INSTANCES,
  );
};

/** All mutants, or of each property the one that is noticed with the least work. */
const chosen = (mutants: readonly AnyMutant[]): readonly AnyMutant[] => {
  const baseOf = ({ base }: AnyMutant) => base;
  if (isLarge) return affordable(mutants, baseOf);
  const sorted = mutants.toSorted((one, other) => costOf(one.base) - costOf(other.base));
  const cheapest = new Map(sorted.toReversed().map((mutant) => [mutant.breaks, mutant]));
  return affordable([...cheapest.values()], baseOf).slice(0, MOST_MUTANTS);
};

/** That the mistake is noticed, after as many actions as promised. `checkMutant` also looks for all else that it breaks. */
const expectNoticed = async (mutant: AnyMutant): Promise<void> => {
  expect(holds(mutant.base)).toBe(true);
  const { verdict, violations, message } = await check(mutant, { properties: [mutant.breaks] });
  expect(message).toBeUndefined();
  expect(FAILING_VERDICTS).toContain(verdict);
  if (mutant.after !== undefined) expect(violations[0].steps.length - 1).toBe(mutant.after);
};

const asRecorded = async (
  instance: AnyInstance,
  engine: "compiled" | "reference",
): Promise<Result> => {
  const result = await check(instance, { engine });
  expect(result).toMatchObject({ verdict: result.expected, mismatches: [] });
  return result;
};

/** Takes what the protocol's `.instances.ts` exports. */
export const testProtocol = (exported: object): void => {
  const { functions, instances, mutants } = protocolOf(exported);
  const protocol = instances[0].spec.name;

  describe("the catalogue's rules", () => {
    test("one spec function gives the spec of every instance again", () => {
      expect(functions).toHaveLength(1);
      for (const { constants, spec } of instances) {
        expect(functions[0](constants)).toMatchObject({
          name: protocol,
          properties: spec.properties,
        });
      }
    });

    test("instances and mutants have names of their own, and know their module", () => {
      expect(new Set(instances.map(({ target }) => target)).size).toBe(instances.length);
      expect(new Set(mutants.map(({ mutant }) => mutant)).size).toBe(mutants.length);
      for (const { target, address } of [...instances, ...mutants]) {
        expect(target.startsWith(`${protocol}/`)).toBe(true);
        expect(basename(fileURLToPath(address?.module ?? ""))).toBe(`${protocol}.instances.ts`);
      }
    });

    test("all three counts of each instance are recorded", () => {
      const counts = {
        states: expect.any(Number),
        generated: expect.any(Number),
        depth: expect.any(Number),
      };
      for (const { target, options } of instances)
        expect([target, options.expect]).toMatchObject([target, counts]);
    });

    test("something must be reachable, and every property has a mutant that breaks it", () => {
      for (const { spec } of instances) expect(Object.keys(spec.witnesses ?? {})).not.toEqual([]);
      const properties = new Set(instances.flatMap(({ spec }) => spec.properties));
      const broken = new Set(mutants.map(({ breaks }) => breaks));
      broken.delete("deadlock");
      expect([...broken].sort()).toEqual([...properties].sort());
    });

    test("a mutant says after how many actions it is noticed, unless by what is never reached", () => {
      for (const { mutant, after, breaks, spec } of mutants) {
        expect([mutant, after !== undefined]).toEqual([
          mutant,
          !Object.hasOwn(spec.witnesses ?? {}, breaks),
        ]);
      }
    });
  });

  const checked = new Map<AnyInstance, Promise<Result>>();
  /** Each instance is checked once, for itself and for all mutants made from it. */
  const resultOf = (instance: AnyInstance): Promise<Result> => {
    const result = checked.get(instance) ?? asRecorded(instance, "compiled");
    checked.set(instance, result);
    return result;
  };

  test.each(smallest(instances))("$target comes out as recorded", async (instance) => {
    const { verdict, strength } = await resultOf(instance);
    // What a run never saw means something only if it has seen everything, of an instance that is to show everything.
    if (verdict === "verified" && instance.options.default !== false)
      expect(strength).toMatchObject({
        actionsNeverTaken: [],
        mappingsNeverChanged: [],
        premisesNeverHeld: [],
      });
  });

  test.each(instances.filter(({ options }) => (options.expect?.states ?? 0) <= MOST_BY_REFERENCE))(
    "$target comes out the same by the reference engine",
    async (instance) => {
      await asRecorded(instance, "reference");
    },
  );

  test.each(chosen(mutants))("$target is broken by: $mutant", async (mutant) => {
    if (!isLarge) return expectNoticed(mutant);
    const base = await resultOf(mutant.base);
    expect(base.verdict).toBe("verified");
    const result = await checkMutant(mutant, { base });
    expect(result.message).toBeUndefined();
    expect(result).toMatchObject({ killed: true, asPromised: true, base: "verified" });
  });
};
