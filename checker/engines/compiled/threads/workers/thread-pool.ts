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
import { WATCHDOG_MS } from "../../../../search/watchdog.ts";
import type { SharedTable } from "../../kernel/window-kernel.ts";
import {
  announcePhase,
  CONTROL,
  type ControlBlock,
  type Phase,
  waitForWorkers,
} from "../control-block.ts";
import {
  type BuildResult,
  DEFAULT_POOL_TUNING,
  type ExpansionError,
  type JoinRequest,
  type PoolTuning,
  WorkerLost,
  type WorkerPool,
  WorkerStuck,
} from "../worker-pool.ts";
import type { FromWorker, ToWorker, WorkerTask } from "./messages.ts";
import { serializeMemory } from "./messages.ts";

interface WorkerHandle {
  readonly worker: Worker;
  readonly port: MessagePort;
  built?: BuildResult;
  digests?: readonly number[];
}

export class ThreadPool implements WorkerPool {
  readonly workerCount: number;
  readonly tuning: PoolTuning;
  readonly #task: Omit<WorkerTask, "thread">;
  readonly #givenPace: PoolTuning;
  #members: readonly WorkerHandle[] = [];
  #board: ControlBlock | undefined;
  readonly #mishaps: ExpansionError[] = [];
  readonly #sampled = new Set<string>();
  #lost: WorkerLost | WorkerStuck | undefined;
  #isEnding = false;

  constructor(
    others: number,
    task: Omit<WorkerTask, "thread" | "timeoutMs">,
    pace = DEFAULT_POOL_TUNING,
    timeoutMs = WATCHDOG_MS,
  ) {
    this.workerCount = others;
    this.#givenPace = pace;
    this.#task = { ...task, timeoutMs };
    this.tuning = needsLoader(task.where.module)
      ? { ...pace, startCostMs: pace.startCostMs + pace.loaderCostMs }
      : pace;
  }

  start(): void {
    this.#members = Array.from({ length: this.workerCount }, (_, i) => this.#member(i + 1));
  }

  #member(thread: number): WorkerHandle {
    const { port1, port2 } = new MessageChannel();
    const task: WorkerTask = { ...this.#task, thread };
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
      this.#lost ??= new WorkerLost(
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

  #heard(member: WorkerHandle, said: FromWorker): void {
    if (said.kind === "built") member.built = { fingerprint: said.fingerprint };
    else if (said.kind === "unbuilt") member.built = { failed: said.message };
    else if (said.kind === "probed") member.digests = said.digests;
    else if (said.kind === "sampled") for (const name of said.names) this.#sampled.add(name);
    else if (said.kind === "stuck") this.#lost = new WorkerStuck("a worker has not come back");
    else {
      const { message, isSpecError } = said.error;
      this.#mishaps.push({
        state: said.state,
        error: isSpecError ? new SpecError(message) : new Error(message),
      });
    }
  }

  #say(message: ToWorker): void {
    for (const { port } of this.#members) port.postMessage(message);
  }

  pollBuilds(): readonly BuildResult[] | undefined {
    this.#hear();
    const built = this.#members.map((member) => member.built);
    const failed = built.filter((one) => one !== undefined && "failed" in one) as BuildResult[];
    if (failed.length > 0) return failed;
    this.#mustBeThere();
    return built.every((one) => one !== undefined) ? built : undefined;
  }

  join({ memory, ...request }: JoinRequest): void {
    this.#board = request.block;
    this.#say({ kind: "join", request, memory: serializeMemory(memory) });
  }

  pollProbes(): readonly (readonly number[])[] | undefined {
    this.#mustBeThere();
    this.#hear();
    const digests = this.#members.map((member) => member.digests);
    return digests.every((one) => one !== undefined) ? digests : undefined;
  }

  sendMemory(memory: SharedTable): void {
    this.#say({ kind: "memory", memory: serializeMemory(memory) });
    this.#board!.control[CONTROL.memory]++;
  }

  startPhase(duty: Phase): void {
    this.#mustBeThere();
    announcePhase(this.#board!, duty);
  }

  waitForPhase(until: number): boolean {
    this.#mustBeThere();
    if (waitForWorkers(this.#board!, until)) return true;
    this.#hear();
    this.#mustBeThere();
    return false;
  }

  takeErrors(): readonly ExpansionError[] {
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

  createReplacement(): ThreadPool {
    return new ThreadPool(this.workerCount, this.#task, this.#givenPace, this.#task.timeoutMs);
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
