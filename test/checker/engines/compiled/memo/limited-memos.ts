import type { Tuning } from "../../../../../checker/engines/compiled/kernel/tuning.ts";
import type { MemoLimits } from "../../../../../checker/engines/compiled/memo/memo-limits.ts";
import { createTranslator } from "../../../../../checker/engines/translation/translator.ts";
import { BATCHED } from "../summary.ts";

const NODES = 40;

/** Translates nothing, but lets lists have their fast methods without reading each spec's source. */
const translation: Tuning["translation"] = {
  createTranslator: (model, layout) => ({
    ...createTranslator(model, layout),
    areReadersPure: () => true,
  }),
  fromPaths: Number.POSITIVE_INFINITY,
};

const withLimits = (minLookUps: number): Tuning => {
  const minLookUpsPerPath = { plain: minLookUps, symmetric: minLookUps };
  const memoLimits: MemoLimits = { largeFrom: NODES, minLookUpsPerPath, maxNodes: NODES };
  return { ...BATCHED.batched, memoLimits, translation };
};

/** Tunings with which only the simplest actions stay memoized, while WebAssembly is in use. */
export const LIMITED_MEMOS = {
  "dropped memos": withLimits(Number.POSITIVE_INFINITY),
  "frozen memos": withLimits(0),
};
