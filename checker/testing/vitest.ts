// `quorate/vitest`: the instances and mutants of a module as tests, and matchers for single ones. A user may not have vitest:
// only `quorate/conformance` imports it, too.
// The declarations of this module keep this import alone, and add matchers to what it brings.
import "vitest";
import { describe, expect, test } from "vitest";
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { PropertyOf } from "../../specs/language/instance.ts";
import type { CheckOptions } from "../result.ts";
import { specMatchers } from "./assertions.ts";
import { buildSpecTests, type SpecTestOptions } from "./spec-tests.ts";

export type { SpecTestOptions };

type Property<T> = T extends Instance<infer D extends AnySpec> ? PropertyOf<D> | "deadlock" : never;

export interface SpecMatchers<T> {
  /** Of an instance: every property holds, and every witness is reached. To be awaited. */
  toHold(options?: CheckOptions): Promise<void>;
  /** Of an instance: this property is violated, or this witness never reached. To be awaited. */
  toBreak(property: Property<T>, options?: CheckOptions): Promise<void>;
}

declare module "vitest" {
  // biome-ignore lint/suspicious/noExplicitAny: as vitest declares it.
  interface Assertion<T = any> extends SpecMatchers<T> {}
}

expect.extend(specMatchers);

/**
 * Registers a test for each property of each instance that a module exports, and one for each mutant:
 *
 * ```ts
 * testSpecs(import("./lock.ts"));
 * ```
 */
export const testSpecs = (
  module: object | Promise<object>,
  options: SpecTestOptions = {},
): void => {
  if (!isPromise(module)) return register(module, options);
  // Vitest reports a module that does not load, when it collects the tests below.
  module.catch(() => undefined);
  describe("specs", async () => register(await module, options));
};

const register = (module: object, options: SpecTestOptions): void => {
  // The checker keeps the time limit, and says how far it came.
  for (const [target, tests] of buildSpecTests(module, options))
    for (const { name, run } of tests) test(`${target} ${name}`, { timeout: 0 }, run);
};

/** Vitest may run tests in a context of their own, whose promises are of another class. */
const isPromise = (module: object | Promise<object>): module is Promise<object> =>
  typeof (module as Partial<Promise<object>>)?.then === "function";
