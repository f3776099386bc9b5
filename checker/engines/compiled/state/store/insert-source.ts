// The text of how states enter the table: one that is staged, or a whole batch.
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
