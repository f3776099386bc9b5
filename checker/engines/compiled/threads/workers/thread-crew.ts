// The crew of a search: threads of Node's.
import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  type Worker,
} from "node:worker_threads";
import { SpecError } from "../../../../../specs/language/spec-error.ts";
import { needsLoader } from "../../../../loader/import-module.ts";
import { startWorker } from "../../../../loader/start-worker.ts";
import { PATIENCE } from "../../../../search/patience.ts";
import type { Memory } from "../../kernel/window-kernel.ts";
import { AT, type Board, type Duty } from "../board.ts";
import {
  type Built,
  CREW_PACE,
  type Crew,
  CrewLost,
  type CrewPace,
  CrewStuck,
  type Invitation,
  type Mishap,
} from "../crew.ts";
import { areThrough, give } from "../signals.ts";
import type { FromWorker, Task, ToWorker } from "./messages.ts";
import { toSend } from "./sent-memory.ts";

interface Member {
  readonly worker: Worker;
  readonly port: MessagePort;
  built?: Built;
  numbers?: readonly number[];
}

export class ThreadCrew implements Crew {
  readonly others: number;
  readonly pace: CrewPace;
  readonly #task: Omit<Task, "thread">;
  readonly #givenPace: CrewPace;
  #members: readonly Member[] = [];
  #board: Board | undefined;
  readonly #mishaps: Mishap[] = [];
  readonly #sampled = new Set<string>();
  #lost: CrewLost | CrewStuck | undefined;
  #isEnding = false;

  constructor(
    others: number,
    task: Omit<Task, "thread" | "patience">,
    pace = CREW_PACE,
    patience = PATIENCE,
  ) {
    this.others = others;
    this.#givenPace = pace;
    this.#task = { ...task, patience };
    this.pace = needsLoader(task.where.module)
      ? { ...pace, cost: pace.cost + pace.costOfLoader }
      : pace;
  }

  start(): void {
    this.#members = Array.from({ length: this.others }, (_, i) => this.#member(i + 1));
  }

  #member(thread: number): Member {
    const { port1, port2 } = new MessageChannel();
    const task: Task = { ...this.#task, thread };
    const worker = startWorker(new URL("./worker.ts", import.meta.url), {
      workerData: { task, port: port2 },
      transferList: [port2],
    });
    worker.on("error", (error) => this.#lose(`ended with an error: ${error.message}`));
    worker.on("exit", (status) => this.#lose(`ended before the search did, with status ${status}`));
    worker.unref();
    port1.unref();
    return { worker, port: port1 };
  }

  #lose(how: string): void {
    if (!this.#isEnding)
      this.#lost ??= new CrewLost(
        `a worker ${how}. Nothing is decided; search again, or with one worker.`,
      );
  }

  /** Hears what was said until now. What a worker says last it says before it ends. */
  #hear(): void {
    for (const member of this.#members) {
      for (
        let next = receiveMessageOnPort(member.port);
        next;
        next = receiveMessageOnPort(member.port)
      )
        this.#heard(member, next.message as FromWorker);
    }
  }

  #heard(member: Member, said: FromWorker): void {
    if (said.kind === "built") member.built = { fingerprint: said.fingerprint };
    else if (said.kind === "unbuilt") member.built = { failed: said.message };
    else if (said.kind === "rehearsed") member.numbers = said.numbers;
    else if (said.kind === "sampled") for (const name of said.names) this.#sampled.add(name);
    else if (said.kind === "stuck") this.#lost = new CrewStuck("a worker has not come back");
    else {
      const { message, isOfSpec } = said.error;
      this.#mishaps.push({
        state: said.state,
        error: isOfSpec ? new SpecError(message) : new Error(message),
      });
    }
  }

  #say(message: ToWorker): void {
    for (const { port } of this.#members) port.postMessage(message);
  }

  built(): readonly Built[] | undefined {
    this.#hear();
    const built = this.#members.map((member) => member.built);
    const failed = built.filter((one) => one !== undefined && "failed" in one) as Built[];
    if (failed.length > 0) return failed;
    this.#mustBeThere();
    return built.every((one) => one !== undefined) ? built : undefined;
  }

  join({ memory, ...invitation }: Invitation): void {
    this.#board = invitation.board;
    this.#say({ kind: "join", invitation, memory: toSend(memory) });
  }

  rehearsed(): readonly (readonly number[])[] | undefined {
    this.#mustBeThere();
    this.#hear();
    const numbers = this.#members.map((member) => member.numbers);
    return numbers.every((one) => one !== undefined) ? numbers : undefined;
  }

  renew(memory: Memory): void {
    this.#say({ kind: "memory", memory: toSend(memory) });
    this.#board!.control[AT.memory]++;
  }

  give(duty: Duty): void {
    this.#mustBeThere();
    give(this.#board!, duty);
  }

  areThrough(until: number): boolean {
    this.#mustBeThere();
    if (areThrough(this.#board!, until)) return true;
    this.#hear();
    this.#mustBeThere();
    return false;
  }

  mishaps(): readonly Mishap[] {
    this.#hear();
    return this.#mishaps.splice(0);
  }

  sampled(): readonly string[] {
    this.#hear();
    return [...this.#sampled];
  }

  #mustBeThere(): void {
    if (this.#lost) throw this.#lost;
  }

  again(): ThreadCrew {
    return new ThreadCrew(this.others, this.#task, this.#givenPace, this.#task.patience);
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await Promise.all(
      this.#members.map(({ worker, port }) => {
        port.close();
        // Whoever waits for this is not to end first.
        worker.ref();
        return worker.terminate();
      }),
    );
  }
}
