import type { AnySpec, Instance, Mutant } from "../../specs/language/index.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { check } from "../check/check.ts";
import { listInstances } from "../loader/exported-instances.ts";
import { buildProperties, DEADLOCK } from "../model/definition/properties.ts";
import { formatProgress } from "../report/progress-text.ts";
import type { Progress, Result } from "../result.ts";
import { assertHolds, assertKilled, assertRecorded } from "./assertions.ts";

export interface SpecTestOptions {
  /** One test for each property of an instance (default), or one for each instance. */
  readonly each?: "instance" | "property";
  /** The time limit of each test, in seconds (default: 60). The test runner's own limit does not apply. */
  readonly seconds?: number;
  /** Also test instances with `default: false`, which take long. */
  readonly all?: boolean;
}

export interface SpecTest {
  readonly name: string;
  readonly run: () => Promise<void>;
}

type AnyInstance = Instance<AnySpec>;
type AnyMutant = Mutant<AnySpec>;

/** Gives a search the time of one test, and says so if that was too short. */
type WithTimeLimit = <T>(
  instance: AnyInstance,
  take: (signal: AbortSignal) => Promise<T>,
) => Promise<T>;

/** The tests of a module's instances and mutants, by target. */
export const buildSpecTests = (
  module: object,
  options: SpecTestOptions = {},
): ReadonlyMap<string, readonly SpecTest[]> => {
  const { each = "property", seconds = 60, all = false } = options;
  if (typeof module !== "object" || module === null)
    throw new SpecError('testSpecs takes a module, not its path: testSpecs(import("./lock.ts"))');
  if (each !== "instance" && each !== "property")
    throw new SpecError(
      `testSpecs: each is ${JSON.stringify(each)}; it must be "instance" or "property"`,
    );
  if (!(seconds > 0 && seconds <= MAX_SECONDS))
    throw new SpecError(
      `testSpecs: seconds is ${seconds}; it must be above 0, and at most ${MAX_SECONDS}`,
    );
  const exported = listInstances(module).sort(compareTargets);
  const instances = exported.filter(
    (one) => !isMutant(one) && (all || one.options.default !== false),
  );
  const mutants = exported.filter(isMutant);
  if (instances.length + mutants.length === 0)
    throw new SpecError(
      "testSpecs: the module exports no instance to test: export const small = instance(spec, constants)",
    );

  // The checker's own limit on seconds would leave the recorded counts out.
  const within: WithTimeLimit = async ({ target }, take) => {
    const signal = AbortSignal.timeout(seconds * 1000);
    try {
      return await take(signal);
    } catch (error) {
      if (!signal.aborted) throw error;
      const said = error instanceof Error ? error.message : String(error);
      throw new Error(
        `${target}: no result within ${seconds} s. Raise the limit: testSpecs(module, { seconds })\n${said}`,
      );
    }
  };
  // Many mutants share a base, which is often tested itself.
  const checked = new Map<AnyInstance, Promise<Result>>();
  const resultOf = (instance: AnyInstance): Promise<Result> => {
    const known =
      checked.get(instance) ?? within(instance, (signal) => checkToCompletion(instance, signal));
    checked.set(instance, known);
    return known;
  };

  const tests = new Map<string, SpecTest[]>();
  const add = ({ target }: AnyInstance, added: readonly SpecTest[]) =>
    tests.set(target, [...(tests.get(target) ?? []), ...added]);
  for (const instance of instances) {
    // What is expected to be violated is one result, not one for each property.
    const isClean = (instance.options.expect?.verdict ?? "verified") === "verified";
    const whole = {
      name: "comes out as recorded",
      run: async () => assertRecorded(await resultOf(instance)),
    };
    add(
      instance,
      each === "property" && isClean
        ? [...buildPropertyTests(instance, resultOf, within), whole]
        : [whole],
    );
  }
  for (const mutant of mutants) {
    const run = async () => {
      const base = await resultOf(mutant.base);
      await within(mutant, (signal) => assertKilled(mutant, { base, signal }));
    };
    add(mutant, [{ name: `notices the mistake "${mutant.mutant}"`, run }]);
  }
  return tests;
};

const checkToCompletion = async (instance: AnyInstance, signal: AbortSignal): Promise<Result> => {
  const result = await check(instance, { signal, onProgress: createProgressLogger(instance) });
  if (result.stoppedBy === "interrupted") assertRecorded(result);
  return result;
};

/** Whoever waits for a long search is told now and then how far it is. */
const createProgressLogger = ({ target }: AnyInstance) => {
  let told = 0;
  return (progress: Progress): void => {
    if (progress.seconds - told < PROGRESS_INTERVAL_SECONDS) return;
    told = progress.seconds;
    console.log(formatProgress(target, progress, 200));
  };
};
const PROGRESS_INTERVAL_SECONDS = 10;

/** The longest that a timer can wait, in whole seconds. */
const MAX_SECONDS = Math.floor((2 ** 31 - 1) / 1000);

const buildPropertyTests = (
  instance: AnyInstance,
  resultOf: (instance: AnyInstance) => Promise<Result>,
  within: WithTimeLimit,
): readonly SpecTest[] => {
  const { spec, options } = instance;
  const { outOfReach = [], deadlockAllowed } = options;
  const declared = Object.values(buildProperties(spec, undefined)).flatMap((kind) =>
    kind.map(({ name }) => name),
  );
  const names = new Set([...declared, ...(deadlockAllowed === undefined ? [DEADLOCK] : [])]);
  for (const name of outOfReach) names.delete(name);
  return [...names].map((name) => ({
    name,
    run: async () => {
      const { properties } = await resultOf(instance);
      // The search for everything ends at the first violation. Another property is then decided alone, with a run of its own.
      if (properties[name]?.verdict !== "verified")
        await within(instance, (signal) =>
          assertHolds(instance, {
            properties: [name],
            signal,
            onProgress: createProgressLogger(instance),
          }),
        );
    },
  }));
};

const isMutant = (value: AnyInstance): value is AnyMutant =>
  typeof (value as Partial<AnyMutant>).mutant === "string";

const compareTargets = (one: AnyInstance, other: AnyInstance): number =>
  one.target.localeCompare(other.target, "en", { numeric: true });
