import { afterEach, expect, test, vi } from "vitest";
import { BeyondBounds } from "../../../../checker/engines/real/beyond-bounds.ts";
import { RealGraph } from "../../../../checker/engines/real/real-graph.ts";
import { check } from "../../../../checker/index.ts";
import { ignoreSpecErrors } from "../../../../checker/model/call-spec.ts";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import { isLarge, listSeedsUntil, seedCount } from "../../../large.ts";
import { addRequests, generateElection, toInstance } from "../merged/random-election.ts";
import { decideRecovery } from "../merged/recovery-oracle.ts";
import { buildTermDesign, RECOVERY_TRAPS } from "../merged/recovery-traps.ts";
import { buildSpec, upload } from "./counter-designs.ts";

const isProved = (design: Instance<AnySpec>): boolean =>
  ignoreSpecErrors(() => {
    const model = buildModel(design);
    const task = new BeyondBounds(model).prove(model.liveness[0].name, 2_000);
    for (;;) {
      const { done, value } = task.next();
      if (done) return Array.isArray(value);
    }
  }) ?? false;

afterEach(() => void vi.restoreAllMocks());

test.for(Object.keys(RECOVERY_TRAPS))("the exact search does not assume that %s", (trap) => {
  expect(isProved(buildTermDesign(RECOVERY_TRAPS[trap](true)))).toBe(false);
});

test.for([
  "the end of the type ends a duel",
  "a request that needs a new term does no harm",
  "a timeout after the recovery does no harm",
  "a timeout after the recovery starts no livelock",
  "a request after the recovery starts no livelock",
])("the exact search proves the correct twin of: %s", (trap) => {
  expect(isProved(buildTermDesign(RECOVERY_TRAPS[trap](false)))).toBe(true);
});

test("the exact search proves no generated election that a separate search of its states refutes", () => {
  let proofs = 0;
  for (const seed of listSeedsUntil(isLarge ? seedCount(1_000) : 60, () => proofs >= 3)) {
    const election = generateElection(seed);
    const variant = seed % 2 === 0 ? election : addRequests(election, seed);
    if (!isProved(toInstance(variant))) continue;
    proofs++;
    const assumed = { takesTurns: false, omitsLaterRequests: true, omitsLaterTimeouts: true };
    expect(["recovers", "too large"], `seed ${seed}`).toContain(decideRecovery(variant, assumed));
  }
  expect(proofs).toBeGreaterThanOrEqual(3);
});

test("the reference engine refutes a proof that lacks a step beyond the bound", async () => {
  const { getSteps } = RealGraph.prototype;
  vi.spyOn(RealGraph.prototype, "getSteps").mockImplementation(function (this: RealGraph, state) {
    const steps = getSteps.call(this, state);
    return this.isWithin(state) ? steps : steps.filter(({ kind }) => kind.type !== "fault");
  });
  expect(await check(buildSpec(upload(false)))).toMatchObject({
    verdict: "error",
    message: expect.stringContaining("the reference engine takes other steps beyond the bounds"),
  });
});
