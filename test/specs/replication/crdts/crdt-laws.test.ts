// Checks on all short runs that each CRDT's merge is a semilattice join, and that its updates are
// inflationary.
//
// That is, merging is commutative, associative and idempotent, and merging an updated state with
// its predecessor gives the updated state.
import assert from "node:assert/strict";
import { describe, expect, test } from "vitest";
import { counterType, joined } from "../../../../specs/replication/crdts/crdt-counter.ts";
import { registerType } from "../../../../specs/replication/crdts/crdt-register.ts";
import { sequenceType } from "../../../../specs/replication/crdts/crdt-sequence.ts";
import { setType } from "../../../../specs/replication/crdts/crdt-set.ts";
import type { StateBased } from "../../../../specs/replication/crdts/state-based.ts";

const sizes = { replicas: 2, updates: 4 };
const STEPS = 3;

interface Run<E> {
  /** The state of each replica, and how many updates it has made. */
  readonly replicas: readonly { readonly state: readonly E[]; readonly count: number }[];
  /** The distinct states of the run. Only states of the same run can be merged. */
  readonly states: readonly (readonly E[])[];
}

/** Every run of STEPS steps, each of which is an update or a merge at one of two replicas. */
const runsOf = <E, U extends string>(type: StateBased<E, U>): Run<E>[] => {
  const next = ({ replicas, states }: Run<E>): Run<E>[] =>
    replicas.flatMap(({ state, count }, i) => {
      const updated = type.updates.map((update) => ({
        state: type.update(state, update, { by: i + 1, count: count + 1 }),
        count: count + 1,
      }));
      const merged = { state: type.merge(state, replicas[1 - i].state), count };
      return [...updated, merged].map((replica) => ({
        replicas: replicas.with(i, replica),
        states: states.some((known) => JSON.stringify(known) === JSON.stringify(replica.state))
          ? states
          : [...states, replica.state],
      }));
    });
  const none = { state: [], count: 0 };
  let runs: Run<E>[] = [{ replicas: [none, none], states: [[]] }];
  for (let step = 0; step < STEPS; step++) runs = runs.flatMap(next);
  return runs;
};

/** The laws that are broken in some run. */
const findBrokenLaws = <E, U extends string>(
  type: StateBased<E, U>,
  merge = type.merge,
): string[] => {
  const laws = new Set<string>();
  const checkLaw = (law: string, one: readonly E[], other: readonly E[]) => {
    if (JSON.stringify(one) !== JSON.stringify(other)) laws.add(law);
  };
  for (const { states } of runsOf(type)) {
    for (const a of states) {
      checkLaw("idempotent", merge(a, a), a);
      for (const b of states) {
        const merged = merge(a, b);
        checkLaw("commutative", merged, merge(b, a));
        for (const c of states) checkLaw("associative", merge(merged, c), merge(a, merge(b, c)));
      }
    }
  }
  return [...laws].sort();
};

/** Returns the updates whose result is not at least the previous state. */
const findNonInflationaryUpdates = <E, U extends string>(type: StateBased<E, U>): string[] =>
  type.updates.filter((update) =>
    runsOf(type).some(({ replicas: [{ state, count }] }) => {
      const after = type.update(state, update, { by: 1, count: count + 1 });
      return JSON.stringify(type.merge(state, after)) !== JSON.stringify(after);
    }),
  );

describe.each([
  [
    "PN-counter",
    () => [
      findBrokenLaws(counterType({ ...sizes, decrements: true })),
      findNonInflationaryUpdates(counterType({ ...sizes, decrements: true })),
    ],
  ],
  [
    "last-writer-wins register",
    () => [findBrokenLaws(registerType(sizes)), findNonInflationaryUpdates(registerType(sizes))],
  ],
  [
    "observed-remove set",
    () => [findBrokenLaws(setType(sizes)), findNonInflationaryUpdates(setType(sizes))],
  ],
  [
    "sequence",
    () => [findBrokenLaws(sequenceType(sizes)), findNonInflationaryUpdates(sequenceType(sizes))],
  ],
])("%s", (_, laws) => {
  test("merges commute, associate and are idempotent, and updates only add", () => {
    expect(laws()).toEqual([[], []]);
  });
});

test("a merge that sums the counters is not idempotent", () => {
  const type = counterType(sizes);
  expect(findBrokenLaws(type, (one, other) => joined(one, other, (a, b) => a + b))).toEqual([
    "idempotent",
  ]);
});

test("a merge that keeps the last state is not commutative", () => {
  expect(findBrokenLaws(setType(sizes), (_, other) => [...other])).toEqual(["commutative"]);
});

describe("a sequence", () => {
  const type = sequenceType(sizes);
  type Text = Parameters<typeof type.merge>[0];
  const nameOf = ({ time, by }: Text[number]) => `${time}.${by}`;
  const visible = (text: Text) => text.filter(({ deleted }) => !deleted).map(nameOf);

  test("orders shared elements the same way on all replicas", () => {
    for (const { states } of runsOf(type)) {
      for (const one of states) {
        for (const other of states) {
          const common = (text: Text, of: Text) =>
            text.map(nameOf).filter((name) => of.map(nameOf).includes(name));
          assert.deepEqual(common(one, other), common(other, one));
        }
      }
    }
  });

  test("applies a local edit immediately at its position", () => {
    for (const { replicas } of runsOf(type)) {
      const [{ state, count }] = replicas;
      const edited = (update: (typeof type.updates)[number]) =>
        visible(type.update(state, update, { by: 1, count: count + 1 }));
      expect(edited("insert first").slice(1)).toEqual(visible(state));
      expect(edited("insert last").slice(0, -1)).toEqual(visible(state));
      expect(edited("delete first")).toEqual(visible(state).slice(1));
    }
  });
});
