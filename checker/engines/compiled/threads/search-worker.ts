// What a thread beside the search's own does, from its model to its last duty.
import type { Model } from "../../../model/definition/model.ts";
import { clearCounters } from "../kernel/kernel.ts";
import { NO_OP_LISTENER } from "../kernel/listener.ts";
import type { Tuning } from "../kernel/tuning.ts";
import type { SharedTable } from "../kernel/window-kernel.ts";
import { convertRefinementsToSteps } from "../refinement/refined-step.ts";
import { Stepper } from "../search/stepper.ts";
import { computeFingerprint } from "../state/fingerprint.ts";
import { CONTROL, reportPhaseDone, waitForNextPhase } from "./control-block.ts";
import { EventMonitor } from "./event-monitor.ts";
import { PhaseRunner } from "./phase-runner.ts";
import { probeStates, warmUpStepper } from "./probe.ts";
import type { ExpansionError, JoinRequest } from "./worker-pool.ts";

export class SearchWorker {
  readonly #stepper: Stepper;
  readonly #watch = new EventMonitor();
  #part: PhaseRunner | undefined;

  constructor(model: Model, pace: Tuning) {
    this.#stepper = new Stepper(convertRefinementsToSteps(model), pace, NO_OP_LISTENER, true);
  }

  get fingerprint(): string {
    return computeFingerprint(this.#stepper.model, this.#stepper.layout);
  }

  /** Practises, and says what came of the states that all rehearse. */
  join(
    { block: board, memory, probeStates: states, expanded, warmUp: practice }: JoinRequest,
    thread: number,
  ): number[] {
    const { kernel } = this.#stepper;
    this.adopt(memory);
    kernel.window!.setPosition(expanded, 0);
    kernel.window!.setWitnessed(board.witnessed);
    const numbers = probeStates(this.#stepper, this.#watch, states);
    warmUpStepper(this.#stepper, this.#watch, expanded, practice);
    clearCounters(kernel);
    this.#part = new PhaseRunner(this.#stepper, board, thread, this.#watch);
    return numbers;
  }

  /** Of a search up to symmetry: what was checked on samples only. */
  get sampled(): readonly string[] {
    return this.#stepper.sampled;
  }

  adopt(memory: SharedTable): void {
    this.#stepper.kernel.window!.adoptMemory(memory);
  }

  runPhase(duty: Parameters<PhaseRunner["start"]>[0]): readonly ExpansionError[] {
    this.#part!.start(duty);
    return this.#watch.errors.splice(0);
  }
}

/** How a thread hears of what cannot lie on the board, and tells of it. */
export interface WorkerChannel {
  /** Waits for the next state table. */
  receiveMemory(): SharedTable;
  sendError(mishap: ExpansionError): void;
  sendSampled(names: readonly string[]): void;
  /** Does duties, and throws when that does not come to an end. They are begun within `shift` milliseconds. */
  withWatchdog<T>(duties: () => T): T;
  readonly sliceMs: number;
}

/** Does duty after duty, until there is none any more. */
export const runWorkerLoop = (
  member: SearchWorker,
  { block: board }: JoinRequest,
  line: WorkerChannel,
): void => {
  const { control } = board;
  let known = 0;
  let sampled = 0;
  let turn = 0;
  /** Whether there will be more. */
  const serveUntil = (until: number): boolean => {
    do {
      const duty = waitForNextPhase(board, turn, until);
      if (duty === undefined) break;
      if (duty === "end") return false;
      turn++;
      for (; known < control[CONTROL.memory]; known++) member.adopt(line.receiveMemory());
      for (const mishap of member.runPhase(duty)) line.sendError(mishap);
      const { sampled: names } = member;
      if (names.length > sampled) line.sendSampled(names);
      sampled = names.length;
      reportPhaseDone(board);
    } while (performance.now() < until);
    return true;
  };
  // Node starts a thread to watch the time, and waits for its end. That is too slow to do for each duty.
  do waitForNextPhase(board, turn);
  while (line.withWatchdog(() => serveUntil(performance.now() + line.sliceMs)));
};
