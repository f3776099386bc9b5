import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { checkInParallel, type ParallelCheck } from "../../../checker/cli/parallel-targets.ts";
import type { Result } from "../../../checker/result.ts";
import {
  commitsEarly,
  five,
  four,
  three,
  two,
} from "../../../specs/commit/two-phase-commit.instances.ts";
import { type AnySpec, type Instance, instance } from "../../../specs/language/index.ts";

const unaddressed = instance(() => two.spec, {}, { name: "nowhere" });
const instances = [
  two,
  three,
  commitsEarly,
  unaddressed,
  four,
  five,
] as unknown as Instance<AnySpec>[];
/** Omits explanations, because the quoted text of a predicate depends on the compiler. */
const summarize = ({ target, verdict, states, violations }: Result) => ({
  target,
  verdict,
  states,
  runs: violations.map(({ property, steps }) => ({ property, steps })),
});

const checkAll = async (
  threads: number,
  signal = new AbortController().signal,
  wait = async () => {},
) => {
  const results: Result[] = [];
  const inMainThread: string[] = [];
  const job: ParallelCheck = {
    instances,
    options: {},
    signal,
    checkInMainThread: async (subject) => {
      if (inMainThread.push(subject.target) === 1) await wait();
      return check(subject);
    },
    onProgress: () => {},
    onResult: ({ result }) => void results.push(result),
  };
  const started = await checkInParallel(job, threads, 0);
  return { started, inMainThread, results: results.map(summarize) };
};

test("two threads give the same results as one, in the same order", async () => {
  const sequential = await checkAll(1);
  expect(sequential.inMainThread).toHaveLength(instances.length);
  // The main thread yields, so that the worker gets a target.
  const parallel = await checkAll(
    2,
    undefined,
    () => new Promise((resolve) => setTimeout(resolve, 1)),
  );
  expect(parallel.inMainThread).toContain("two-phase-commit/nowhere");
  expect(parallel.inMainThread.length).toBeLessThan(instances.length);
  expect(parallel).toMatchObject({ started: instances.length, results: sequential.results });
});

test("no target is started after an interruption", async () => {
  expect(await checkAll(2, AbortSignal.abort())).toEqual({
    started: 0,
    inMainThread: [],
    results: [],
  });
});
