// The text of the arena, which is store, queue and trace in one: all states in the order in which they were found, with their parents.
import { copySource, MAX_UNROLLED_WORDS, repeatSource } from "./words-source.ts";

/** For how many states there is room once there was no more for so many. */
export const nextCapacity = (capacity: number): number =>
  Math.ceil(capacity * (capacity > 1 << 22 ? 1.5 : 2));

/** Statements that the index needs. `index` is the place of a stored state, and `B[o..]` a staged one. */
export interface ArenaSource {
  readonly declared: string;
  /** Adds a word of the state to `sum`, to have it fetched from memory. */
  readonly touch: string;
  /** Ends in an `if` that lacks its statement. */
  readonly ifSame: string;
  readonly makeRoom: string;
  /** Stores the staged state at `count`. */
  readonly append: string;
  /** Makes `A[a..]` the words of the state. */
  readonly read: string;
}

export const plainArenaSource = (words: number): ArenaSource => ({
  declared: `
  let capacity = 1 << 10, A = space(capacity * ${words}), P = space(capacity);
  function load(index) { const o = index * ${words}; ${copySource(words, "W", "0", "A", "o")} }
  function loadBefore(index) { const o = index * ${words}; ${copySource(words, "BEFORE", "0", "A", "o")} }
  function parentOf(index) { return P[index]; }
  function arena(from = 0, to = count) { return A.subarray(from * ${words}, to * ${words}); }
  function arenaBytes() { return (A.length + P.length) * 4; }
  function growArena() {
    capacity = grownCapacity(capacity);
    A = lengthened(A, capacity * ${words}); P = lengthened(P, capacity);
  }`,
  touch: `sum ^= A[index * ${words}];`,
  ifSame: `const a = index * ${words}; ${
    words <= MAX_UNROLLED_WORDS
      ? `if (${repeatSource(words, (i) => `A[a + ${i}] === B[o + ${i}]`, " && ")})`
      : `let i = 0; while (i < ${words} && A[a + i] === B[o + i]) i++; if (i === ${words})`
  }`,
  makeRoom: "if (count === capacity) growArena();",
  append: `
    const a = count * ${words};
    ${copySource(words, "A", "a", "B", "o")}
    P[count] = parent;`,
  read: `const a = index * ${words};`,
});

export const compressedArenaSource = (words: number): ArenaSource => ({
  declared: `
  const capacity = Infinity, stored = new CompressedArena(${words}), A = new Int32Array(${words}), P = undefined;
  function load(index) { stored.read(index, W); }
  function loadBefore(index) { stored.read(index, BEFORE); }
  function parentOf(index) { return stored.parentOf(index); }
  function arena(from = 0, to = count) { return stored.slice(from, to); }
  function arenaBytes() { return stored.bytes; }`,
  touch: "",
  ifSame: "if (stored.equals(index, B, o))",
  makeRoom: "",
  append: "stored.push(B, o, parent);",
  read: "const a = 0; stored.read(index, A);",
});
