import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { ActionsOf, PropertyOf } from "../../specs/language/instance.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { replay } from "../check/replay.ts";
import { buildModel } from "../model/definition/build-model.ts";
import type { Model } from "../model/definition/model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import { NO_COLORS } from "../report/colors.ts";
import { createReportContext } from "../report/context.ts";
import { formatReplayResult } from "../report/replay-text.ts";
import type { Json, PropertyKind, Trace } from "../result.ts";
import { Walker } from "../trace/walker.ts";

/** A run as somebody writes it down: the steps alone, since the states follow from them. */
export interface WrittenRun<D extends AnySpec = AnySpec> {
  /** The property that the run breaks, or `"deadlock"`. */
  readonly property: PropertyOf<D> | "deadlock";
  /** Which initial state it begins in (default: 0). */
  readonly initial?: number;
  readonly steps: readonly (readonly [
    action: keyof ActionsOf<D> & string,
    args?: { readonly [name: string]: Json },
  ])[];
  /** Of a run that goes on for ever: the number of steps after which the state is the last one again. */
  readonly loop?: number;
}

/**
 * Throws as long as the spec allows a run that breaks a property: a test for a counterexample whose cause was mended.
 * `quorate replay RUN --emit-test` writes it.
 */
export const assertAvoids = <D extends AnySpec>(
  instance: Instance<D>,
  run: WrittenRun<D>,
): void => {
  const { text, confirmed } = replayWrittenRun(instance, run);
  if (confirmed) throw new Error(text);
};

/** Throws unless the run still breaks the property: for a mutant, or an instance that is expected to be violated. */
export const assertBreaks = <D extends AnySpec>(
  instance: Instance<D>,
  run: WrittenRun<D>,
): void => {
  const { text, confirmed } = replayWrittenRun(instance, run);
  if (!confirmed) throw new Error(text);
};

const replayWrittenRun = (
  instance: Instance<AnySpec>,
  { property, initial = 0, steps, loop }: WrittenRun,
) => {
  const model = buildModel(instance, [property], false);
  const walker = new Walker(model, initial);
  for (const [at, [action, args = {}]] of steps.entries()) {
    // A renamed action would otherwise pass for one that is refused.
    if (!model.actions.some(({ name }) => name === action)) walker.take(action);
    try {
      walker.take(action, args);
    } catch (error) {
      if (!(error instanceof SpecError)) throw error;
      return { confirmed: false, text: `${instance.target}: step ${at + 1}: ${error.message}` };
    }
  }
  const kind = findPropertyKind(model, property);
  const run = walker.trace();
  const trace: Trace = {
    ...run,
    verdict: kind === "deadlock" ? "deadlocked" : "violated",
    kind,
    property,
    ...(loop !== undefined && { loop }),
  };
  const result = replay(trace, instance);
  const known = {
    ...createReportContext(instance, process.cwd(), NO_COLORS),
    getReplayCommand: () => undefined,
  };
  return {
    confirmed: result.confirmed,
    text: formatReplayResult(trace, result, known).slice(0, -2).join("\n"),
  };
};

const findPropertyKind = (
  { invariants, steps, witnesses, refinements }: Model,
  property: string,
): PropertyKind => {
  if (property === DEADLOCK) return "deadlock";
  if (invariants.length > 0) return "invariant";
  if (steps.length > 0) return "step";
  if (refinements.length > 0) return "refinement";
  return witnesses.length > 0 ? "witness" : "liveness";
};
