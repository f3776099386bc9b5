/**
 * An observed-remove set of texts: a removal takes away only the additions that its replica has seen. An element that is added and
 * removed at the same time stays, and what was removed can be added again.
 *
 * Each addition has a number of its replica. A state says up to which number it has seen the additions of each replica, so an
 * addition that was seen and is not there was removed. Removed elements take no space.
 *
 * States are immutable and plain JSON. A replica that has lost its state must take a new name: it would number its additions as before.
 *
 * Source: Bieniusa et al., "An Optimized Conflict-free Replicated Set", INRIA RR-8083, 2012.
 * Spec:   specs/replication/crdts/crdt-set.ts, which keeps what was removed.
 */
import {
  assertReplicaName,
  getOwn,
  mergeRecords,
  type SortedRecord,
  toSortedRecord,
} from "./sorted-record.ts";

export interface OrSet {
  /** The number of the last addition that was seen of each replica. */
  readonly seen: SortedRecord<number>;
  /** For each element, the last addition of each replica that was not removed. */
  readonly elements: SortedRecord<SortedRecord<number>>;
}

const empty: OrSet = { seen: {}, elements: {} };

const assertStrings = (elements: readonly string[]): void => {
  const wrong = elements.find((element) => typeof element !== "string");
  if (wrong !== undefined)
    throw new TypeError(
      `an element is ${JSON.stringify(wrong)}. Give texts, such as the ids of things.`,
    );
};

/** Adds elements. To add many, pass them together: each call copies the set. */
const add = ({ seen, elements }: OrSet, replica: string, ...added: readonly string[]): OrSet => {
  assertReplicaName(replica);
  assertStrings(added);
  if (added.length === 0) return { seen, elements };
  const number = (getOwn(seen, replica) ?? 0) + 1;
  return {
    seen: toSortedRecord(Object.entries({ ...seen, [replica]: number })),
    elements: toSortedRecord(
      new Map([
        ...Object.entries(elements),
        ...added.map((element) => [element, { [replica]: number }] as const),
      ]),
    ),
  };
};

/** Removes elements, as far as they are there. */
const remove = ({ seen, elements }: OrSet, ...removed: readonly string[]): OrSet => {
  assertStrings(removed);
  const gone = new Set(removed);
  return {
    seen,
    elements: toSortedRecord(Object.entries(elements).filter(([element]) => !gone.has(element))),
  };
};

const has = ({ elements }: OrSet, element: string): boolean => Object.hasOwn(elements, element);

/** The elements, in an order that is the same at all replicas. */
const value = ({ elements }: OrSet): string[] => Object.keys(elements);

const merge = (one: OrSet, other: OrSet): OrSet => {
  /** An addition that one side lacks is new to it, or was removed there. */
  const kept = (
    a: number | undefined,
    b: number | undefined,
    replica: string,
  ): number | undefined => {
    if (a === b) return a;
    if (a !== undefined && a > (getOwn(other.seen, replica) ?? 0)) return a;
    return b !== undefined && b > (getOwn(one.seen, replica) ?? 0) ? b : undefined;
  };
  return {
    seen: mergeRecords(one.seen, other.seen, (a = 0, b = 0) => Math.max(a, b)),
    elements: mergeRecords(one.elements, other.elements, (a = {}, b = {}) => {
      const additions = mergeRecords(a, b, kept);
      return Object.keys(additions).length === 0 ? undefined : additions;
    }),
  };
};

export const orSet = { empty, add, remove, has, value, merge } as const;
