// A cluster tells what one thread tells, down to each run, however the jobs are cut, ordered and repeated.
import { copyFileSync, readdirSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { Database } from "../../../../checker/engines/cluster/database.ts";
import { Expander } from "../../../../checker/engines/cluster/expander.ts";
import type { Job } from "../../../../checker/engines/cluster/jobs.ts";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { Model } from "../../../../checker/model/definition/model.ts";
import { twoPhaseCommit } from "../../../../specs/commit/two-phase-commit.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { catalogued, withoutLiveness } from "../../catalogued.ts";
import { instanceOf, plans } from "../compiled/random/plan.ts";
import { refinements } from "../compiled/specimens/refinements.ts";
import { violations } from "../compiled/specimens/violations.ts";
import { BATCHED, PACES } from "../compiled/summary.ts";
import { byCluster, byOneThread } from "./in-process.ts";

const database = await Database.open();
afterAll(() => database.close());

const agree = async (model: Model, keepGoing = false) => {
  const one = await byOneThread(model, { keepGoing });
  const batch = "states" in one ? Math.max(2, Math.ceil(one.states / (one.depth + 1) / 2)) : 8;
  expect(await byCluster(database, model, { batch, keepGoing })).toEqual(one);
};

const commit = (resourceManagers: number) => instance(twoPhaseCommit, { resourceManagers });

test("a protocol", () => agree(withoutLiveness(commit(isLarge ? 6 : 2))));

test("a worker that does a job again finds the same successors", () => {
  const model = buildModel(commit(2), []);
  const initial = { words: new Expander(model).initialStates().words, ids: Float64Array.of(0) };
  for (const pace of [PACES["never compared"], BATCHED.batched]) {
    const expander = new Expander(model, pace);
    const { words } = expander.expand(initial, []);
    for (let again = 0; again < 3; again++)
      expect(expander.expand(initial, []).words).toEqual(words);
  }
});

test.runIf(isLarge)("up to symmetry", () => agree(buildModel(commit(5), undefined, true)));

test.for([...violations, ...refinements].filter((_, i) => isLarge || i % 16 === 0))(
  "%s",
  async ([, one, properties]) => {
    await agree(buildModel(one, properties));
    if (isLarge) await agree(buildModel(one, properties), true);
  },
);

for (const { instances, mutants } of isLarge ? await catalogued(2_000) : [])
  for (const one of [...instances.slice(0, 1), ...mutants.slice(0, 1)])
    test(`${one.target} ${one.mutant ?? ""}`, () => agree(withoutLiveness(one)));

test.runIf(isLarge)("random specs", async () => {
  const agrees = fc.asyncProperty(plans, async (plan) => {
    const model = buildModel(instanceOf(plan));
    fc.pre((await byOneThread(model, { keepGoing: true, states: 500 })).ending !== "states");
    await agree(model, true);
  });
  await fc.assert(agrees, { numRuns: 60, seed: 1, endOnFailure: true });
});

test("the limit on states ends the search after the depth that passes it", async () => {
  expect(await byCluster(database, buildModel(commit(2)), { batch: 100, states: 2 })).toMatchObject(
    {
      ending: "states",
      depth: 2,
    },
  );
});

test.for<[string, (file: string, other: string) => void, RegExp]>([
  ["lost", (file) => rmSync(file), /No files found/],
  ["cut short", (file) => truncateSync(file, 100), /magic bytes/],
  [
    "replaced",
    (file, other) => copyFileSync(other, file),
    /is damaged: \d+ states were written, but 1 were read/,
  ],
])("a file that is %s is an error", async ([, damage, said]) => {
  const beforeJob = (job: Job, folder: string) => {
    if (job.kind !== "merge" || job.depth !== 2) return;
    damage(
      join(folder, job.successors.files[0]),
      join(folder, "states-1", readdirSync(join(folder, "states-1"))[0]),
    );
  };
  expect(
    (await byCluster(database, buildModel(commit(2)), { batch: 100, beforeJob })).ending,
  ).toMatch(said);
});
