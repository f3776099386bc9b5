// The text of what a thread does with its part of the index: it puts candidates there, many at a time, so that it waits for memory once.

import type { Layout } from "../state/encoding/layout.ts";
import { canInlineStates, nextSlotSource, REGIONS } from "../state/store/table-source.ts";
import { MAX_UNROLLED_WORDS } from "../state/store/words-source.ts";

interface SharedIndexFragments {
  /** Puts the candidate `CW[o..]`, whose hash is `h`, into a `slot` of the index. Goes on with the next one if it is known. */
  readonly claim: string;
  /** Gives the state that was put there its place in the arena. */
  readonly settle: (slot: string, index: string) => string;
  readonly clear: (slot: string) => string;
  /** Finds the `slot` of the state that is stored at `index`, lies at `A[a..]`, and has the hash `h`. */
  readonly locate: string;
  /** Does this thread's part in rebuilding the index, which had the length `former`. */
  readonly fill: string;
  /** Functions that only these statements call. */
  readonly declared?: string;
}

/** Whether words of one array are those of another, an expression. */
const sameSource = (words: number, one: string, i: string, other: string, j: string): string =>
  words <= MAX_UNROLLED_WORDS
    ? Array.from({ length: words }, (_, k) => `${one}[${i} + ${k}] === ${other}[${j} + ${k}]`).join(
        " && ",
      )
    : `same(${one}, ${i}, ${other}, ${j})`;

const inlineIndexFragments = (words: number): SharedIndexFragments => {
  const last = words - 1;
  const home = words === 2 ? "(h & mask) << 1" : "h & mask";
  const isThere = words === 2 ? "x === marked && T[slot] === CW[o]" : "x === marked";
  return {
    claim: `
    const marked = CW[o + ${last}] | 0x80000000;
    let slot = ${home}, passed = 0;
    for (let x = T[slot + ${last}]; x !== 0; x = T[slot + ${last}]) {
      if (${isThere}) continue candidates;
      slot = ${nextSlotSource(words)};
    }
    ${words === 2 ? "T[slot] = CW[o];" : ""} T[slot + ${last}] = marked;`,
    settle: () => "",
    clear: (slot) => `T[${slot} + ${last}] = 0;`,
    locate: `
    let slot = ${home}, passed = 0;
    while (T[slot + ${last}] !== (A[a + ${last}] | 0x80000000)${words === 2 ? " || T[slot] !== A[a]" : ""}) slot = ${nextSlotSource(words)};`,
    fill: `const size = former / ${REGIONS};
      for (let region = 0; region < ${REGIONS}; region++) if ((regions >>> region) & 1) split(region * size, (region + 1) * size, former);`,
  };
};

/**
 * Until it is settled, a new state's place is one beyond those stored; from there `won` leads to it among the candidates. Threads
 * number what they win each for itself, since none looks into another's regions.
 */
const pointerIndexFragments = (words: number): SharedIndexFragments => {
  const next = nextSlotSource(1);
  return {
    claim: `
    const tag = h & ~mask;
    let slot = h & mask, passed = 0;
    for (let e = T[slot]; e !== 0; e = T[slot]) {
      if ((e & ~mask) === tag) {
        const index = (e & mask) - 1, isStored = index < count, X = isStored ? A : CW, x = (isStored ? index : won[list + index - count]) * ${words};
        if (${sameSource(words, "X", "x", "CW", "o")}) continue candidates;
      }
      slot = ${next};
    }
    T[slot] = tag | (count + claimed + 1);`,
    settle: (slot, index) => `T[${slot}] = (T[${slot}] & ~mask) | (${index} + 1);`,
    clear: (slot) => `T[${slot}] = 0;`,
    locate: `let slot = h & mask, passed = 0; while ((T[slot] & mask) !== index + 1) slot = ${next};`,
    fill: `const size = T.length / ${REGIONS};
      for (let region = 0; region < ${REGIONS}; region++) if ((regions >>> region) & 1) T.fill(0, region * size, (region + 1) * size);
      makeRoom(H.length);
      for (let first = 0; first < count; first += H.length) {
        const states = Math.min(H.length, count - first);
        hashAll(A, first, states, H);
        const n = listOwn(0, states, H, mask, regions, own, ownHashes);
        touched ^= readHomes(n, ownHashes, T, mask);
        enterAll(n, own, ownHashes, first, T, mask);
      }`,
    declared: `
  function enterAll(n, own, H, first, T, mask) {
    for (let i = 0; i < n; i++) {
      let slot = H[i] & mask, passed = 0;
      while (T[slot] !== 0) slot = ${next};
      T[slot] = (H[i] & ~mask) | (first + own[i] + 1);
    }
  }`,
  };
};

/** How it is done with states that lie in the index themselves, and with such that the index leads to. */
export const sharedIndexFragments = (layout: Layout, isIndexed: boolean): SharedIndexFragments =>
  canInlineStates(layout, isIndexed)
    ? inlineIndexFragments(layout.words)
    : pointerIndexFragments(layout.words);

/**
 * `listOwn` lists which of a chunk's candidates are this thread's and says how many; `claimOwn` claims so many. What does not change
 * meanwhile is given to loops as arguments: a variable of the kernel would be read in every round.
 */
export const claimSource = (
  words: number,
  { claim, declared = "" }: SharedIndexFragments,
): string => `
  /** The candidates of a chunk that are this thread's, and their hashes. */
  let own = new Int32Array(0), ownHashes = new Int32Array(0);
  ${declared}
  function same(X, x, Y, y) { for (let i = 0; i < ${words}; i++) if (X[x + i] !== Y[y + i]) return false; return true; }
  function makeRoom(candidates) {
    if (own.length < candidates) { own = new Int32Array(2 * candidates); ownHashes = new Int32Array(2 * candidates); }
  }
  function listOwn(from, to, CH, mask, regions, own, ownHashes) {
    const shift = ${32 - Math.log2(REGIONS)} - Math.clz32(mask);
    let n = 0;
    // No branch, since half of them would be a surprise.
    for (let c = from; c < to; c++) {
      const h = CH[c];
      own[n] = c; ownHashes[n] = h;
      n += (regions >>> ((h & mask) >>> shift)) & 1;
    }
    return n;
  }
  function claimAll(n, own, H, CW, T, A, won, slots, mask, count, list, claimed) {
    candidates: for (let i = 0; i < n; i++) {
      const o = own[i] * ${words}, h = H[i];
      ${claim}
      won[list + claimed] = own[i];
      slots[list + claimed++] = slot;
    }
    return claimed;
  }
  function claimOwn(n) {
    touched ^= fetch(n, ownHashes, T, A, mask, count);
    claimed = claimAll(n, own, ownHashes, CW, T, A, won, slots, mask, count, list, claimed);
  }`;
