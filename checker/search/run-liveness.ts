import { SpecError } from "../../specs/language/spec-error.ts";
import { hasLiveness } from "../model/definition/liveness-names.ts";
import type { Model } from "../model/definition/model.ts";
import type { CheckOptions, Stop } from "../result.ts";
import { NeverCameBack, PATIENCE, patiently, Suspended } from "./patience.ts";
import { type Ending, MEBIBYTE, SLICE } from "./run-search.ts";
import type { Finding, Search } from "./search.ts";

/** What came of the liveness properties; a limit or an error may have come first. */
export interface Decided {
  readonly findings: readonly Finding[];
  /** Of what `leadsTo` something else: what held in no state. */
  readonly premisesNeverHeld: readonly string[];
  /** Whether all are decided. */
  readonly isThrough: boolean;
  readonly ending: Ending;
  readonly seconds: number;
}

export const UNDECIDED: Decided = {
  findings: [],
  premisesNeverHeld: [],
  isThrough: false,
  ending: "exhausted",
  seconds: 0,
};

/**
 * Decides the liveness of a search that is exhausted, in slices, as the search was run itself. What is found broken before a
 * limit comes stands.
 */
export const runLiveness = async (
  model: Model,
  search: Search,
  spentBefore: number,
  options: CheckOptions,
  patience = PATIENCE,
): Promise<Decided> => {
  if (!hasLiveness(model)) return { ...UNDECIDED, isThrough: true };
  const { decideLiveness } = await import("./liveness/decide.ts");
  let deciding = decideLiveness(model, search);
  let spent = 0;
  let findings: readonly Finding[] = [];
  const ended = (ending: Ending): Decided => ({
    ...UNDECIDED,
    findings,
    ending,
    seconds: spent / 1_000,
  });
  for (;;) {
    const start = performance.now();
    try {
      const { done, value } = patiently(() => advance(deciding, start + SLICE), patience);
      spent += performance.now() - start;
      if (done) return { ...value, isThrough: true, ending: "exhausted", seconds: spent / 1_000 };
      findings = value.findings ?? [];
      const stop = stopOf(options, spentBefore + spent / 1_000, search.bytes + value.bytes);
      if (stop) return ended(stop);
    } catch (thrown) {
      if (thrown instanceof Suspended) {
        search.resume();
        deciding = decideLiveness(model, search);
        continue;
      }
      spent += performance.now() - start;
      return ended({ thrown: thrown instanceof NeverCameBack ? stuck(model, thrown) : thrown });
    }
    await new Promise((resolve) => setImmediate(resolve));
  }
};

const stuck = ({ spec }: Model, { message }: Error): SpecError =>
  new SpecError(`${spec.name}: what is promised ${message}`);

const advance = <T, R>(work: Generator<T, R>, until: number): IteratorResult<T, R> => {
  for (;;) {
    const step = work.next();
    if (step.done || performance.now() >= until) return step;
  }
};

const stopOf = (
  { signal, seconds, memory }: CheckOptions,
  spent: number,
  bytes: number,
): Stop | undefined => {
  if (signal?.aborted) return "interrupted";
  if (seconds !== undefined && spent >= seconds) return "time";
  return memory !== undefined && bytes > memory * MEBIBYTE ? "memory" : undefined;
};
