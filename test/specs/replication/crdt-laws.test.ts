// The merge of each data type is the join of a semilattice, and updates only go up in it: tried on all states of all short runs.
import { describe, expect, test } from "vitest";
import { counterType, joined } from "../../../specs/replication/crdts/crdt-counter.ts";
import { registerType } from "../../../specs/replication/crdts/crdt-register.ts";
import { sequenceType } from "../../../specs/replication/crdts/crdt-sequence.ts";
import { setType } from "../../../specs/replication/crdts/crdt-set.ts";
import type { StateBased } from "../../../specs/replication/crdts/state-based.ts";

const sizes = { replicas: 2, updates: 4 };
const STEPS = 3;

interface Run<E> {
  /** The state of each replica, and how many updates it has made. */
  readonly replicas: readonly { readonly state: readonly E[]; readonly count: number }[];
  /** All states that there were: only these can ever meet. */
  readonly states: readonly (readonly E[])[];
}

/** Every run of STEPS steps, each of which is an update or a merge at one of two replicas. */
const runsOf = <E, U extends string>(type: StateBased<E, U>): Run<E>[] => {
  const next = ({ replicas, states }: Run<E>): Run<E>[] =>
    replicas.flatMap(({ state, count }, i) => {
      const updated = type.updates.map((does) => ({
        state: type.update(state, does, { by: i + 1, count: count + 1 }),
        count: count + 1,
      }));
      const merged = { state: type.merge(state, replicas[1 - i].state), count };
      return [...updated, merged].map((replica) => ({
        replicas: replicas.with(i, replica),
        states: [...states, replica.state],
      }));
    });
  const none = { state: [], count: 0 };
  let runs: Run<E>[] = [{ replicas: [none, none], states: [[]] }];
  for (let step = 0; step < STEPS; step++) runs = runs.flatMap(next);
  return runs;
};

/** The laws that are broken in some run. */
const broken = <E, U extends string>(type: StateBased<E, U>, merge = type.merge): string[] => {
  const laws = new Set<string>();
  const hold = (law: string, one: readonly E[], other: readonly E[]) => {
    if (JSON.stringify(one) !== JSON.stringify(other)) laws.add(law);
  };
  for (const { states } of runsOf(type)) {
    for (const a of states) {
      hold("idempotent", merge(a, a), a);
      for (const b of states) {
        hold("commutative", merge(a, b), merge(b, a));
        for (const c of states) hold("associative", merge(merge(a, b), c), merge(a, merge(b, c)));
      }
    }
  }
  return [...laws].sort();
};

/** The updates after which the state before is not below the state after. */
const shrinking = <E, U extends string>(type: StateBased<E, U>): string[] =>
  type.updates.filter((does) =>
    runsOf(type).some(({ replicas: [{ state, count }] }) => {
      const after = type.update(state, does, { by: 1, count: count + 1 });
      return JSON.stringify(type.merge(state, after)) !== JSON.stringify(after);
    }),
  );

describe.each([
  [
    "PN-counter",
    () => [
      broken(counterType({ ...sizes, decrements: true })),
      shrinking(counterType({ ...sizes, decrements: true })),
    ],
  ],
  [
    "last-writer-wins register",
    () => [broken(registerType(sizes)), shrinking(registerType(sizes))],
  ],
  ["observed-remove set", () => [broken(setType(sizes)), shrinking(setType(sizes))]],
  ["sequence", () => [broken(sequenceType(sizes)), shrinking(sequenceType(sizes))]],
])("%s", (_, laws) => {
  test("merges commute, associate and are idempotent, and updates only add", () => {
    expect(laws()).toEqual([[], []]);
  });
});

test("a counter that adds up when it merges is not idempotent", () => {
  const type = counterType(sizes);
  expect(broken(type, (one, other) => joined(one, other, (a, b) => a + b))).toEqual(["idempotent"]);
});

test("to keep the state that arrives last is not commutative", () => {
  expect(broken(setType(sizes), (_, other) => [...other])).toEqual(["commutative"]);
});

describe("a sequence", () => {
  const type = sequenceType(sizes);
  type Text = Parameters<typeof type.merge>[0];
  const nameOf = ({ time, by }: Text[number]) => `${time}.${by}`;
  const shown = (text: Text) => text.filter(({ deleted }) => !deleted).map(nameOf);

  test("orders what two replicas have in common alike, whatever else they have seen", () => {
    for (const { states } of runsOf(type)) {
      for (const one of states) {
        for (const other of states) {
          const common = (text: Text, of: Text) =>
            text.map(nameOf).filter((name) => of.map(nameOf).includes(name));
          expect(common(one, other)).toEqual(common(other, one));
        }
      }
    }
  });

  test("shows at once what was edited, where it was edited", () => {
    for (const { replicas } of runsOf(type)) {
      const [{ state, count }] = replicas;
      const edited = (does: (typeof type.updates)[number]) =>
        shown(type.update(state, does, { by: 1, count: count + 1 }));
      expect(edited("insert first").slice(1)).toEqual(shown(state));
      expect(edited("insert last").slice(0, -1)).toEqual(shown(state));
      expect(edited("delete first")).toEqual(shown(state).slice(1));
    }
  });
});
