// What a thread beside the search's own does, from its model to its last duty.
import type { Model } from "../../../model/definition/model.ts";
import { clearCounts } from "../kernel/counts.ts";
import { DEAF } from "../kernel/deaf.ts";
import type { Pace } from "../kernel/pace.ts";
import type { Memory } from "../kernel/window-kernel.ts";
import { refinedBySteps } from "../memo/refinement/refined-by-steps.ts";
import { Stepper } from "../search/stepper.ts";
import { fingerprintOf } from "../state/fingerprint.ts";
import { AT } from "./board.ts";
import type { Invitation, Mishap } from "./crew.ts";
import { Part } from "./part.ts";
import { practise, rehearsed } from "./rehearsal.ts";
import { awaitDuty, report } from "./signals.ts";
import { Watch } from "./watch.ts";

export class Member {
  readonly #stepper: Stepper;
  readonly #watch = new Watch();
  #part: Part | undefined;

  constructor(model: Model, pace: Pace) {
    this.#stepper = new Stepper(refinedBySteps(model), pace, DEAF, true);
  }

  get fingerprint(): string {
    return fingerprintOf(this.#stepper.model, this.#stepper.layout);
  }

  /** Practises, and says what came of the states that all rehearse. */
  join(
    { board, memory, rehearsed: states, expanded, practice }: Invitation,
    thread: number,
  ): number[] {
    const { kernel } = this.#stepper;
    this.adopt(memory);
    kernel.window!.stand(expanded, 0);
    kernel.window!.sees(board.witnessed);
    const numbers = rehearsed(this.#stepper, this.#watch, states);
    practise(this.#stepper, this.#watch, expanded, practice);
    clearCounts(kernel);
    this.#part = new Part(this.#stepper, board, thread, this.#watch);
    return numbers;
  }

  /** Of a search up to symmetry: what was checked on samples only. */
  get sampled(): readonly string[] {
    return this.#stepper.sampled;
  }

  adopt(memory: Memory): void {
    this.#stepper.kernel.window!.adopt(memory);
  }

  do(duty: Parameters<Part["do"]>[0]): readonly Mishap[] {
    this.#part!.do(duty);
    return this.#watch.mishaps.splice(0);
  }
}

/** How a thread hears of what cannot lie on the board, and tells of it. */
export interface Line {
  /** Waits for the next state table. */
  memory(): Memory;
  tell(mishap: Mishap): void;
  tellSampled(names: readonly string[]): void;
  /** Does duties, and throws when that does not come to an end. They are begun within `shift` milliseconds. */
  patiently<T>(duties: () => T): T;
  readonly shift: number;
}

/** Does duty after duty, until there is none any more. */
export const serve = (member: Member, { board }: Invitation, line: Line): void => {
  const { control } = board;
  let known = 0;
  let sampled = 0;
  let turn = 0;
  /** Whether there will be more. */
  const serveUntil = (until: number): boolean => {
    do {
      const duty = awaitDuty(board, turn, until);
      if (duty === undefined) break;
      if (duty === "end") return false;
      turn++;
      for (; known < control[AT.memory]; known++) member.adopt(line.memory());
      for (const mishap of member.do(duty)) line.tell(mishap);
      const { sampled: names } = member;
      if (names.length > sampled) line.tellSampled(names);
      sampled = names.length;
      report(board);
    } while (performance.now() < until);
    return true;
  };
  // Node starts a thread to watch the time, and waits for its end. That is too slow to do for each duty.
  do awaitDuty(board, turn);
  while (line.patiently(() => serveUntil(performance.now() + line.shift)));
};
