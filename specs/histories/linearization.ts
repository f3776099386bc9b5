// Maintains a linearization of a register's operations while they return one by one.
//
// A new result can usually be explained by reordering only the last few operations. So the search starts with an empty window
// at the end of the order, and doubles it until it finds an order or can show that there is none. Within a window, it is the
// depth-first search of Wing and Gong, with the memoization of Lowe ("Testing for Linearizability", 2017).

/** An operation, reduced to what it does to the register. A read needs a value, and leaves the same one. */
export interface Access {
  readonly op: number;
  /** Whether the register must hold `needs` beforehand. It is false for a put. */
  readonly hasNeed: boolean;
  readonly needs: number;
  readonly leaves: number;
  /** One operation precedes another if its `to` is at most the other's `from`. */
  readonly from: number;
  /** Null for a write that has not returned, and so may be left out. */
  readonly to: number | null;
}

/** The new order: the first `kept` operations of the old one, and then `rest`. */
export interface Reordering {
  readonly kept: number;
  readonly rest: readonly Access[];
}

/** `undecided` means that there were too many orders to try. */
type Failure = "impossible" | "undecided";

const INITIAL_VALUE = 0;
/** The number of positions that the search of one window may visit. */
const MAX_POSITIONS = 500_000;
/** From this size on, a window without an order is worth a scan of all operations, which may show that none can exist. */
const MIN_REFUTED_WINDOW = 128;

/**
 * Finds an order with `added` and without the pending write `removed`. It may also use the `unordered` writes, which are
 * pending and not in `order`.
 */
export const reorder = (
  order: readonly Access[],
  unordered: readonly Access[],
  removed: number | undefined,
  added: Access | undefined,
): Reordering | Failure => {
  const isRemoved = ({ op, to }: Access) => op === removed && to === null;
  const others = added === undefined ? unordered : [...unordered, added];
  const listFrom = (start: number) => [...order.slice(start).filter((access) => !isRemoved(access)), ...others];
  let size = removed === undefined ? 0 : order.length - order.findLastIndex(isRemoved);
  for (; ; size = Math.max(2, 2 * size)) {
    const kept = Math.max(0, order.length - size);
    const rest = findOrder(listFrom(kept), kept === 0 ? INITIAL_VALUE : order[kept - 1].leaves);
    if (typeof rest !== "string") return { kept, rest };
    if (kept === 0) return rest;
    if (size >= MIN_REFUTED_WINDOW && isRefuted(listFrom(0), order[kept].from)) return "impossible";
    if (rest === "undecided") return rest;
  }
};

/** Whether the operations that began from this time on have no order, whatever those before them did. */
const isRefuted = (accesses: readonly Access[], time: number): boolean => {
  const relaxed = accesses
    .filter(({ to }) => to === null || to > time)
    .map((access) => (access.from < time ? { ...access, to: null } : access));
  return findOrder(relaxed, undefined) === "impossible";
};

/** A point in the search: some operations have been ordered. */
interface Position {
  /** The register's value. Undefined stands for any. */
  readonly value: number | undefined;
  /** The operations that may come next, as indexes into those that are sorted by `from`. */
  readonly open: readonly number[];
  /** The index of the first operation that has not been open yet. */
  readonly next: number;
  readonly last: Access | undefined;
  readonly previous: Position | undefined;
}

const isRead = ({ hasNeed, needs, leaves }: Access) => hasNeed && needs === leaves;

/** Orders all operations that have returned, and those of the others that they need. */
const findOrder = (accesses: readonly Access[], initial: number | undefined): readonly Access[] | Failure => {
  const needed = new Set(accesses.filter(({ hasNeed }) => hasNeed).map(({ needs }) => needs));
  const sorted = accesses
    .filter((access) => access.to !== null || (needed.has(access.leaves) && !isRead(access)))
    .sort((one, other) => one.from - other.from);
  const endOf = (index: number) => sorted[index].to ?? Number.MAX_SAFE_INTEGER;

  /** Opens the operations that no unordered one precedes. */
  const createPosition = (open: number[], previous?: Position, last?: Access): Position => {
    let next = previous?.next ?? 0;
    let deadline = open.reduce((earliest, index) => Math.min(earliest, endOf(index)), Number.MAX_SAFE_INTEGER);
    for (; next < sorted.length && sorted[next].from < deadline; next++) {
      open.push(next);
      deadline = Math.min(deadline, endOf(next));
    }
    return { value: last ? last.leaves : initial, open, next, last, previous };
  };

  /** Lists the operations that are worth trying next, the most urgent last. */
  const listChoices = ({ value, open, last }: Position): number[] => {
    // A pending write is ordered only for the sake of an operation that needs its value.
    const allowsPut = last?.to !== null;
    const fitting = open.filter((index) =>
      sorted[index].hasNeed ? (value ?? sorted[index].needs) === sorted[index].needs : allowsPut,
    );
    // A read changes nothing, so it never helps to postpone one.
    const read = value === undefined ? undefined : fitting.find((index) => isRead(sorted[index]));
    return read === undefined ? fitting.sort((one, other) => endOf(other) - endOf(one)) : [read];
  };

  const visited = new Set<string>();
  const stack = [createPosition([])];
  for (let position = stack.pop(); position !== undefined; position = stack.pop()) {
    const { value, open, next, last } = position;
    if (open.every((index) => sorted[index].to === null)) return listOrder(position);
    const key = `${value} ${last?.to === null} ${next} ${open}`;
    if (visited.has(key)) continue;
    if (visited.add(key).size > MAX_POSITIONS) return "undecided";
    for (const chosen of listChoices(position)) {
      const others = open.filter((index) => index !== chosen);
      stack.push(createPosition(others, position, sorted[chosen]));
    }
  }
  return "impossible";
};

const listOrder = (end: Position): Access[] => {
  const reversed: Access[] = [];
  for (let at: Position | undefined = end; at?.last !== undefined; at = at.previous) reversed.push(at.last);
  return reversed.reverse();
};
