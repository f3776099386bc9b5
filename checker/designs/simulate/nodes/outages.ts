// Runs in which the nodes retry for a long time, because one type of message never arrives, or a service always fails.
//
// A shop that gives up after 25 tries goes wrong only if 25 messages in a row are lost, which a random run never sees. So an
// outage of `Charge` goes:
//
//     start     buy(order1)                        each request comes once
//     round 1   retry, the network loses Charge    all other messages arrive, and each timer fires once
//     …
//     round 31  retry, the network loses Charge    a few more rounds than the highest number in the handlers
//     settle    …                                  settle.ts; the goals must be met at its end
import type { AnySpec } from "../../../../specs/language/spec.ts";
import { findSystem } from "../../../../specs/language/system/definition.ts";
import { findSystemStep, type HandlerStep } from "../../../../specs/language/system/steps.ts";
import type { Model, ModelAction } from "../../../core/model/definition/model.ts";
import { MIN_BURST } from "../../../core/model/definition/wide-types.ts";
import { findWrittenSystem } from "../../../core/model/definition/written-system.ts";
import { createRandom } from "../../../core/platform/random.ts";
import type { RaisedCounters } from "../../../core/result.ts";
import { StuckGoals } from "../system-goals/stuck-goals.ts";
import type { BurstFindings } from "./bursts.ts";
import { readHandlerCode } from "./code-numbers.ts";
import { type GrowingField, listGrowingFields } from "./growing-fields.ts";
import { LongRun } from "./long-run.ts";
import { Settler } from "./settle.ts";

const SEED = 1;
/** The exhaustive search usually covers a limit of two tries. */
const MIN_TRIES = 3;
/** An outage has one key in each table, but the network must hold what cannot be lost. */
const KEYS = 32;
/** An outage ends once no counter has risen for this many rounds. Each step of a protocol may take one. */
const MAX_IDLE_ROUNDS = 6;
/** Messages that answer each other forever must not keep the timers from their turn. */
const MAX_HOPS_PER_ROUND = 4;
const SETTLING_STEPS = 1_000;

interface Outage {
  /** The handler whose messages never arrive. */
  readonly cutOff: ModelAction | undefined;
  /** Whether each `choose` always has its first outcome, or always its last. */
  readonly outcome: "first" | "last";
  /** A timeout may be what retries, or what ends the retries. */
  readonly firesTimeouts: boolean;
}

export class Outages {
  readonly #declared: AnySpec;
  readonly #buildWideModel: (keys: number) => Model;
  readonly #verified: readonly string[];
  readonly #highest: Record<string, number> = {};
  #runs = 0;

  /** It follows the goals among the `verified` properties. */
  constructor(
    declared: AnySpec,
    buildWideModel: (keys: number) => Model,
    verified: readonly string[],
  ) {
    this.#declared = declared;
    this.#buildWideModel = buildWideModel;
    this.#verified = verified;
  }

  get summary(): Pick<RaisedCounters, "runs" | "highest"> {
    return { runs: this.#runs, highest: this.#highest };
  }

  /** It outlasts the small numbers in the handlers, and all `loweredLimits`. */
  *search(loweredLimits: readonly number[] = []): Generator<void, BurstFindings> {
    const system = findWrittenSystem(this.#declared)!;
    const { numbers } = readHandlerCode(system);
    const limits = [...numbers.filter((n) => n >= MIN_TRIES && n <= MIN_BURST), ...loweredLimits];
    if (limits.length === 0 || listGrowingFields(system).length === 0) return {};
    const rounds = Math.ceil(Math.max(...limits)) + MAX_IDLE_ROUNDS;
    const model = this.#buildWideModel(KEYS);
    const fields = listGrowingFields(findSystem(model.spec)!);
    const goals = new StuckGoals(model, this.#declared, this.#verified);
    const createRun = (seed: number) => new LongRun(model, createRandom(SEED, seed), 1);

    for (const [seed, outage] of listOutages(createRun(0)).entries()) {
      const long = createRun(seed);
      const busyRounds = yield* this.#endure(long, outage, fields, rounds);
      const end = long.run.length;
      if (busyRounds >= MIN_TRIES) {
        this.#runs++;
        yield* new Settler(long, fields, SETTLING_STEPS).settle();
      }
      if (long.hasFailed) return { failing: yield* long.shorten(undefined) };
      const missed = busyRounds >= MIN_TRIES ? goals.find(long.run.states, end) : undefined;
      if (missed === undefined) continue;
      const cause = `after ${describeOutage(model, outage)} for ${busyRounds} rounds of the timers, the nodes come to rest and never meet it${missed.choice}`;
      return { missedGoal: { name: missed.name, cause } };
    }
    return {};
  }

  /** Returns the number of rounds in which a counter or a size has risen. */
  *#endure(
    long: LongRun,
    outage: Outage,
    fields: readonly GrowingField[],
    maxRounds: number,
  ): Generator<void, number> {
    const timers = long
      .listActions("generated", "timers")
      .filter(({ role }) => role !== "timeout" || outage.firesTimeouts);
    const highest = fields.map(() => 0);
    let requests = long.listActions("requests");
    let [busyRounds, idleRounds] = [0, 0];
    while (busyRounds < maxRounds && idleRounds < MAX_IDLE_ROUNDS && !long.hasFailed) {
      // A request that is refused now may be accepted after another has got further.
      requests = requests.filter((request) => !long.takeAny([request], 0));
      for (const timer of timers) takeEach(long, timer, outage);
      deliverOrLose(long, outage);
      yield;
      const sizes = fields.map(({ measure }) => measure(long.run.state));
      const hasRisen = sizes.some((size, i) => size > highest[i]);
      for (const [i, { name }] of fields.entries()) {
        highest[i] = Math.max(highest[i], sizes[i]);
        this.#highest[name] = Math.max(this.#highest[name] ?? 0, sizes[i]);
      }
      if (hasRisen) busyRounds++;
      idleRounds = hasRisen ? 0 : idleRounds + 1;
    }
    return busyRounds;
  }
}

const listOutages = (long: LongRun): Outage[] => {
  const { kinds } = findSystem(long.model.spec)!;
  const hasChoices = kinds.some(({ on, timers }) =>
    [...Object.values(on), ...Object.values(timers)].some(
      ({ choose }) => Object.keys(choose ?? {}).length > 0,
    ),
  );
  const hasTimeouts = long.listActions("timers").some(({ role }) => role === "timeout");
  const outcomes = hasChoices ? (["first", "last"] as const) : (["first"] as const);
  const handlers = [...long.listActions("on"), ...(hasChoices ? [undefined] : [])];
  return (hasTimeouts ? [false, true] : [false]).flatMap((firesTimeouts) =>
    handlers.flatMap((cutOff) => outcomes.map((outcome) => ({ cutOff, outcome, firesTimeouts }))),
  );
};

/** Takes the action once for each of its messages, or for each node and key of a timer. */
const takeEach = (long: LongRun, action: ModelAction, { outcome }: Outage): void => {
  for (const choices of long.listSteps(action))
    long.take(action, outcome === "first" ? choices : choices.toReversed());
};

/** If the system loses no messages, those that are cut off stay in flight. */
const deliverOrLose = (long: LongRun, outage: Outage): void => {
  const { cutOff } = outage;
  const handlers = long.listActions("on").filter((handler) => handler !== cutOff);
  for (let hop = 0, length = -1; hop < MAX_HOPS_PER_ROUND && length < long.run.length; hop++) {
    length = long.run.length;
    for (const handler of handlers) takeEach(long, handler, outage);
  }
  const lose = long.listActions("lose").find(({ name }) => name === "lose");
  if (cutOff === undefined || lose === undefined) return;
  for (const [{ m }] of long.listSteps(cutOff)) long.take(lose, [Object.freeze({ message: m })]);
};

const describeOutage = ({ spec }: Model, { cutOff }: Outage): string =>
  cutOff === undefined
    ? "each choice has the same outcome"
    : `no ${(findSystemStep(spec, cutOff.name) as HandlerStep).label} arrives`;
