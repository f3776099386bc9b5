// The text of how states enter the table: one that is staged, or a whole batch.

import type { Layout } from "../encoding/layout.ts";
import type { ArenaSource } from "./arena-source.ts";
import { hashSource, repeatSource } from "./words-source.ts";

/** What differs between the kinds of index. The state is `B[o..]`, and its hash `h`. */
export interface IndexFragments {
  /** The slot where the state is looked for first. */
  readonly home: string;
  /** Adds to `sum` what else the insertion of `n` states will read. */
  readonly touch: string;
  /** Moves `slot` on to a free one, unless the state is known. */
  find(ifKnown: (index: string) => string): string;
  /** Makes the slot lead to the state at `count`. */
  readonly enter: string;
}

/** Reads in one round of a loop: the less there is between them, the more of them are on their way from memory together. */
const PREFETCH_UNROLL = 8;

/** The loops take the kernel's variables as arguments, which V8 keeps in registers. It would read the variables in every round. */
export const insertSource = (
  words: number,
  { home, touch, find, enter }: IndexFragments,
  arena: ArenaSource,
): string => `
  function readHomes(n, H, T, mask) {
    let sum = 0, j = 0, h = 0;
    for (; j + ${PREFETCH_UNROLL} <= n; j += ${PREFETCH_UNROLL}) { ${repeatSource(PREFETCH_UNROLL, (i) => `h = H[j + ${i}]; sum ^= T[${home}];`, " ")} }
    for (; j < n; j++) { h = H[j]; sum ^= T[${home}]; }
    return sum;
  }
  function fetch(n, H, T, A, mask, count) {
    let sum = readHomes(n, H, T, mask);
    ${touch}
    return sum;
  }
  function touch() { touched ^= fetch(staged, H, T, A, mask, count); }
  function insert(j, parent) {
    const o = j * ${words}, h = H[j];
    let slot = ${home}, passed = 0;
    ${find((index) => `return ${index};`)}
    if (count >= most) { isFull = true; return -1; }
    ${arena.makeRoom}
    ${arena.append}
    ${enter}
    if (++count > mostInTable) growTable();
    return count - 1;
  }
  function hashAll(B, first, n, H) {
    for (let j = 0; j < n; j++) {
      const o = (first + j) * ${words};
      ${hashSource(words, (i) => `B[o + ${i}]`)}
      H[j] = h;
    }
  }
  function insertAll(B, parents, first, n, head, H, T, A, P, mask, count) {
    states: for (let j = 0; j < n; j++) {
      const o = (first + j) * ${words}, h = H[j];
      let slot = ${home}, passed = 0;
      ${find(() => "continue states;")}
      const parent = head + parents[first + j];
      ${arena.append}
      ${enter}
      count++;
    }
    return count;
  }
  function findAll(B, first, n, H, T, A, mask, places) {
    states: for (let j = 0; j < n; j++) {
      const o = (first + j) * ${words}, h = H[j];
      let slot = ${home}, passed = 0;
      ${find((index) => `{ places[first + j] = ${index}; continue states; }`)}
      places[first + j] = -1;
    }
  }
  function placesOf(states, all, places) {
    for (let first = 0; first < all; first += batch) {
      const n = Math.min(batch, all - first);
      hashAll(states, first, n, H);
      touched ^= fetch(n, H, T, A, mask, count);
      findAll(states, first, n, H, T, A, mask, places);
    }
  }
  /** There must be room for all of them. Their parents are counted from the head. */
  function insertBatch(states, parents, all) {
    for (let first = 0; first < all; first += batch) {
      const n = Math.min(batch, all - first);
      hashAll(states, first, n, H);
      touched ^= fetch(n, H, T, A, mask, count);
      count = insertAll(states, parents, first, n, head, H, T, A, P, mask, count);
    }
  }`;

/** Integers in the smallest pages that memory is given in. */
const PAGE_INTS = 1024;
/** Integers of the index that are moved together when it grows. They fit the cache. */
const REHASH_BLOCK_INTS = 4 * PAGE_INTS;

/** Whether states can lie in the index itself: it is then read once where else the arena is read as well. */
export const canInlineStates = (
  { words, bits }: Pick<Layout, "words" | "bits">,
  isIndexed: boolean,
): boolean => !isIndexed && words <= 2 && bits < words * 32;

/**
 * The next slot to look at, after so many were `passed`: the home XOR that number (blocked probing; Pagh, Pagh and Ružić, "Linear
 * probing with constant independence", 2007). So a line of the cache, and a region, is left only when it is full.
 */
export const nextSlotSource = (step: number): string =>
  `slot ^ passed ^ (passed = (passed + ${step}) | 0)`;

/**
 * The index holds the states themselves, marked by a bit that they leave free. What insertion gives for a known state is -1
 * instead of its place in the arena.
 */
export const inlineIndexSource = (words: number, arena: ArenaSource): string => {
  const last = words - 1;
  const slotOf = words === 2 ? "(h & mask) << 1" : "h & mask";
  const next = nextSlotSource(words);
  const same = words === 2 ? "x === marked && T[slot] === B[o]" : "x === marked";
  const insertion: IndexFragments = {
    home: slotOf,
    touch: "",
    find: (ifKnown) => `
      const marked = B[o + ${last}] | 0x80000000;
      for (let x = T[slot + ${last}]; x !== 0; x = T[slot + ${last}]) {
        if (${same}) ${ifKnown("-1")}
        slot = ${next};
      }`,
    enter: `${words === 2 ? "T[slot] = B[o];" : ""} T[slot + ${last}] = marked;`,
  };
  return `
  ${insertSource(words, insertion, arena)}
  function fillTable(former) { split(0, former, former); }
  /**
   * Spreads a part of an index that had the former length over the one at hand, block by block. A state leaves the block of its
   * home only when that is full, so blocks that are not can be moved one by one.
   */
  function split(from, to, former) {
    let size = Math.min(${REHASH_BLOCK_INTS}, to - from);
    while (size < to - from && hasFullBlock(from, to, size)) size *= 2;
    const block = new Int32Array(size);
    for (let at = from; at < to; at += size) {
      takeOut(T, at, block);
      // A page that is read before it is written is given twice, which other threads have to be told.
      for (let twin = at + former; twin < T.length; twin += former) for (let i = 0; i < size; i += ${PAGE_INTS}) T[twin + i] = 0;
      refill(block, T, mask);
    }
  }
  function hasFullBlock(from, to, size) {
    for (let at = from; at < to; at += size) {
      let i = ${last};
      while (i < size && T[at + i] !== 0) i += ${words};
      if (i >= size) return true;
    }
    return false;
  }
  function takeOut(T, at, block) { for (let i = 0; i < block.length; i++) { block[i] = T[at + i]; T[at + i] = 0; } }
  function refill(block, T, mask) {
    for (let a = 0; a < block.length; a += ${words}) {
      const marked = block[a + ${last}];
      if (marked === 0) continue;
      ${hashSource(words, (i) => (Number(i) === last ? "(marked & 0x7fffffff)" : `block[a + ${i}]`))}
      let slot = ${slotOf}, passed = 0;
      while (T[slot + ${last}] !== 0) slot = ${next};
      ${words === 2 ? "T[slot] = block[a];" : ""} T[slot + ${last}] = marked;
    }
  }`;
};

/**
 * The index holds places in the arena: a place plus one in a slot's low bits and, above, as much of the hash as is left. A
 * state is compared only when those bits agree, and then word by word, so that no two states are ever taken for one.
 */
export const pointerIndexSource = (words: number, arena: ArenaSource): string => {
  const next = nextSlotSource(1);
  const insertion: IndexFragments = {
    home: "h & mask",
    // No branch: where the tags differ, the first state is read.
    touch:
      arena.touch &&
      `for (let j = 0; j < n; j++) {
        const h = H[j], e = T[h & mask], place = (e & mask) - 1;
        const index = place & (0 - ((((e ^ h) & ~mask) === 0) & (e !== 0) & (place < count)));
        ${arena.touch}
      }`,
    find: (ifKnown) => `
      const tag = h & ~mask;
      for (let e = T[slot]; e !== 0; e = T[slot]) {
        if ((e & ~mask) === tag) {
          const index = (e & mask) - 1;
          ${arena.ifSame} ${ifKnown("index")}
        }
        slot = ${next};
      }`,
    enter: "T[slot] = tag | (count + 1);",
  };
  return `
  ${insertSource(words, insertion, arena)}
  function fillTable() {
    T.fill(0);
    const hashes = new Int32Array(256);
    for (let first = 0; first < count; first += hashes.length) refill(T, hashes, first, Math.min(hashes.length, count - first));
  }
  /** Many states at a time, to wait for memory once. */
  function refill(T, hashes, first, n) {
    for (let index = first; index < first + n; index++) {
      ${arena.read}
      ${hashSource(words, (i) => `A[a + ${i}]`)}
      hashes[index - first] = h;
    }
    touched ^= readHomes(n, hashes, T, mask);
    for (let j = 0; j < n; j++) {
      let slot = hashes[j] & mask, passed = 0;
      while (T[slot] !== 0) slot = ${next};
      T[slot] = (hashes[j] & ~mask) | (first + j + 1);
    }
  }`;
};
