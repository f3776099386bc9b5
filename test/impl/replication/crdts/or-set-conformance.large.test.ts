// The set keeps no tombstones, and its spec does. So both make the same updates and merges, and must agree on what is in the set.
import { expect, test } from "vitest";
import { type OrSet, orSet } from "../../../../impl/replication/crdts/or-set.ts";
import { type Addition, setType } from "../../../../specs/replication/crdts/crdt-set.ts";

const sizes = { replicas: 2, updates: 4 };
const type = setType(sizes);

interface Copy {
  readonly ours: OrSet;
  readonly specified: readonly Addition[];
}
interface State {
  readonly replicas: readonly Copy[];
  readonly sent: readonly Copy[];
}

/** Searches every order of updates and merges for a copy on which the two disagree. */
const disagreement = (library: typeof orSet): Copy | undefined => {
  const states = new Map<string, State>();
  const reach = (state: State) => states.set(JSON.stringify(state), state);
  reach({ replicas: Array(sizes.replicas).fill({ ours: library.empty, specified: [] }), sent: [] });
  for (const { replicas, sent } of states.values())
    for (const [i, { ours, specified }] of replicas.entries()) {
      if (library.has(ours, "x") !== specified.some(({ removed }) => !removed)) return replicas[i];
      for (const does of sent.length < sizes.updates ? type.updates : []) {
        const copy = {
          ours: does === "add" ? library.add(ours, `${i + 1}`, "x") : library.remove(ours, "x"),
          specified: type.update(specified, does, { by: i + 1, count: sent.length + 1 }),
        };
        reach({ replicas: replicas.with(i, copy), sent: [...sent, copy] });
      }
      for (const other of sent) {
        const copy = {
          ours: library.merge(ours, other.ours),
          specified: type.merge(specified, other.specified),
        };
        reach({ replicas: replicas.with(i, copy), sent });
      }
    }
  return undefined;
};

test("the set has an element exactly when its spec has", () => {
  expect(disagreement(orSet)).toBeUndefined();
});

test("not if a removal forgets what was seen", () => {
  expect(disagreement({ ...orSet, remove: () => orSet.empty })).toBeDefined();
});
