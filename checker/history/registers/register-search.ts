/**
 * Linearizability of a register whose values are written more than once, so that a read may have found any of several writes: looks
 * for an order of the operations, and remembers from where there is none.
 *
 * Source: Wing and Gong, "Testing and Verifying Concurrent Objects", JPDC 17, 1993; Lowe, "Testing for Linearizability", 2017, for
 *         what is remembered.
 */

import { countBelow } from "../search/binary-search.ts";
import type { Budget } from "../search/budget.ts";
import type { Access } from "./accesses.ts";

export type RegisterSearchResult =
  | { readonly kind: "order" }
  /** No order reaches beyond the end of this operation. */
  | { readonly kind: "none"; readonly stuck: Access }
  | { readonly kind: "unknown" };

/** Where a search stands: the value, and which operations have taken effect. */
interface Configuration {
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

/** The cache is emptied at about this size. That costs time, but does not change the result. */
const MAX_CACHE_BYTES = 256 * 2 ** 20;
const BYTES_PER_CONFIGURATION = 300;

/** Stands for the value that a write expects, and for the one that a read writes. */
const NONE = -1;

export const searchOrder = (accesses: readonly Access[], budget: Budget): RegisterSearchResult =>
  new RegisterSearch(accesses).run(budget);

/** A place whose certain steps are being tried, and then those of unknown outcome. */
interface Choice {
  readonly configuration: Configuration;
  readonly next: readonly number[];
  /** The operation of `next` that ends first. */
  readonly limit: number;
  /** Certain writes that are still to be tried, last first. */
  readonly writers: number[];
  /** Listed only once the certain steps have failed. */
  unknownSteps: UnknownWrite[] | undefined;
}

class RegisterSearch {
  private readonly certain: readonly Access[];
  private readonly starts: Int32Array;
  private readonly ends: Int32Array;
  private readonly reads: Int32Array;
  private readonly writes: Int32Array;
  private readonly unknown: UnknownWrites;
  private readonly cache = new Map<number, Configuration[]>();
  private cacheBytes = 0;
  private stuck = 0;

  constructor(accesses: readonly Access[]) {
    const certain = accesses.filter(({ operation: of }) => of.outcome === "ok");
    this.certain = certain;
    this.starts = new Int32Array(certain.map(({ operation: of }) => of.start));
    this.ends = new Int32Array(certain.map(({ operation: of }) => of.end));
    this.reads = new Int32Array(certain.map(({ reads }) => reads ?? NONE));
    this.writes = new Int32Array(certain.map(({ writes }) => writes ?? NONE));
    this.unknown = new UnknownWrites(accesses.filter(({ operation: of }) => of.outcome !== "ok"));
  }

  run(budget: Budget): RegisterSearchResult {
    const choices: Choice[] = [];
    let place: Configuration | undefined = {
      value: 0,
      since: -1,
      from: 0,
      beyond: [],
      used: [],
      isAfterUnknown: false,
    };
    while (budget.spend()) {
      if (place) {
        if (place.from === this.certain.length) return { kind: "order" };
        place = this.enter(place, choices);
      } else if (choices.length === 0) {
        return { kind: "none", stuck: this.certain[this.stuck] };
      } else {
        place = this.takeStep(choices[choices.length - 1]);
        if (!place) choices.pop();
      }
    }
    return { kind: "unknown" };
  }

  /** Returns the next place if there is nothing to choose. Otherwise adds a choice, unless the search has been here. */
  private enter(place: Configuration, choices: Choice[]): Configuration | undefined {
    const { starts, ends, reads, writes } = this;
    const { value, from, beyond } = place;
    // An operation can take effect next if none that is left has ended before it began.
    const next: number[] = [];
    let limit = from;
    for (let i = from, skipped = 0; i < starts.length && starts[i] < ends[limit]; i++) {
      if (skipped < beyond.length && beyond[skipped] === i) {
        skipped++;
        continue;
      }
      // A read that finds its value changes nothing, and is best done at once.
      if (writes[i] === NONE && reads[i] === value) return advance(place, i, value, place.since);
      next.push(i);
      if (ends[i] < ends[limit]) limit = i;
    }
    if (!this.visit(place)) return undefined;
    if (ends[limit] > ends[this.stuck]) this.stuck = limit;
    choices.push({
      configuration: place,
      next,
      limit,
      writers: this.listWriters(place, next, limit),
      unknownSteps: undefined,
    });
    // What has to come now, and could have come unseen, leaves the value to those who still want it.
    return reads[limit] === NONE && starts[limit] < place.since
      ? advance(place, limit, value, place.since)
      : undefined;
  }

  /**
   * The value has to change here. Whoever compares it comes before whoever only writes, since that costs nothing; then what the
   * operation that ends first has to find; then what ends first.
   */
  private listWriters({ value }: Configuration, next: readonly number[], limit: number): number[] {
    const { ends, reads, writes } = this;
    const wanted = reads[limit] === value ? NONE : reads[limit];
    const turn = (i: number) => (writes[i] === wanted ? 0 : 1) + (reads[i] === NONE ? 2 : 0);
    return next
      .filter((i) => writes[i] !== NONE && (reads[i] === NONE || reads[i] === value))
      .sort((a, b) => turn(b) - turn(a) || ends[b] - ends[a]);
  }

  private takeStep(choice: Choice): Configuration | undefined {
    const { configuration: place, limit } = choice;
    const writer = choice.writers.pop();
    // Nothing can come between a value and who compares it.
    if (writer !== undefined)
      return advance(
        place,
        writer,
        this.writes[writer],
        this.reads[writer] === NONE ? this.ends[limit] : place.since,
      );
    choice.unknownSteps ??= this.listUnknownSteps(choice);
    const step = choice.unknownSteps.pop();
    if (!step) return undefined;
    return {
      value: step.writes,
      since: step.reads === NONE ? this.ends[limit] : place.since,
      from: place.from,
      beyond: place.beyond,
      used: insertSorted(place.used, step.id),
      isAfterUnknown: true,
    };
  }

  /** A step is useful only if the very next operation expects its value. Direct ways are listed last, and so tried first. */
  private listUnknownSteps({ configuration: place, next, limit }: Choice): UnknownWrite[] {
    const available = this.unknown.listAvailable(place.used, this.ends[limit]);
    const indirect: UnknownWrite[] = [];
    const direct: UnknownWrite[] = [];
    for (const step of available) {
      const { reads, writes } = step;
      if (writes === place.value || (reads === NONE ? place.isAfterUnknown : reads !== place.value))
        continue;
      if (!next.some((i) => this.reads[i] === writes)) {
        if (available.some((other) => other.reads === writes)) indirect.push(step);
      } else if (reads === NONE) direct.unshift(step);
      else direct.push(step);
    }
    return indirect.concat(direct);
  }

  /** Returns false if the search has been here, with no less that could have come unseen, and having assumed no more. */
  private visit(place: Configuration): boolean {
    let hash = Math.imul(place.from, 0x9e3779b1) + place.value;
    for (const i of place.beyond) hash = Math.imul(hash, 0x01000193) ^ i;
    // Small integers are the fastest keys of a Map.
    hash >>= 2;
    const visited = this.cache.get(hash);
    if (!visited) this.cache.set(hash, [place]);
    else if (visited.some((other) => covers(other, place))) return false;
    else visited.push(place);
    this.cacheBytes += BYTES_PER_CONFIGURATION + (place.isAfterUnknown ? 8 * place.used.length : 0);
    if (this.cacheBytes > MAX_CACHE_BYTES) {
      this.cache.clear();
      this.cacheBytes = 0;
    }
    return true;
  }
}

const covers = (earlier: Configuration, place: Configuration): boolean =>
  earlier.value === place.value &&
  earlier.from === place.from &&
  earlier.since >= place.since &&
  earlier.beyond.length === place.beyond.length &&
  isSubset(earlier.beyond, place.beyond) &&
  isSubset(earlier.used, place.used);

const advance = (
  { from, beyond, used }: Configuration,
  done: number,
  value: number,
  since: number,
): Configuration => {
  if (done !== from)
    return { value, since, from, beyond: insertSorted(beyond, done), used, isAfterUnknown: false };
  let skipped = 0;
  while (skipped < beyond.length && beyond[skipped] === from + 1 + skipped) skipped++;
  return {
    value,
    since,
    from: from + 1 + skipped,
    beyond: beyond.slice(skipped),
    used,
    isAfterUnknown: false,
  };
};

const insertSorted = (sorted: readonly number[], value: number): number[] =>
  sorted.toSpliced(countBelow(sorted, value), 0, value);

const isSubset = (part: readonly number[], whole: readonly number[]): boolean => {
  if (part === whole) return true;
  if (part.length > whole.length) return false;
  let i = 0;
  for (const member of whole) {
    if (i === part.length) return true;
    if (member === part[i]) i++;
    else if (member > part[i]) return false;
  }
  return i === part.length;
};

interface UnknownWrite {
  readonly id: number;
  readonly start: number;
  readonly reads: number;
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
      kind.map(({ operation: of, reads = NONE, writes = 0 }) => ({
        id: id++,
        start: of.start,
        reads,
        writes,
      })),
    );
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
