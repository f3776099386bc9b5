// The bounds that `--constants` keeps if the target names a file, and not one of its instances.
import { expect, test } from "vitest";
import { findTargets } from "../../../checker/cli/targets/find-targets.ts";
import { findFollowedTarget } from "../../../checker/cli/targets/followed-target.ts";
import { classifyExports } from "../../../checker/cli/targets/module-exports.ts";
import { instance, range, spec } from "../../../specs/language/index.ts";

const counter = ({ terms, fixed }: { terms: number; fixed: boolean }) =>
  spec({
    name: "counter",
    state: { term: range(0, terms) },
    init: { term: 0 },
    actions: { rise: { guard: () => fixed, effect: (s) => void s.term++ } },
  });
const upTo = (last: number) => (s: { term: number }) => s.term <= last;
const [BUG, FIX] = [false, true].map((fixed) => ({ terms: 8, fixed }));

const createSources = (module: Record<string, unknown>, notes: string[] = []) => ({
  cwd: "/project",
  catalogue: async () => [{ protocol: "counter", family: "numbers", load: async () => module }],
  load: async (path: string) => classifyExports(module, path),
  notify: (note: string) => void notes.push(note),
});

const resize = async (instances: Record<string, unknown>, target = "x/counter.ts") => {
  const notes: string[] = [];
  const query = { targets: [target], constants: { terms: 9, fixed: true } };
  const [{ options }] = await findTargets(query, createSources({ counter, ...instances }, notes));
  return { options, notes };
};

test("the bounds of a file's only instance are kept without a note", async () => {
  const options = {
    within: { low: upTo(7) },
    faultsWithin: upTo(2),
    realLimits: [],
    allow: () => true,
  };
  const one = instance(counter, FIX, options);
  expect(await resize({ one })).toEqual({ options, notes: [] });
});

test("bounds that all instances share are kept without a note", async () => {
  const options = { faultsWithin: upTo(2) };
  const [bug, fix] = [BUG, FIX].map((constants) => instance(counter, constants, options));
  expect(await resize({ bug, fix })).toEqual({ options, notes: [] });
  expect(await resize({ bug, fix }, "counter")).toEqual({ options, notes: [] });
});

test("if the bounds differ, a note names the instance with the most similar constants", async () => {
  const bug = instance(counter, BUG, { faultsWithin: upTo(2) });
  const fix = instance(counter, FIX, { faultsWithin: upTo(3) });
  expect(await resize({ bug, fix })).toEqual({
    options: fix.options,
    notes: [expect.stringContaining("uses those of counter/8-fixed: faultsWithin.")],
  });
});

test("a note also says if that instance has no bounds", async () => {
  const bug = instance(counter, BUG, { within: upTo(2) });
  expect(await resize({ bug, fix: instance(counter, FIX) })).toEqual({
    options: {},
    notes: [expect.stringContaining("counter/8-fixed: none.")],
  });
});

test("a scenario passes on neither its bounds nor its filter, if there is another instance", async () => {
  const scenario = instance(counter, FIX, { within: upTo(1), allow: () => false });
  const bug = instance(counter, BUG, { within: upTo(2) });
  expect((await resize({ scenario, bug })).options).toEqual(bug.options);
});

test("faultsWithin is kept beside a bounds function, which follows the constants", async () => {
  const faultsWithin = upTo(2);
  const bounds = ({ terms }: typeof FIX) => ({ within: upTo(terms - 1) });
  const { options } = await resize({ one: instance(counter, FIX, { bounds, faultsWithin }) });
  expect(options.faultsWithin).toBe(faultsWithin);
  expect([8, 9].map((term) => (options.within as typeof faultsWithin)({ term }))).toEqual([
    true,
    false,
  ]);
});

test("a spec function and a log get no bounds from the file's instances", async () => {
  const one = instance(counter, FIX, { within: upTo(2) });
  expect((await resize({ one }, "x/counter.ts#counter")).options).toEqual({});
  const followed = await findFollowedTarget("x/counter.ts", FIX, createSources({ counter, one }));
  expect(followed.instance.options.within).toBeUndefined();
});
