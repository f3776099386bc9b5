// The spec of orSet keeps tombstones and the library does not, so their states cannot be compared.
// Instead both get the same updates and merges, and must agree on the elements.
import { expect, test } from "vitest";
import { type OrSet, orSet } from "../../../../impl/replication/crdts/or-set.ts";
import { type Addition, setType } from "../../../../specs/replication/crdts/crdt-set.ts";

const sizes = { replicas: 2, updates: 4 };
const type = setType(sizes);

interface Copy {
  readonly actual: OrSet;
  readonly expected: readonly Addition[];
}
interface State {
  readonly replicas: readonly Copy[];
  readonly sent: readonly Copy[];
}

/** Searches every order of updates and merges for a copy on which the two disagree. */
const findDisagreement = (library: typeof orSet): Copy | undefined => {
  const states = new Map<string, State>();
  const visit = (state: State) => states.set(JSON.stringify(state), state);
  visit({
    replicas: Array(sizes.replicas).fill({ actual: library.empty, expected: [] }),
    sent: [],
  });
  for (const { replicas, sent } of states.values())
    for (const [i, { actual, expected }] of replicas.entries()) {
      if (library.has(actual, "x") !== expected.some(({ removed }) => !removed)) return replicas[i];
      for (const update of sent.length < sizes.updates ? type.updates : []) {
        const copy = {
          actual:
            update === "add" ? library.add(actual, `${i + 1}`, "x") : library.remove(actual, "x"),
          expected: type.update(expected, update, { by: i + 1, count: sent.length + 1 }),
        };
        visit({ replicas: replicas.with(i, copy), sent: [...sent, copy] });
      }
      for (const other of sent) {
        const copy = {
          actual: library.merge(actual, other.actual),
          expected: type.merge(expected, other.expected),
        };
        visit({ replicas: replicas.with(i, copy), sent });
      }
    }
  return undefined;
};

test("orSet has an element exactly when its spec does", () => {
  expect(findDisagreement(orSet)).toBeUndefined();
});

test("orSet disagrees with its spec if a removal forgets what was seen", () => {
  expect(findDisagreement({ ...orSet, remove: () => orSet.empty })).toBeDefined();
});
