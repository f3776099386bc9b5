// The text of the state table: the arena, and an index of it by hash.

import type { Layout } from "../words/layout.ts";
import { type ArenaSource, compressedArena, plainArena } from "./arena-source.ts";
import { familiarSource } from "./familiar-source.ts";
import { type Insertion, insertSource } from "./insert-source.ts";
import { copySource, hashSource, parentSource, wordParameters } from "./words-source.ts";

/** An index of fewer slots than these bits count grows fourfold: filling it again and again would cost more than its memory. */
const SMALL_BITS = 22;

/**
 * A larger index is made when so much of it is full: a miss looks at about 6 slots then, as with linear probing (Knuth, TAOCP 3,
 * section 6.4), which mostly lie in one line of the cache.
 */
export const FULL = 0.7;
/** Beside a compressed arena the index is half of all memory. */
const FULL_COMPRESSED = 0.85;

/** Integers in the smallest pages that memory is given in. */
const PAGE = 1024;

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
    parameters.length > 0 ? parameters.map((name, i) => `S[${i}] = ${name};`).join(" ") : copySource(words, "S", "0", "W", "0");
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
export const isInlined = ({ words, bits }: Pick<Layout, "words" | "bits">, isIndexed: boolean): boolean =>
  !isIndexed && words <= 2 && bits < words * 32;

/** The index of a search that several threads share lies in so many parts, so that each thread can insert into its own. */
export const REGIONS = 16;
/** No part of it is so small that it could fill up by chance. */
const LEAST_SHARED_BITS = 16;

/** How states are kept. */
export interface Keeping {
  /** Whether the place of a known state matters, and not only that it is known. */
  readonly isIndexed: boolean;
  readonly isSymmetric: boolean;
  /** Whether several threads search together. */
  readonly isShared: boolean;
  readonly isCompressed: boolean;
  /** How many states are stored before successors are sifted. */
  readonly siftedFrom: number;
}

/**
 * The next slot to look at, after so many were `passed`: the home XOR that number (blocked probing; Pagh, Pagh and Ružić, "Linear
 * probing with constant independence", 2007). So a line of the cache, and a region, is left only when it is full.
 */
export const nextSource = (step: number): string => `slot ^ passed ^ (passed = (passed + ${step}) | 0)`;

/**
 * The index holds the states themselves, marked by a bit that they leave free. What insertion gives for a known state is -1
 * instead of its place in the arena.
 */
const inlinedSource = (words: number, arena: ArenaSource): string => {
  const last = words - 1;
  const slotOf = words === 2 ? "(h & mask) << 1" : "h & mask";
  const next = nextSource(words);
  const same = words === 2 ? "x === marked && T[slot] === B[o]" : "x === marked";
  const insertion: Insertion = {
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
  function newTable() { T = space((mask + 1) * ${words}); }
  function fillTable() {
    const former = T;
    newTable();
    takePages(0, T.length);
    refill(former, 0, former.length);
  }
  /** Puts what lies between two slots of the index that was before into the one at hand: in order of hashes, and so side by side. */
  function refill(former, from, to) {
    for (let a = from; a < to; a += ${words}) {
      const marked = former[a + ${last}];
      if (marked === 0) continue;
      ${hashSource(words, (i) => (Number(i) === last ? "(marked & 0x7fffffff)" : `former[a + ${i}]`))}
      let slot = ${slotOf}, passed = 0;
      while (T[slot + ${last}] !== 0) slot = ${next};
      ${words === 2 ? "T[slot] = former[a];" : ""} T[slot + ${last}] = marked;
    }
  }`;
};

/**
 * The index holds places in the arena: a place plus one in a slot's low bits and, above, as much of the hash as is left. A
 * state is compared only when those bits agree, and then word by word, so that no two states are ever taken for one.
 */
const indexedSource = (words: number, arena: ArenaSource): string => {
  const next = nextSource(1);
  const insertion: Insertion = {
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
  function newTable() { T = space(mask + 1); }
  function fillTable() {
    newTable();
    takePages(0, T.length);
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
  { isIndexed, isSymmetric, isShared, isCompressed, siftedFrom }: Keeping,
): string => {
  const { words } = layout;
  const inlined = !isCompressed && isInlined(layout, isIndexed);
  const arena = isCompressed ? compressedArena(words) : plainArena(words);
  const full = isCompressed ? FULL_COMPRESSED : FULL;
  return `
  ${arena.declared}
  let bits = ${isShared ? LEAST_SHARED_BITS : 12}, mask = (1 << bits) - 1, mostInTable = Math.floor(mask * ${full});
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
  ${familiarSource(wordParameters(words), siftedFrom)}
  ${stageSource(words, isSymmetric)}
  ${inlined ? inlinedSource(words, arena) : indexedSource(words, arena)}
  function widen() {
    bits += bits < ${SMALL_BITS} ? 2 : 1;
    mask = (1 << bits) - 1;
    mostInTable = Math.floor(mask * ${full});
  }
  function growTable() { widen(); fillTable(); }
  /** Writes to each page of a new index once: a page that is read first is given twice, which other threads have to be told. */
  function takePages(from, to) { for (let i = from; i < to; i += ${PAGE}) T[i] = 0; }
  function bytes(stored = count) { return arenaBytes() + (T.length + B.length + H.length + O.length + M.length) * 4 + familiarBytes(stored); }
  /** What the next growth would bring. One batch can fill the arena. */
  function bytesGrown() {
    const arena = arenaBytes() * (count + batch > capacity ? grownCapacity(capacity) / capacity : 1);
    const table = count + batch > mostInTable ? T.length * (bits < ${SMALL_BITS} ? 4 : 2) : T.length;
    return arena + (table + B.length + H.length + O.length + M.length) * 4 + familiarBytes(capacity);
  }
`;
};
