// The words of the state at hand. All models of a thread share them, so that the views made over them can be shared too.

/** The widest state: 16 KiB. */
export const MAX_WORDS = 4_096;

/** The words of both states, one behind the other, for whoever does not care which it reads. */
export const BOTH_STATES = new Int32Array(2 * MAX_WORDS);

/** The state that guards and properties read and that effects edit. */
export const CURRENT = BOTH_STATES.subarray(0, MAX_WORDS);

/** The state before the step, for properties of steps. */
export const BEFORE = BOTH_STATES.subarray(MAX_WORDS);

/** How faces reach the words: some bits of one word at a time, so that whoever traces a recipe sees which. */
export interface WordStore {
  read(word: number, shift: number, mask: number): number;
  /** Whether they are all zero: less is read than by asking what they are. */
  areZero(word: number, shift: number, mask: number): boolean;
  write(word: number, shift: number, mask: number, value: number): void;
}

const createStore = (W: Int32Array): WordStore => ({
  read: (word, shift, mask) => (W[word] >>> shift) & mask,
  areZero: (word, shift, mask) => (W[word] & (mask << shift)) === 0,
  write: (word, shift, mask, value) => {
    W[word] = (W[word] & ~(mask << shift)) | (value << shift);
  },
});

export const currentStore: WordStore = createStore(CURRENT);
export const beforeStore: WordStore = createStore(BEFORE);

/** A hash of a state's words, or of as many others in a row. */
export const hashWords = (words: Int32Array, from: number, count: number): number => {
  let hash = 0x9e3779b9;
  for (let i = 0; i < count; i++) {
    hash = Math.imul(hash ^ words[from + i], 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0xc2b2ae35);
  return hash ^ (hash >>> 16);
};
