// A crew whose threads are all this one: they do their duties in turn, so that what each does first can be chosen.

import { PACE, type Pace } from "../../../../../checker/engines/compiled/kernel/pace.ts";
import type { Memory } from "../../../../../checker/engines/compiled/kernel/window-kernel.ts";
import { AT, type Board } from "../../../../../checker/engines/compiled/threads/board.ts";
import type {
  Built,
  Crew,
  CrewPace,
  Invitation,
  Mishap,
} from "../../../../../checker/engines/compiled/threads/crew.ts";
import { Member } from "../../../../../checker/engines/compiled/threads/serve.ts";
import type { Model } from "../../../../../checker/model/definition/model.ts";

/** From the first state on, in windows and chunks of few states. */
export const AT_ONCE: CrewPace = {
  fromQueue: 0,
  fromMilliseconds: 0,
  longQueue: Number.POSITIVE_INFINITY,
  growingQueue: Number.POSITIVE_INFINITY,
  growingMilliseconds: 0,
  cost: 0,
  costOfWarmUp: 0,
  costOfLoader: 0,
  worthOfComing: 1,
  worthOfSpent: 1,
  leastWindow: 1,
  statesPerChunk: 3,
  firstWindow: 7,
  shortWindow: 12,
  longWindow: Number.POSITIVE_INFINITY,
  practiceMilliseconds: 0,
  mostCandidates: 1_000,
};

export class OneThread implements Crew {
  readonly others: number;
  readonly pace: CrewPace;
  /** The index that all share. */
  table: Int32Array = new Int32Array();
  storedEarly = 0;
  readonly #model: Model;
  readonly #ofMembers: Pace;
  readonly #share: number;
  #board: Board | undefined;
  #members: readonly Member[] = [];
  #numbers: number[][] = [];
  #mishaps: Mishap[] = [];

  /** The members survey this share of each window. If they leave a chunk to the search's own thread, it stores chunks early. */
  constructor(model: Model, threads: number, pace = AT_ONCE, ofMembers = PACE, share = 1) {
    this.#share = share;
    this.#model = model;
    this.others = threads - 1;
    this.pace = pace;
    this.#ofMembers = ofMembers;
  }

  start(): void {
    this.#members = Array.from(
      { length: this.others },
      () => new Member(this.#model, this.#ofMembers),
    );
  }
  built(): readonly Built[] {
    return this.#members.map(({ fingerprint }) => ({ fingerprint }));
  }
  join(invitation: Invitation): void {
    this.table = invitation.memory.table;
    this.#board = invitation.board;
    this.#numbers = this.#members.map((member, i) => member.join(invitation, i + 1));
  }
  rehearsed(): readonly (readonly number[])[] {
    return this.#numbers;
  }
  renew(memory: Memory): void {
    this.table = memory.table;
    for (const member of this.#members) member.adopt(memory);
  }
  give(duty: Parameters<Crew["give"]>[0]): void {
    const { control } = this.#board!;
    const kept = control[AT.kept];
    if (duty === "survey") control[AT.kept] = Math.floor(kept * this.#share);
    else if (duty === "try") this.storedEarly += control[AT.storedEarly] - control[AT.stored];
    for (const member of this.#members) this.#mishaps.push(...member.do(duty));
    if (control[AT.kept] < kept) [control[AT.cursor], control[AT.kept]] = [control[AT.kept], kept];
  }
  areThrough(): boolean {
    return true;
  }
  sampled(): readonly string[] {
    return this.#members.flatMap((member) => member.sampled);
  }
  again(): OneThread {
    return new OneThread(this.#model, this.others + 1, this.pace, this.#ofMembers, this.#share);
  }
  mishaps(): readonly Mishap[] {
    return this.#mishaps.splice(0);
  }
  async end(): Promise<void> {}
}
