/**
 * The observed-remove set: a removal affects only the additions that its replica has observed.
 *
 * Each addition has a unique tag, called a dot: the replica and its number of updates so far. A removal leaves a tombstone for
 * each addition that it removes. So an addition wins over a concurrent removal, and a removed element can be added again. This
 * suits a shopping cart or a membership list, where a lost addition is worse than a lost removal.
 *
 * The replicas, network and properties are defined in state-based.ts.
 *
 * Source:     Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 *             Types", INRIA RR-7506, 2011, section 3.3.5, and 3.3.2 for the two-phase set, which has one tombstone for each element.
 * Simplified: The set can hold one element, since operations on different elements are independent. Tombstones are kept
 *             forever, since an old state may arrive at any time.
 */
import { boolean, range, record } from "../../language/index.ts";
import { type Dot, type Sizes, type StateBased, stateBased } from "./state-based.ts";

export interface ObservedRemoveSet extends Sizes {
  /** Gives all additions the same tag. This makes a two-phase set, in which a removal is permanent. */
  readonly twoPhase?: boolean;
}

export interface Addition extends Dot {
  readonly removed: boolean;
}

const isSame = (one: Dot, other: Dot) => one.by === other.by && one.count === other.count;

/** Returns the union of two sets of additions. An addition is removed if it is removed in either. */
const union = (one: readonly Addition[], other: readonly Addition[]): Addition[] => {
  const all = [...one, ...other.filter((dot) => !one.some((each) => isSame(each, dot)))];
  return all
    .map((dot) => ({ ...dot, removed: [...one, ...other].some((each) => isSame(each, dot) && each.removed) }))
    .sort((a, b) => a.by - b.by || a.count - b.count);
};

export const setType = ({
  replicas,
  updates,
  twoPhase = false,
}: ObservedRemoveSet): StateBased<Addition, "add" | "remove"> => ({
  entry: record({ by: range(0, replicas), count: range(0, updates), removed: boolean }),
  atMost: updates,
  updates: ["add", "remove"],
  update: (state, does, dot) => {
    if (does === "remove") return state.map((addition) => ({ ...addition, removed: true }));
    return union(state, [{ ...(twoPhase ? { by: 0, count: 0 } : dot), removed: false }]);
  },
  merge: union,
  /** The element is in the set exactly if the replica has seen an addition that none of the removals it has seen observed. */
  isRight: (state, seen) =>
    state.some(({ removed }) => !removed) ===
    seen.some(
      (addition) =>
        addition.does === "add" &&
        !seen.some((removal) => removal.does === "remove" && removal.after.includes(addition.number)),
    ),
});

export const crdtSet = (constants: ObservedRemoveSet) => stateBased("crdt-set", constants, setType(constants));
