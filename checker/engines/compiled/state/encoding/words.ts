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

/** Thrown inside a recipe that breaks a rule; the reference engine is then asked for the same, and words the message. */
export class SpecRuleError extends Error {
  override name = "Refusal";
}

/** An effect has returned something. What it promised may still fail, and nobody waits for it. */
export const rejectEffectResult = (returned: unknown): never => {
  const { then } = Object(returned) as { then?: unknown };
  if (typeof then === "function") (returned as Promise<unknown>).then(undefined, () => {});
  throw new SpecRuleError(
    "the effect returned a value; an effect edits the draft and returns nothing",
  );
};
