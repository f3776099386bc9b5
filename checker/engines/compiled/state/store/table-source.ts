// The text of the state table: the arena, and an index of it by hash.

import type { Layout } from "../encoding/layout.ts";
import { type ArenaSource, compressedArenaSource, plainArenaSource } from "./arena-source.ts";
import { recentCacheSource } from "./familiar-source.ts";
import { type IndexFragments, insertSource } from "./insert-source.ts";
import { copySource, hashSource, parentSource, wordParameters } from "./words-source.ts";

/** An index of fewer slots than these bits count grows fourfold: filling it again and again would cost more than its memory. */
const SMALL_INDEX_BITS = 22;

/**
 * A larger index is made when so much of it is full: a miss looks at about 6 slots then, as with linear probing (Knuth, TAOCP 3,
 * section 6.4), which mostly lie in one line of the cache.
 */
export const MAX_LOAD = 0.7;
/** Beside a compressed arena the index is half of all memory. */
const MAX_LOAD_COMPRESSED = 0.85;

/** Integers in the smallest pages that memory is given in. */
const PAGE_INTS = 1024;
/** Integers of the index that are moved together when it grows. They fit the cache. */
const REHASH_BLOCK_INTS = 4 * PAGE_INTS;

/** Puts a successor among those to be inserted: the words given, or else those of the state at hand. */
const stageSource = (words: number, isSymmetric: boolean): string => {
  const parameters = wordParameters(words);
  const isGiven = parameters.length > 0 && !isSymmetric;
  const copied = isGiven
    ? parameters.map((name, i) => `B[o + ${i}] = ${name};`).join(" ")
    : copySource(words, "B", "o", isSymmetric ? "S" : "W", "0");
  // Before a representative is looked for, which costs more.
  const sifted = `if (isFamiliar(${["h", ...parameters].join(", ")})) return;`;
  const kept =
    parameters.length > 0
      ? parameters.map((name, i) => `S[${i}] = ${name};`).join(" ")
      : copySource(words, "S", "0", "W", "0");
  return `
  ${isSymmetric ? `const S = new Int32Array(${words});` : ""}
  function stage(${[...parameters, "asked = -1"].join(", ")}) {
    ${isSymmetric && parameters.length > 0 ? `if (sifting) { ${hashSource(words, (i) => `s${i}`)} ${sifted} }` : ""}
    if (staged === batch) growBatch();
    ${isSymmetric ? `${kept} canonical(S);` : ""}
    ${hashSource(words, isGiven ? (i) => `s${i}` : (i) => `${isSymmetric ? "S" : "W"}[${i}]`)}
    ${isGiven ? `if (sifting) ${sifted}` : ""}
    const o = staged * ${words};
    ${copied}
    O[staged] = ordinal;
    M[staged] = ${isSymmetric ? "-1" : "asked"};
    H[staged++] = h;
  }
  function stageCurrent(asked) { stage(${[...parameters.map((_, i) => `W[${i}]`), "asked"].join(", ")}); }`;
};

/** Whether states can lie in the index itself: it is then read once where else the arena is read as well. */
export const canInlineStates = (
  { words, bits }: Pick<Layout, "words" | "bits">,
  isIndexed: boolean,
): boolean => !isIndexed && words <= 2 && bits < words * 32;

/** The index of a search that several threads share lies in so many parts, so that each thread can insert into its own. */
export const REGIONS = 16;
/** No part of it is so small that it could fill up by chance. */
const MIN_SHARED_INDEX_BITS = 16;

/** How states are kept. */
export interface TableConfig {
  /** Whether the place of a known state matters, and not only that it is known. */
  readonly isIndexed: boolean;
  readonly isSymmetric: boolean;
  /** Whether several threads search together. */
  readonly isShared: boolean;
  readonly isCompressed: boolean;
  /** How many states are stored before successors are sifted. */
  readonly recentCacheFrom: number;
}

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
const inlineIndexSource = (words: number, arena: ArenaSource): string => {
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
const pointerIndexSource = (words: number, arena: ArenaSource): string => {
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

/**
 * The arena, what is staged, and the index: `insert` gives the place of a staged state, the last one when it is new. What is staged
 * is put in its canonical form first where states are symmetric.
 */
export const tableSource = (
  layout: Layout,
  { isIndexed, isSymmetric, isShared, isCompressed, recentCacheFrom }: TableConfig,
): string => {
  const { words } = layout;
  const inlined = !isCompressed && canInlineStates(layout, isIndexed);
  const arena = isCompressed ? compressedArenaSource(words) : plainArenaSource(words);
  const full = isCompressed ? MAX_LOAD_COMPRESSED : MAX_LOAD;
  return `
  ${arena.declared}
  let bits = ${isShared ? MIN_SHARED_INDEX_BITS : 12}, mask = (1 << bits) - 1, mostInTable = Math.floor(mask * ${full});
  let T = space((mask + 1) * ${inlined ? words : 1});
  let count = 0, most = Infinity, isFull = false;
  let batch = 256, B = new Int32Array(batch * ${words}), H = new Int32Array(batch), O = new Int32Array(batch), M = new Int32Array(batch), staged = 0;
  /** Reading what inserting will read, all at once, asks the memory for every staged state before the first is needed. */
  let touched = 0;

  ${parentSource(words)}

  function growBatch() {
    batch *= 2;
    const b = new Int32Array(batch * ${words}), h = new Int32Array(batch), n = new Int32Array(batch), m = new Int32Array(batch);
    b.set(B); h.set(H); n.set(O); m.set(M); B = b; H = h; O = n; M = m;
  }
  ${recentCacheSource(wordParameters(words), recentCacheFrom)}
  ${stageSource(words, isSymmetric)}
  ${inlined ? inlineIndexSource(words, arena) : pointerIndexSource(words, arena)}
  /** In place: an index that is replaced would take up memory until V8 collects it, which may be never. */
  function widen() {
    bits += bits < ${SMALL_INDEX_BITS} ? 2 : 1;
    mask = (1 << bits) - 1;
    mostInTable = Math.floor(mask * ${full});
    T = lengthened(T, (mask + 1) * ${inlined ? words : 1});
  }
  function grownTable() { return T.length * (bits < ${SMALL_INDEX_BITS} ? 4 : 2); }
  function growTable() { const former = T.length; widen(); fillTable(former); }
  function bytes(stored = count) { return arenaBytes() + (T.length + B.length + H.length + O.length + M.length) * 4 + familiarBytes(stored); }
  /** What the next growth would bring. One batch can fill the arena. */
  function bytesGrown() {
    const arena = arenaBytes() * (count + batch > capacity ? grownCapacity(capacity) / capacity : 1);
    const table = count + batch > mostInTable ? grownTable() : T.length;
    return arena + (table + B.length + H.length + O.length + M.length) * 4 + familiarBytes(capacity);
  }
`;
};
