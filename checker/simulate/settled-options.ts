import { listMembers, rejectUnknownMembers } from "../../specs/language/members.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import {
  formatOptionValue,
  validateLimits,
  validatePropertyNames,
} from "../search/validate-options.ts";
import { GUIDES, type Guide } from "./guide.ts";
import type { SimulateOptions } from "./simulate-result.ts";

/** The options with what stands for those that were left out. */
export interface ResolvedOptions {
  readonly seed: number;
  readonly runs: number;
  /** The run that is to be shown. */
  readonly run: number | undefined;
  readonly depth: number;
  readonly guide: Guide;
  readonly memory: number;
  readonly seconds: number;
}

/** Why no further runs were taken. */
export type SimulationStop = "done" | "violated" | "time" | "interrupted";

export const DEFAULTS = { runs: 1_000, depth: 100, guide: "mixed", memory: 128 } as const;
const RANDOM_SEED_RANGE = 2 ** 32;

const OPTIONS = listMembers<SimulateOptions>({
  seed: true,
  runs: true,
  depth: true,
  run: true,
  guide: true,
  seconds: true,
  memory: true,
  properties: true,
  signal: true,
  onProgress: true,
});

/** Refuses options that there are not or that mean nothing, before a run is begun. */
export const resolveOptions = (options: SimulateOptions): ResolvedOptions => {
  rejectUnknownMembers("the options of simulate", options, OPTIONS);
  validatePropertyNames(options.properties);
  const { seed, seconds, run } = options;
  const { runs, depth, guide, memory } = { ...DEFAULTS, ...omitUndefined(options) };
  for (const [name, value] of Object.entries({ runs, depth, run: run ?? 1 })) {
    if (!Number.isSafeInteger(value) || value < 1)
      throw new SpecError(
        `${name} is ${formatOptionValue(value)}. Give a whole number, at least 1, or leave it out.`,
      );
  }
  if (seed !== undefined && (!Number.isSafeInteger(seed) || seed < 0))
    throw new SpecError(
      `the seed is ${formatOptionValue(seed)}. Give a whole number from 0 to 2^53 - 1, or leave it out.`,
    );
  validateLimits({ memory, seconds });
  if (!GUIDES.includes(guide))
    throw new SpecError(`there is no guide "${String(guide)}"; there are ${GUIDES.join(", ")}.`);
  return {
    seed: seed ?? Math.floor(Math.random() * RANDOM_SEED_RANGE),
    runs: run === undefined ? runs : run - 1,
    run,
    depth,
    guide,
    memory,
    seconds: seconds ?? Number.POSITIVE_INFINITY,
  };
};

/** What is undefined counts as left out. */
const omitUndefined = ({
  runs,
  depth,
  guide,
  memory,
}: SimulateOptions): Partial<Pick<ResolvedOptions, "runs" | "depth" | "guide" | "memory">> =>
  Object.fromEntries(
    Object.entries({ runs, depth, guide, memory }).filter(([, value]) => value !== undefined),
  );
