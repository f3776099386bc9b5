// Targets that are checked by several threads come out as from one, in the same order.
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
/** Not why it fails: the text of a predicate depends on who has compiled it. */
const facts = ({ target, verdict, states, violations }: Result) => ({
  ...{ target, verdict, states },
  runs: violations.map(({ property, steps }) => ({ property, steps })),
});

const checked = async (
  threads: number,
  signal = new AbortController().signal,
  wait = async () => {},
) => {
  const told: Result[] = [];
  const here: string[] = [];
  const job: ParallelCheck = {
    instances,
    options: {},
    signal,
    checkInMainThread: async (one) => {
      if (here.push(one.target) === 1) await wait();
      return check(one);
    },
    onProgress: () => {},
    onResult: ({ result }) => void told.push(result),
  };
  const begun = await checkInParallel(job, threads, 0);
  return { begun, here, told: told.map(facts) };
};

test("by two threads", async () => {
  const alone = await checked(1);
  expect(alone.here).toHaveLength(instances.length);
  // This thread waits until the other has taken one.
  const together = await checked(
    2,
    undefined,
    () => new Promise((resolve) => setTimeout(resolve, 1)),
  );
  expect(together.here).toContain("two-phase-commit/nowhere");
  expect(together.here.length).toBeLessThan(instances.length);
  expect(together).toMatchObject({ begun: instances.length, told: alone.told });
});

test("after an interruption nothing more is begun", async () => {
  expect(await checked(2, AbortSignal.abort())).toEqual({ begun: 0, here: [], told: [] });
});
