// Runs in which one request or timer comes again and again, with a new key each time, until a list, a set or a table is full.
//
// A flush that sends `outbox.keys().slice(0, 100)`, and clears the outbox when that is confirmed, loses data only with 101 rows.
// A climb rarely gets that far, because each flush empties the table. So a burst goes:
//
//     fill     place(order1), place(order2), … place(order130)     other steps only while these add no row
//     walk     some random steps from there
//     settle   flush, onBatch, onAck, …                            settle.ts; the goals must be met at its end
//     walk     some more, which also name the oldest keys again
import type { AnySpec } from "../../../../specs/language/spec.ts";
import {
  findSystem,
  findTimerKeyType,
  type SystemDefinition,
} from "../../../../specs/language/system/definition.ts";
import type { Model, ModelAction } from "../../../core/model/definition/model.ts";
import {
  isEndless,
  listNestedTypes,
  MAX_CODE_NUMBER,
  MAX_ROWS,
  MAX_USUAL_KEYS,
  MIN_BURST,
  SPARE_KEYS,
} from "../../../core/model/definition/wide-types.ts";
import { findWrittenSystem } from "../../../core/model/definition/written-system.ts";
import { createRandom } from "../../../core/platform/random.ts";
import type { RaisedCounters } from "../../../core/result.ts";
import type { CounterRun, RunFailure } from "../counters/counter-run.ts";
import { StuckGoals } from "../system-goals/stuck-goals.ts";
import { readHandlerCode } from "./code-numbers.ts";
import { type GrowingField, listGrowingFields } from "./growing-fields.ts";
import { areOpaque, LongRun, listBatchParameters, listKeyParameters } from "./long-run.ts";
import { repeatOnRealNodes } from "./real-nodes.ts";
import { FEW_VALUES } from "./select-choices.ts";
import { Settler } from "./settle.ts";

/** The seed is fixed, so that a check has the same result every time. */
const SEED = 1;
/** Tables inside tables have at most this many places together. */
const MAX_NESTED_KEYS = 30_000;
/** The climbs take a counter this far, so it gets a burst only if the handlers mention a higher number. */
const CLIMBED_HEIGHT = 64;
/** A burst ends once nothing has grown for this many steps. One that has got some way waits longer. */
const [MIN_IDLE_STEPS, MAX_IDLE_STEPS] = [30, 100];
/** A timer may work off the rows, so it fires only after this many idle steps, unless it is what adds them. */
const IDLE_STEPS_BEFORE_TIMERS = 3;
const [WALKS, WALK_LENGTH] = [4, 25];
const SETTLING_STEPS_PER_ROW = 5;
/** The invariants are checked about this often while a table fills. */
const CHECKS_PER_FILL = 32;
/** A step copies its tables, so a failing run is shortened within this many steps times keys. */
const SHORTENING_BUDGET = 1_000_000;

export interface BurstFindings {
  readonly failing?: [CounterRun, RunFailure];
  /** A goal that is never met after a burst. */
  readonly missedGoal?: { readonly name: string; readonly cause: string } | undefined;
}

/** The step that a burst repeats. */
interface Driver {
  readonly action: ModelAction;
  /** The parameters that get a new key each time. */
  readonly fresh: readonly string[];
  /** Whether it also runs for the lists and tables that an earlier burst has filled. */
  readonly fillsAgain: boolean;
}

export class Bursts {
  readonly #declared: AnySpec;
  readonly #system: SystemDefinition;
  readonly #buildWideModel: (keys: number) => Model;
  readonly #verified: readonly string[];
  readonly #codeNumbers: readonly number[];
  readonly #highest: Record<string, number> = {};
  #fields: readonly GrowingField[];
  /** The number of rows of the current bursts. */
  #length = 0;
  #runs = 0;

  /** It follows the goals among the `verified` properties. */
  constructor(
    declared: AnySpec,
    buildWideModel: (keys: number) => Model,
    verified: readonly string[],
  ) {
    this.#declared = declared;
    this.#system = findWrittenSystem(declared)!;
    this.#buildWideModel = buildWideModel;
    this.#verified = verified;
    // Any number in the handlers may be the size of a batch.
    this.#codeNumbers = readHandlerCode(this.#system).numbers.filter((n) => n <= MAX_CODE_NUMBER);
    this.#fields = this.#listFields(this.#system);
  }

  get summary(): Pick<RaisedCounters, "runs" | "highest"> {
    return { runs: this.#runs, highest: this.#highest };
  }

  /** A step takes longer with each row. So a number such as 1,000 gets further bursts, which only fill each field once. */
  *search(): Generator<void, BurstFindings> {
    if (this.#fields.length === 0) return {};
    const maxKeys = findMaxKeys(this.#system, this.#fields);
    const wanted = [MIN_BURST, ...this.#codeNumbers.map((number) => Math.ceil(number) + 2)];
    const keys = wanted.map((length) => Math.min(length + SPARE_KEYS, maxKeys));
    const usual = Math.max(...keys.filter((count) => count <= MAX_USUAL_KEYS));
    for (const count of new Set([usual, Math.max(...keys)])) {
      const findings = yield* this.#takeBursts(count);
      if (findings !== undefined) return findings;
    }
    return {};
  }

  *#takeBursts(keys: number): Generator<void, BurstFindings | undefined> {
    this.#length = Math.max(keys - SPARE_KEYS, keys >> 1);
    const model = this.#buildWideModel(keys);
    this.#fields = this.#listFields(findSystem(model.spec)!);
    const goals = new StuckGoals(model, this.#declared, this.#verified);
    const stride = Math.ceil(this.#length / CHECKS_PER_FILL);
    const hasTables = this.#fields.some(({ tables }) => tables > 0);
    const budget = hasTables ? SHORTENING_BUDGET / keys : undefined;
    const createRun = (seed: number) => new LongRun(model, createRandom(SEED, seed), stride);
    for (const [seed, driver] of listDrivers(createRun(0)).entries()) {
      const long = createRun(seed);
      const fillsAgain = driver.fillsAgain && keys <= MAX_USUAL_KEYS;
      const missedGoal = yield* this.#takeBurst(long, { ...driver, fillsAgain }, goals);
      if (long.hasFailed) return { failing: yield* long.shorten(budget) };
      if (missedGoal !== undefined) return { missedGoal };
    }
    return undefined;
  }

  #listFields(system: SystemDefinition): GrowingField[] {
    const hasHighNumber = this.#codeNumbers.some((number) => number > CLIMBED_HEIGHT);
    return listGrowingFields(system).filter(({ isCounter }) => !isCounter || hasHighNumber);
  }

  *#takeBurst(
    long: LongRun,
    driver: Driver,
    goals: StuckGoals,
  ): Generator<void, BurstFindings["missedGoal"]> {
    const isWanted = ({ name, isCounter }: GrowingField) =>
      (driver.fillsAgain && !isCounter) || (this.#highest[name] ?? 0) < this.#length;
    const wanted = this.#fields.filter(isWanted);
    if (wanted.length === 0) return undefined;
    const { run } = long;
    const createSettler = () =>
      new Settler(long, this.#fields, SETTLING_STEPS_PER_ROW * this.#length);
    const settler = createSettler();
    const { calls, height } = yield* this.#fill(long, driver, wanted, settler);
    if (long.hasFailed || height <= 2 * FEW_VALUES) return undefined;
    this.#runs++;
    const full = run.length;
    const findMissedGoal = (faults: string): BurstFindings["missedGoal"] => {
      const missed = long.hasFailed ? undefined : goals.find(run.states, full);
      const start = `${driver.action.name} runs ${calls === 1 ? "with a long list" : `${calls} times`}${faults}`;
      return (
        missed && {
          name: missed.name,
          cause: `after ${start}, the nodes come to rest and never meet it${missed.choice}`,
        }
      );
    };

    yield* walk(long, calls);
    if (long.hasFailed) return undefined;
    long.startPhase(full);
    yield* settler.settle();
    this.#noteSizes(long);
    const missed = findMissedGoal("");
    if (missed !== undefined) return missed;
    yield* walk(long, calls);
    if (long.hasFailed) return undefined;
    repeatOnRealNodes(long.model, this.#system, run.steps, CHECKS_PER_FILL >> 1);
    if (!goals.hasAny || !driver.fillsAgain) return undefined;

    long.startPhase(full);
    const afterFaults = createSettler();
    yield* afterFaults.loseAll(goals.outlastRestart);
    if (run.length === full) return undefined;
    yield* afterFaults.settle();
    return findMissedGoal(
      goals.outlastRestart ? " and faults strike" : " and the messages in flight are lost",
    );
  }

  /** Returns how often the driver was taken, and the size that it has reached. */
  *#fill(
    long: LongRun,
    { action, fresh }: Driver,
    fields: readonly GrowingField[],
    settler: Settler,
  ): Generator<void, { calls: number; height: number }> {
    const isRequest = long.getType(action) === "requests";
    const timers = long.listActions("timers", "generated").filter((other) => other !== action);
    const requests = long.listActions("requests").filter((other) => other !== action);
    const highest = fields.map((field) => field.measure(long.run.state));
    let [calls, height, idleSteps] = [0, 0, 0];
    // A large argument raises a counter at once, so each call counts for one at most.
    const hasGrown = (): boolean => {
      const sizes = fields.map(({ measure, isCounter }) =>
        Math.min(measure(long.run.state), isCounter ? calls : Infinity),
      );
      const grown = sizes.filter((size, i) => size > highest[i]);
      for (const [i, size] of sizes.entries()) highest[i] = Math.max(highest[i], size);
      height = Math.max(height, ...grown);
      idleSteps = grown.length > 0 ? 0 : idleSteps + 1;
      return grown.length > 0;
    };
    const isPatient = () => idleSteps < Math.min(MIN_IDLE_STEPS + 4 * height, MAX_IDLE_STEPS);
    // The rows may be those of another node.
    const deliverUntilGrown = (): boolean => {
      while (isPatient() && settler.deliverOne()) if (hasGrown()) return true;
      return false;
    };
    // Tables are sorted, and a client's new key may come before all others. So the lowest is left for the walks.
    const firstKey = areOpaque(action, fresh) ? 1 : 0;
    let needsTimers = false;
    while (height < this.#length && isPatient() && !long.hasFailed) {
      long.isWatchful = this.#codeNumbers.some((number) => Math.abs(number - height) <= 1);
      const isTaken = isRequest
        ? long.request(action, firstKey + calls, fresh, idleSteps < MIN_IDLE_STEPS / 2)
        : long.take(action, long.listChoices(action));
      if (isTaken) calls++;
      yield;
      if (hasGrown() || deliverUntilGrown()) continue;
      // The driver may need another request before it, as a payment needs its order.
      const isRequestTaken = !isTaken && long.takeAny(requests, firstKey + calls);
      if (isRequestTaken && (hasGrown() || deliverUntilGrown())) continue;
      if ((needsTimers || idleSteps >= IDLE_STEPS_BEFORE_TIMERS) && long.takeAny(timers, calls))
        needsTimers = hasGrown() || deliverUntilGrown() || needsTimers;
    }
    long.isWatchful = false;
    this.#noteSizes(long);
    return { calls, height };
  }

  #noteSizes({ run }: LongRun): void {
    for (const { name, measure } of this.#fields)
      this.#highest[name] = Math.max(this.#highest[name] ?? 0, measure(run.state));
  }
}

/** A table has a place for every key, and a timer a step. Those multiply if a table lies in another, or a key is a pair. */
const findMaxKeys = ({ kinds }: SystemDefinition, fields: readonly GrowingField[]): number => {
  const depth = Math.max(1, ...fields.map(({ tables }) => tables));
  const timerKeys = kinds.flatMap((kind) =>
    Object.keys(kind.timers).flatMap((name) => findTimerKeyType(kind, name) ?? []),
  );
  const parts = Math.max(
    1,
    ...timerKeys.map((type) => listNestedTypes(type).filter(isEndless).length),
  );
  return Math.floor(Math.min(MAX_NESTED_KEYS ** (1 / depth), MAX_ROWS ** (1 / parts)));
};

/** A request with several keys also gets a burst for each alone, which fills a collection inside one row. */
const listDrivers = (long: LongRun): Driver[] => {
  const requests = long
    .listActions("requests")
    .map((action) => ({ action, fresh: listKeyParameters(action) }));
  const batches = requests.flatMap(({ action }) =>
    listBatchParameters(action).map((name) => ({ action, fresh: [name] })),
  );
  const others = [
    ...requests.flatMap(({ action, fresh }) =>
      fresh.length > 1 ? fresh.map((name) => ({ action, fresh: [name] })) : [],
    ),
    ...long.listActions("timers").map((action) => ({ action, fresh: [] })),
  ];
  return [
    ...[...requests, ...batches].map((driver) => ({ ...driver, fillsAgain: true })),
    ...others.map((driver) => ({ ...driver, fillsAgain: false })),
  ];
};

/** Takes several random walks from the last state. Their requests name the oldest keys, the newest, and new ones. */
function* walk(long: LongRun, usedKeys: number): Generator<void, void> {
  const start = long.run.length;
  for (let walks = 0; walks < WALKS && !long.hasFailed; walks++) {
    long.startPhase(start);
    for (let step = 0; step < WALK_LENGTH; step++) {
      const first = [0, usedKeys - 1, usedKeys + step][long.random.below(3)];
      if (!long.takeAny(long.model.actions, first + long.random.below(2))) break;
      yield;
    }
  }
}
