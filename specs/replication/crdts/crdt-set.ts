/**
 * The observed-remove set: a removal takes away only what its replica has seen to be added.
 *
 * Each addition has a name of its own, a dot: the replica, and how many updates it has made. A removal leaves a tombstone for
 * each addition that it takes away. So an addition that is concurrent with a removal stays, and what was removed can be added
 * again. That suits a shopping cart or a list of members, where a lost addition is worse than a lost removal.
 *
 * The replicas, their network and the properties are those of state-based.ts.
 *
 * Source:     Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 *             Types", INRIA RR-7506, 2011, section 3.3.5, and 3.3.2 for the two-phase set, which has one tombstone for each element.
 * Simplified: The set can hold one element: what is done to one has no effect on another. Tombstones stay for ever, since
 *             an old state may arrive at any time.
 */
import { boolean, range, record } from "../../language/index.ts";
import { type Dot, type Sizes, type StateBased, stateBased } from "./state-based.ts";

export interface ObservedRemoveSet extends Sizes {
  /** All additions have the same name: a two-phase set, in which what was removed is gone for good. */
  readonly twoPhase?: boolean;
}

export interface Addition extends Dot {
  readonly removed: boolean;
}

const isSame = (one: Dot, other: Dot) => one.by === other.by && one.count === other.count;

/** All additions of both, each once, and removed if it is in either. */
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
  /** The element is in the set if an addition was seen, and no removal that had seen this addition. */
  isRight: (state, seen) =>
    state.some(({ removed }) => !removed) ===
    seen.some(
      (addition) =>
        addition.does === "add" &&
        !seen.some((removal) => removal.does === "remove" && removal.after.includes(addition.number)),
    ),
});

export const crdtSet = (constants: ObservedRemoveSet) => stateBased("crdt-set", constants, setType(constants));
