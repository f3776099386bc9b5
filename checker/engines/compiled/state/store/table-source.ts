// The text of the state table: the arena, and an index of it by hash.

import type { Layout } from "../encoding/layout.ts";
import { compressedArenaSource, plainArenaSource } from "./arena-source.ts";
import { canInlineStates, inlineIndexSource, pointerIndexSource } from "./index-source.ts";
import { copySource, hashSource, parentSource, wordParameters } from "./words-source.ts";

// The text of a memory for states that were met a little before. Most successors were, and need not be looked up in the index,
// which no cache can hold. They are compared word by word, as there.

/** As many integers as the caches nearest to a core hold beside all else. */
const MAX_RECENT_INTS = 2 ** 15;

/**
 * Each state lies beside the mark of the time when it was met. It is familiar if that is not before `since`: what was met from then
 * on is stored, or will be before it matters. `names` are the words of a state, none of one that is too wide; successors are sifted
 * when more than so many states are stored, since caches hold fewer as they are.
 */
export const recentCacheSource = (names: readonly string[], from: number): string => {
  if (names.length === 0) {
    return `
  let mark = 1, since = 1;
  const sifting = false;
  function sift() {}
  function familiarBytes() { return 0; }`;
  }
  const width = names.length + 1;
  const places = 2 ** Math.floor(Math.log2(MAX_RECENT_INTS / width));
  return `
  let mark = 1, since = 1, familiar = new Int32Array(0), sifting = false;
  /** Whether familiar successors are left out from now on. */
  function sift(areLeftOut) {
    if (familiar.length === 0 && count > ${from}) familiar = new Int32Array(${places * width});
    sifting = areLeftOut && familiar.length > 0;
  }
  function isFamiliar(${["h", ...names].join(", ")}) {
    const f = (h & ${places - 1}) * ${width};
    if (familiar[f] >= since && ${names.map((name, i) => `familiar[f + ${i + 1}] === ${name}`).join(" && ")}) return true;
    familiar[f] = mark; ${names.map((name, i) => `familiar[f + ${i + 1}] = ${name};`).join(" ")}
    return false;
  }
  function familiarBytes(stored) { return stored + batch > ${from} ? ${places * width * 4} : 0; }`;
};

/** An index of fewer slots than these bits count grows fourfold: filling it again and again would cost more than its memory. */
const SMALL_INDEX_BITS = 22;

/**
 * A larger index is made when so much of it is full: a miss looks at about 6 slots then, as with linear probing (Knuth, TAOCP 3,
 * section 6.4), which mostly lie in one line of the cache.
 */
export const MAX_LOAD = 0.7;
/** Beside a compressed arena the index is half of all memory. */
const MAX_LOAD_COMPRESSED = 0.85;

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
