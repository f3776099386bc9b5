// A quorum register with compare-and-set: reads and writes use plain quorums, and only a
// compare-and-set pays for Paxos.
import { expect, test } from "vitest";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";
import * as quorumCas from "../../../../specs/replication/quorum-store/quorum-cas.instances.ts";
import { quorumCas as createSpec } from "../../../../specs/replication/quorum-store/quorum-cas.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(quorumCas);

test("swapsAreAtomic gives the same results in its form for sparsely numbered versions", () => {
  // The spec switches to a second form of the invariant when there are more than 10 versions.
  const [dense, sparse] = [10, 11].map((versions) =>
    createSpec({ replicas: 3, read: 2, write: 2, operations: 1, versions, values: 0 }),
  );
  const holds = (spec: typeof dense, state: object) =>
    (spec.invariants!.swapsAreAtomic as (state: object) => boolean)(state);

  // Build random states with only the fields that the invariant reads. `Tape` is a seeded source of
  // choices, and `choose(n)` is below n. The numbers are arbitrary.
  const draw = new Tape({ seed: 1 });
  const copies = [2, 4, 7, 9].map((version) => ({ version }));
  const drawVersion = () => copies[draw.choose(copies.length)].version;
  const drawReplica = () => {
    const [held, version] = [drawVersion(), drawVersion()].sort();
    return {
      version,
      promises: draw.chance(0.7) ? [{ held, version: held + 1 + draw.choose(4) }] : [],
    };
  };
  const states = Array.from({ length: 300 }, () => ({
    copies,
    replica: Object.fromEntries(dense.state.replica.keys.values.map((r) => [r, drawReplica()])),
    history: { swaps: [{ base: draw.choose(5), version: 5 + draw.choose(5) }] },
  }));

  // The states must include both outcomes, and the two forms must agree on each.
  const expected = states.map((state) => holds(dense, state));
  expect(new Set(expected).size).toBe(2);
  expect(states.map((state) => holds(sparse, state))).toEqual(expected);
});
