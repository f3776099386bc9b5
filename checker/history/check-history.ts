// The question that people ask: does what clients saw keep the promise of the store?

import { SpecError } from "../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import type { Json } from "../result.ts";
import { createChecker, type HistoryChecker, type LevelFinding } from "./checkers.ts";
import { type Consistency, validateLevels } from "./consistency.ts";
import type { HistoryResult, HistoryVerdict, Violation } from "./history-result.ts";
import { OperationCollector, parseHistoryEvent } from "./input/events.ts";
import type { Model } from "./models.ts";
import type { CustomModel } from "./objects/custom-model.ts";
import type { HistoryEvent, Operation } from "./operation.ts";
import { Budget } from "./search/budget.ts";
import { normalizeValue } from "./values.ts";

export interface HistoryProgress {
  /** The level that is being checked. */
  readonly consistency: Consistency;
  /** Steps of all searches so far. */
  readonly steps: number;
  readonly seconds: number;
}

export interface HistoryOptions {
  /** What the store is; by default, what its operations speak of. */
  readonly model?: Model;
  /** What it is held to; by default the strongest that can be decided. */
  readonly consistency?: Consistency | readonly Consistency[];
  /** The value before anybody writes. The default depends on the model, and is null for registers. */
  readonly initial?: Json;
  /** Searches stop after this many seconds in total, and the result is then `incomplete`. The default is 60. */
  readonly seconds?: number;
  /** Called about once a second during a search. */
  readonly onProgress?: (progress: HistoryProgress) => void;
}

export interface CustomHistoryOptions<State> extends Omit<HistoryOptions, "model" | "initial"> {
  readonly model: CustomModel<State>;
}

type AnyOptions<State> = Omit<HistoryOptions, "model"> & {
  readonly model?: Model | CustomModel<State>;
};

const OPTIONS = listMembers<HistoryOptions>({
  model: true,
  consistency: true,
  initial: true,
  seconds: true,
  onProgress: true,
});

export const DEFAULT_SECONDS = 60;
/** The effort for a weaker level that nobody asked for, on top of a few steps for each operation. */
const MAX_EXTRA_STEPS = 50_000;

/**
 * Decides whether a recorded history keeps what the store promises. Events are given in the order in which they happened.
 * @throws SpecError where an event or an option is wrong.
 */
export function checkHistory<State>(
  events: Iterable<HistoryEvent>,
  options: CustomHistoryOptions<State>,
): HistoryResult<string>;
export function checkHistory(
  events: Iterable<HistoryEvent>,
  options?: HistoryOptions,
): HistoryResult;
export function checkHistory<State>(
  events: Iterable<HistoryEvent>,
  options: AnyOptions<State> = {},
): HistoryResult<string> {
  rejectUnknownMembers("the options of checkHistory", options, OPTIONS);
  const place = (number: number) => `event ${number}`;
  const collector = new OperationCollector(place);
  let number = 0;
  for (const event of events) collector.add(parseHistoryEvent(event, place(++number)), number);
  return checkOperations(collector.operations(), options, place);
}

/** The same of operations; `place` names a line in errors. */
export const checkOperations = <State>(
  operations: readonly Operation[],
  options: AnyOptions<State>,
  place: (line: number) => string,
): HistoryResult<string> => {
  const began = performance.now();
  const elapsedSeconds = () => (performance.now() - began) / 1000;
  const { seconds = DEFAULT_SECONDS, onProgress } = options;
  if (typeof seconds !== "number" || !(seconds > 0))
    throw new SpecError(`seconds must be a number above 0, not ${seconds}`);
  if (operations.length === 0)
    throw new SpecError("the history is empty. A store that nobody asks keeps every promise.");

  const requested = options.consistency === undefined ? undefined : [options.consistency].flat();
  const initial =
    options.initial === undefined ? undefined : normalizeValue(options.initial, "initial");
  const checker = createChecker(operations, { model: options.model, initial, requested }, place);
  const asked = requested ?? checker.levels.slice(0, 1);
  validateLevels(asked, checker.levels, checker.model);

  let current = asked[0];
  let nextReportSeconds = 1;
  const budget = Budget.ofSeconds(seconds, (steps) => {
    if (!onProgress || elapsedSeconds() < nextReportSeconds) return;
    nextReportSeconds = Math.floor(elapsedSeconds()) + 1;
    onProgress({ consistency: current, steps, seconds: elapsedSeconds() });
  });

  const hasSuccess = operations.some(({ outcome }) => outcome === "ok");
  const verdicts: { [name in Consistency]?: HistoryVerdict } = {};
  const violations: Violation[] = [];
  const decide = (consistency: Consistency, share: Budget): LevelFinding => {
    current = consistency;
    const finding = hasSuccess ? checker.check(consistency, share) : "unknown";
    verdicts[consistency] =
      finding === undefined ? "holds" : finding === "unknown" ? "incomplete" : "violated";
    return finding;
  };
  asked.forEach((consistency, i) => {
    const finding = decide(consistency, budget.share(asked.length - i));
    if (typeof finding === "object") violations.push({ consistency, ...finding });
  });
  const verdict =
    (["violated", "incomplete"] as const).find((bad) => Object.values(verdicts).includes(bad)) ??
    "holds";
  if (requested === undefined && verdict === "violated")
    for (const level of listWeakerLevels(checker))
      decide(level, budget.limitSteps(MAX_EXTRA_STEPS + 20 * operations.length));

  const notes = [...checker.notes];
  if (!hasSuccess)
    notes.push("No operation succeeded, so the history says nothing about the store.");
  else if (verdict === "incomplete")
    notes.push("Some order may explain these operations, but none was found within the limits.");
  return {
    schema: 1,
    verdict,
    model: checker.model,
    operations: operations.length,
    unknown: operations.filter(({ outcome }) => outcome === "info").length,
    consistency: verdicts,
    violations,
    ...(notes.length > 0 ? { notes } : {}),
    seconds: elapsedSeconds(),
  };
};

/** When the strongest level is violated and no level was named, it is good to know which ones hold. */
const listWeakerLevels = ({ levels }: HistoryChecker): readonly Consistency[] =>
  levels.includes("sequential") ? ["sequential"] : levels.slice(1);
