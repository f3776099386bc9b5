// What a recipe reads and writes, bit by bit: a recipe depends on the bits it reads, so that it need run once for each of their values.

import { runAndRethrowCaught, throwUncatchable } from "./encoding/errors.ts";
import type { SlotsLayout } from "./encoding/layout.ts";
import { BEFORE, CURRENT, MAX_WORDS, type WordStore } from "./encoding/words.ts";

/** Bits of one word that a recipe read before it wrote them, and what they were. */
export interface BitAccess {
  readonly word: number;
  readonly mask: number;
  readonly value: number;
  /** Only whether any bit is set was asked: the value is zero, or the lowest of the bits. */
  readonly isTest?: boolean;
}

/** A member put into slots, or taken out: said as such, since the words it changes depend on all the slots. */
export interface SlotsOperation {
  readonly part: SlotsLayout;
  readonly verb: "put" | "take";
  readonly value: unknown;
}

/** The message that was drawn for a recipe, and so is known to be there. */
export interface ReceivedMessage {
  readonly part: SlotsLayout;
  readonly message: unknown;
}

/** Thrown when a recipe does what cannot be remembered; the action is then run as it is, every time. */
export class Untraceable extends Error {
  override name = "Untraceable";
}

const knownBits = new Int32Array(2 * MAX_WORDS);
const writtenBits = new Int32Array(MAX_WORDS);
let reads: BitAccess[] = [];
let writtenWords = new Set<number>();
let operations: SlotsOperation[] = [];
let received: ReceivedMessage | undefined;

/** Notes a test of bits, unless what is known or written by now decides it. */
const recordZeroTest = (at: number, bits: number, found: number, own: number): boolean => {
  const isZero = found === 0;
  const isDecided = (bits & ~(knownBits[at] | own)) === 0 || (found & (knownBits[at] | own)) !== 0;
  if (isDecided) return isZero;
  const asked = bits & ~(knownBits[at] | own);
  reads.push({ word: at, mask: asked, value: isZero ? 0 : asked & -asked, isTest: true });
  if (isZero) knownBits[at] |= asked;
  return isZero;
};

/** The store of a recipe that is being traced. Effects change the words at hand, as ever. */
export const tracingStore: WordStore = {
  read: (word, shift, mask) => {
    const bits = (mask << shift) & ~knownBits[word] & ~writtenBits[word];
    if (bits !== 0) {
      reads.push({ word, mask: bits, value: CURRENT[word] & bits });
      knownBits[word] |= bits;
    }
    return (CURRENT[word] >>> shift) & mask;
  },
  areZero: (word, shift, mask) =>
    recordZeroTest(word, mask << shift, CURRENT[word] & (mask << shift), writtenBits[word]),
  write: (word, shift, mask, value) => {
    writtenBits[word] |= mask << shift;
    writtenWords.add(word);
    CURRENT[word] = (CURRENT[word] & ~(mask << shift)) | (value << shift);
  },
};

/** The store of the state before the step, for properties of steps; its words count on from those of the state at hand. */
export const tracingBeforeStore: WordStore = {
  read: (word, shift, mask) => {
    const at = word + MAX_WORDS;
    const bits = (mask << shift) & ~knownBits[at];
    if (bits !== 0) {
      reads.push({ word: at, mask: bits, value: BEFORE[word] & bits });
      knownBits[at] |= bits;
    }
    return (BEFORE[word] >>> shift) & mask;
  },
  areZero: (word, shift, mask) =>
    recordZeroTest(word + MAX_WORDS, mask << shift, BEFORE[word] & (mask << shift), 0),
  write: () => {
    throw new TypeError("the state before a step cannot be written");
  },
};

/** What one run of a recipe read, wrote and did to slots. */
export interface AccessTrace<T> {
  readonly result: T;
  readonly reads: readonly BitAccess[];
  readonly writes: readonly BitAccess[];
  readonly operations: readonly SlotsOperation[];
}

/** Runs a recipe over faces of the tracing store. */
export const runTraced = <T>(
  message: ReceivedMessage | undefined,
  run: () => T,
): AccessTrace<T> => {
  for (const { word } of reads) knownBits[word] = 0;
  for (const word of writtenWords) writtenBits[word] = 0;
  reads = [];
  writtenWords = new Set();
  operations = [];
  received = message;
  const result = runAndRethrowCaught(run);
  const final = [...writtenWords]
    .sort((a, b) => a - b)
    .map((word) => ({ word, mask: writtenBits[word], value: CURRENT[word] & writtenBits[word] }));
  return { result, reads, writes: final, operations };
};

/** Whether the current trace has read any of these bits, which are given by word. */
export const hasRead = (masks: Int32Array): boolean =>
  reads.some(({ word, mask }) => (masks[word] & mask) !== 0);

/** Makes the current trace depend on some bits of the state that it began in. */
export const recordRead = (word: number, mask: number, state: Int32Array): void => {
  const bits = mask & ~knownBits[word];
  if (bits === 0) return;
  reads.push({ word, mask: bits, value: state[word] & bits });
  knownBits[word] |= bits;
};

/** The bits that the current trace has written, by word, and its operations on slots. */
export const getTracedChanges = (): {
  readonly writes: Map<number, number>;
  readonly operations: readonly SlotsOperation[];
} => ({
  writes: new Map([...writtenWords].map((word) => [word, writtenBits[word]])),
  operations,
});

/** Runs an alternative from the state that the trace began in. What it reads is added to the trace, what it changes is not. */
export const traceAlternative = <T>(run: () => T): T => {
  const outer = { writes: getTracedChanges().writes, operations };
  for (const word of writtenWords) writtenBits[word] = 0;
  writtenWords = new Set();
  operations = [];
  try {
    return run();
  } finally {
    for (const word of writtenWords) writtenBits[word] = 0;
    for (const [word, mask] of outer.writes) writtenBits[word] = mask;
    writtenWords = new Set(outer.writes.keys());
    operations = outer.operations;
  }
};

/** Whether the value is the message that was drawn, not taken yet. */
export const isReceivedMessage = (place: SlotsLayout, value: unknown): boolean =>
  received?.part === place &&
  received.message === value &&
  !operations.some((operation) => operation.part === place && operation.verb === "take");

export const recordOperation = (operation: SlotsOperation): void => {
  operations.push(operation);
};

/** Slots that were changed cannot be read again in the same recipe: what is in them is not known until it is done. */
export const requireUnchanged = (place: SlotsLayout): void => {
  if (operations.some((operation) => operation.part === place))
    throwUncatchable(new Untraceable("slots are read after they were changed"));
};
