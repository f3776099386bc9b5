/**
 * Linearizability of a register whose values are written more than once, so that a read may have found any of several writes: looks
 * for an order of the operations, and remembers from where there is none.
 *
 * Source: Wing and Gong, "Testing and Verifying Concurrent Objects", JPDC 17, 1993; Lowe, "Testing for Linearizability", 2017, for
 *         what is remembered.
 */
import type { Access } from "./accesses.ts";
import type { Budget } from "./budget.ts";
import { countBelow } from "./sorted.ts";

export type Found =
  | { readonly kind: "order" }
  /** No order reaches beyond the end of this operation. */
  | { readonly kind: "none"; readonly stuck: Access }
  | { readonly kind: "unknown" };

/** Where a search stands: the value, and which operations have taken effect. */
interface Place {
  readonly value: number;
  /** What had begun by then could have taken effect just before the value was written, so that nobody saw it. */
  readonly since: number;
  /** All certain operations up to here have, and of the later ones those that are listed. */
  readonly from: number;
  readonly beyond: readonly number[];
  /** Operations of unknown outcome that have, in ascending order. */
  readonly used: readonly number[];
  /** The last step was one of those. Overwriting its value with another of those would be pointless. */
  readonly isAfterUnknown: boolean;
}

/** The steps of unknown outcome from a place, which are listed only once the certain ones have failed. */
interface Postponed {
  readonly postponed: Place;
}

/** The cache is emptied at about this size. That costs time, but does not change the result. */
const MAX_CACHE_BYTES = 256 * 2 ** 20;
const BYTES_PER_PLACE = 300;

export const searchOrder = (accesses: readonly Access[], budget: Budget): Found => {
  const certain = accesses.filter(({ of }) => of.outcome === "ok");
  const unknown = new UnknownWrites(accesses.filter(({ of }) => of.outcome !== "ok"));
  const seen = new Map<string, Place[]>();
  const stack: (Place | Postponed)[] = [{ value: 0, since: -1, from: 0, beyond: [], used: [], isAfterUnknown: false }];
  let cacheBytes = 0;
  let stuck = certain[0];

  /** Certain operations that can take effect next: none that is left has ended before they begin. */
  const nextOf = ({ from, beyond }: Place): { readonly next: number[]; readonly limit: Access } => {
    const next: number[] = [];
    let limit = certain[from];
    for (let i = from; i < certain.length && certain[i].of.start < limit.of.end; i++) {
      if (beyond.includes(i)) continue;
      next.push(i);
      if (certain[i].of.end < limit.of.end) limit = certain[i];
    }
    return { next: next.filter((i) => certain[i].of.start < limit.of.end), limit };
  };

  const pushUnknownSteps = (place: Place): void => {
    const { next, limit } = nextOf(place);
    const available = unknown.listAvailable(place.used, limit.of.end);
    const expectedByCertain = new Set(next.map((i) => certain[i].reads));
    const expectedByUnknown = new Set(available.map(({ reads }) => reads));
    const steps = available.filter(
      ({ reads, writes }) => writes !== place.value && (reads === undefined ? !place.isAfterUnknown : reads === place.value),
    );
    // A step is useful only if the very next operation expects its value. Direct ways are pushed last, and so tried first.
    const indirect = steps.filter(({ writes }) => !expectedByCertain.has(writes) && expectedByUnknown.has(writes));
    const direct = steps.filter(({ writes }) => expectedByCertain.has(writes));
    direct.sort((a, b) => Number(b.reads === undefined) - Number(a.reads === undefined));
    for (const { id, reads, writes } of [...indirect, ...direct]) {
      const since = reads === undefined ? limit.of.end : place.since;
      stack.push({ ...place, value: writes, since, used: insertSorted(place.used, id), isAfterUnknown: true });
    }
  };

  for (let place = stack.pop(); place !== undefined; place = stack.pop()) {
    if (!budget.spend()) return { kind: "unknown" };
    if ("postponed" in place) {
      pushUnknownSteps(place.postponed);
      continue;
    }
    if (place.from === certain.length) return { kind: "order" };
    if (isKnown(seen, place)) continue;
    cacheBytes += BYTES_PER_PLACE + (place.isAfterUnknown ? 8 * place.used.length : 0);
    if (cacheBytes > MAX_CACHE_BYTES) {
      seen.clear();
      cacheBytes = 0;
    }
    const { next, limit } = nextOf(place);
    if (limit.of.end > stuck.of.end) stuck = limit;
    const { value } = place;
    // A read that finds its value changes nothing, and is best done at once.
    const read = next.find((i) => certain[i].writes === undefined && certain[i].reads === value);
    if (read !== undefined) {
      stack.push(without(place, read, value));
      continue;
    }
    if (!unknown.isEmpty) stack.push({ postponed: place });
    // The value has to change here. Whoever compares it comes before whoever only writes, since that costs nothing; then what the
    // operation that ends first has to find; then what ends first.
    const writers = next.filter((i) => certain[i].writes !== undefined && (certain[i].reads ?? value) === value);
    const wanted = limit.reads === value ? undefined : limit.reads;
    const turn = (i: number) => (certain[i].writes === wanted ? 0 : 1) + (certain[i].reads === undefined ? 2 : 0);
    writers.sort((one, other) => turn(other) - turn(one) || certain[other].of.end - certain[one].of.end);
    for (const i of writers) {
      // Nothing can come between a value and who compares it.
      const since = certain[i].reads === undefined ? limit.of.end : place.since;
      stack.push({ ...without(place, i, certain[i].writes as number), since });
    }
    // What has to come now, and could have come unseen, leaves the value to those who still want it.
    if (limit.reads === undefined && limit.of.start < place.since)
      stack.push(without(place, certain.indexOf(limit, place.from), value));
  }
  return { kind: "none", stuck };
};

const without = ({ since, from, beyond, used }: Place, done: number, value: number): Place => {
  const all = insertSorted(beyond, done);
  let skipped = 0;
  while (all[skipped] === from + skipped) skipped++;
  return { value, since, from: from + skipped, beyond: all.slice(skipped), used, isAfterUnknown: false };
};

const insertSorted = (sorted: readonly number[], value: number): number[] =>
  sorted.toSpliced(countBelow(sorted, value), 0, value);

const isSubset = (part: readonly number[], whole: readonly number[]): boolean => {
  if (part === whole) return true;
  if (part.length > whole.length) return false;
  let i = 0;
  for (const member of whole) {
    if (member === part[i]) i++;
    else if (member > part[i]) return false;
  }
  return i === part.length;
};

interface UnknownWrite {
  readonly id: number;
  readonly start: number;
  readonly reads: number | undefined;
  readonly writes: number;
}

/** Equal writes of unknown outcome are interchangeable, so they are used in the order of their starts, and have consecutive ids. */
class UnknownWrites {
  private readonly kinds: UnknownWrite[][];

  constructor(accesses: readonly Access[]) {
    const kinds = new Map<string, Access[]>();
    for (const access of accesses) {
      const name = `${access.reads} ${access.writes}`;
      const kind = kinds.get(name);
      if (kind) kind.push(access);
      else kinds.set(name, [access]);
    }
    let id = 0;
    this.kinds = [...kinds.values()].map((kind) =>
      kind.map(({ of, reads, writes = 0 }) => ({ id: id++, start: of.start, reads, writes })),
    );
  }

  get isEmpty(): boolean {
    return this.kinds.length === 0;
  }

  /** The first unused write of each kind, if it had started by `time`. */
  listAvailable(used: readonly number[], time: number): UnknownWrite[] {
    const available: UnknownWrite[] = [];
    for (const kind of this.kinds) {
      if (kind[0].start > time) break;
      const next = kind[countBelow(used, kind[0].id + kind.length) - countBelow(used, kind[0].id)];
      if (next && next.start <= time) available.push(next);
    }
    return available;
  }
}

/** Whether the search has been here, with no less that could have come unseen, and having assumed no more of what is not known. */
const isKnown = (seen: Map<string, Place[]>, place: Place): boolean => {
  const { value, since, from, beyond, used } = place;
  const key = `${value},${from},${beyond.join()}`;
  const before = seen.get(key);
  if (!before) seen.set(key, [place]);
  else if (before.some((other) => other.since >= since && isSubset(other.used, used))) return true;
  else before.push(place);
  return false;
};
