import { expect, test } from "vitest";
import { isLarge, listSeedsUntil, seedCount } from "../../../../large.ts";
import { addRequests, generateElection, toInstance } from "../merged/random-election.ts";
import { decideRecovery } from "../merged/recovery-oracle.ts";
import { isProved } from "./exact-proof.ts";

/** What the proof covers. Part 3 of exact-recovery.ts ends with the types. */
const assumed = {
  takesTurns: false,
  omitsLaterRequests: true,
  omitsLaterTimeouts: true,
  mayEndAfterRecovery: true,
};

test("an election whose leaders keep stepping down is proved, although its later terms leave the types", () => {
  const election = generateElection(6_248_870);
  expect(isProved(toInstance(election), 500)).toBe(true);
  expect(decideRecovery(election, assumed)).toBe("recovers");
  expect(decideRecovery(election, { ...assumed, mayEndAfterRecovery: false })).toBe(
    "leaves the types",
  );
});

test("the exact search proves no generated election that a separate search of its states refutes", () => {
  let proofs = 0;
  for (const seed of listSeedsUntil(isLarge ? seedCount(300) : 20, () => proofs >= 3)) {
    const election = generateElection(seed);
    const variant = seed % 2 === 0 ? election : addRequests(election, seed);
    if (!isProved(toInstance(variant), 500)) continue;
    proofs++;
    expect(["recovers", "too large"], `seed ${seed}`).toContain(decideRecovery(variant, assumed));
  }
  expect(proofs).toBeGreaterThanOrEqual(3);
});
