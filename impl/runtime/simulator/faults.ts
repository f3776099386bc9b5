// The kinds of fault that the simulator injects, and their rates.
import type { Chooser } from "./tape.ts";

/**
 * The maximum rate of each kind of fault. Every run draws its own rates below these, and omits some
 * kinds entirely. A rate of 0 disables a kind in all runs.
 */
export interface Faults {
  /** The probability that a message is lost. */
  readonly loss: number;
  /** The probability that a message is duplicated. */
  readonly duplication: number;
  /** The probability that a message arrives very late. */
  readonly delay: number;
  /** A message or a disk write takes from 1 ms up to this many, so messages get reordered. */
  readonly latency: number;
  /** Crashes per virtual second in the whole cluster. A crashed node restarts later. */
  readonly crashes: number;
  /** Process pauses per virtual second in the whole cluster. */
  readonly pauses: number;
  /** Network partitions per virtual second. A partition may block only one direction. */
  readonly partitions: number;
  /** How often per virtual second a disk fills up, so that it syncs nothing for a while. */
  readonly fullDisks: number;
  /** The probability that a node crashes between an append and its sync. */
  readonly crashesOnAppend: number;
  /** The probability that a sync fails, which crashes the node. */
  readonly syncErrors: number;
  /** A node's timers run faster or slower by up to this factor. 1 means no skew. */
  readonly skew: number;
}

export const usualFaults: Faults = {
  loss: 0.2,
  duplication: 0.1,
  delay: 0.1,
  latency: 20,
  crashes: 1,
  pauses: 0.5,
  partitions: 0.5,
  fullDisks: 0.3,
  crashesOnAppend: 0.05,
  syncErrors: 0.02,
  skew: 2,
};

export const noFaults: Faults = {
  loss: 0,
  duplication: 0,
  delay: 0,
  latency: 1,
  crashes: 0,
  pauses: 0,
  partitions: 0,
  fullDisks: 0,
  crashesOnAppend: 0,
  syncErrors: 0,
  skew: 1,
};

const INTENSITIES = [0, 0, 0.1, 0.3, 1];

/**
 * Draws a run's rates, with its own intensity for each fault (swarm testing: Groce et al., ISSTA
 * 2012).
 */
export const drawRates = (chooser: Chooser, maxRates: Faults): Faults => {
  const rates: { -readonly [kind in keyof Faults]: number } = { ...maxRates };
  for (const kind of Object.keys(noFaults) as (keyof Faults)[]) {
    const none = noFaults[kind];
    if (maxRates[kind] > none)
      rates[kind] =
        none + INTENSITIES[chooser.choose(INTENSITIES.length)] * (maxRates[kind] - none);
  }
  rates.latency = Math.floor(rates.latency);
  return rates;
};

/** Fills in the default rates. @throws RangeError if a rate is unknown or out of range. */
export const resolveFaults = (overrides: Partial<Faults> = {}): Faults => {
  const faults = { ...usualFaults, ...overrides };
  for (const [kind, rate] of Object.entries(faults)) {
    const known = Object.hasOwn(noFaults, kind);
    if (!known)
      throw new RangeError(
        `Unknown fault "${kind}"; the faults are ${Object.keys(noFaults).join(", ")}.`,
      );
    const [min, max] = /^(latency|skew)$/.test(kind)
      ? [1, Number.MAX_VALUE]
      : [0, isProbability(kind) ? 1 : 1_000];
    if (!(rate >= min && rate <= max))
      throw new RangeError(`The fault "${kind}" is ${rate}; it must be from ${min} to ${max}.`);
  }
  if (faults.loss + faults.duplication + faults.delay > 1)
    throw new RangeError(
      "`loss`, `duplication` and `delay` are mutually exclusive, so their sum must be at most 1.",
    );
  return faults;
};

const isProbability = (kind: string): boolean =>
  /^(loss|duplication|delay|crashesOnAppend|syncErrors)$/.test(kind);
