// Many targets are checked by all processors: this thread takes one after another, and so do others once that is worth it.

import { availableParallelism } from "node:os";
import type { Worker } from "node:worker_threads";
import { createLocator, type InstanceLocator, isCloneable } from "../loader/instance-locator.ts";
import { startWorker } from "../loader/start-worker.ts";
import type { CheckOptions, Progress, Result } from "../result.ts";
import type { AnyInstance } from "./targets/module-exports.ts";

// What a command that checks many targets and its threads say to each other.

/** Options that can be handed over. */
export type CloneableOptions = Omit<CheckOptions, "signal" | "onProgress">;

export type ToTargetWorker =
  | { readonly kind: "check"; readonly where: InstanceLocator; readonly options: CloneableOptions }
  | { readonly kind: "abort" };

/** What a spec has printed meanwhile, and where to. */
export type CapturedOutput = readonly (readonly [to: "stdout" | "stderr", text: string])[];

export type FromTargetWorker =
  | { readonly kind: "progress"; readonly progress: Progress }
  | {
      readonly kind: "checked";
      readonly result: Result;
      readonly stack: string | undefined;
      readonly printed: CapturedOutput;
    }
  | { readonly kind: "unfound" };

/** Milliseconds that one thread has the targets for itself: as much as it takes to begin another. */
const THREAD_START_DELAY_MS = 500;

export interface CheckedTarget {
  readonly result: Result;
  readonly printed: CapturedOutput;
}

export interface ParallelCheck {
  readonly instances: readonly AnyInstance[];
  readonly options: CloneableOptions;
  readonly signal: AbortSignal;
  /** Checks one in this thread. */
  checkInMainThread(instance: AnyInstance, at: number): Promise<Result>;
  onProgress(at: number, progress: Progress): void;
  /** Is told of each as soon as it and all before it are decided, in their order. */
  onResult(checked: CheckedTarget, instance: AnyInstance): void;
}

/** Gives how many were begun: after an interruption no more are. */
export const checkInParallel = async (
  job: ParallelCheck,
  threads = availableParallelism(),
  alone = THREAD_START_DELAY_MS,
): Promise<number> => {
  const { instances, signal } = job;
  const checked: (CheckedTarget | undefined)[] = instances.map(() => undefined);
  const left = new Set(instances.keys());
  let next = 0;
  const decide = (at: number, one: CheckedTarget) => {
    checked[at] = one;
    for (let ready = checked[next]; ready !== undefined; ready = checked[next])
      job.onResult(ready, instances[next++]);
  };
  const take = (canTake: (at: number) => boolean): number | undefined => {
    if (signal.aborted) return undefined;
    for (const at of left) {
      if (!canTake(at)) continue;
      left.delete(at);
      return at;
    }
    return undefined;
  };
  const checkHere = async (at: number) =>
    decide(at, { result: await job.checkInMainThread(instances[at], at), printed: [] });

  const others: Promise<void>[] = [];
  const begin = () => {
    const many = Math.min(threads - 1, left.size);
    for (let i = 0; i < many; i++) others.push(elsewhere());
  };
  const returned: number[] = [];
  const elsewhere = async () => {
    const thread = new TargetThread(job);
    try {
      for (let at = take(canGo); at !== undefined; at = take(canGo)) {
        const one = await thread.check(at);
        if (one !== undefined) decide(at, one);
        else returned.push(at);
        if (one === undefined) break;
      }
    } finally {
      await thread.end();
    }
  };
  const canGo = (at: number) => {
    const where = createLocator(instances[at]);
    return where !== undefined && isCloneable(where);
  };

  const timer = setTimeout(begin, alone);
  for (let at = take(() => true); at !== undefined; at = take(() => true)) await checkHere(at);
  clearTimeout(timer);
  await Promise.all(others);
  // What a thread could not find again, or did not survive, is for this one to say.
  for (const at of returned.sort((one, other) => one - other)) await checkHere(at);
  return instances.length - left.size;
};

/** A thread that checks targets, by their places among the job's. */
class TargetThread {
  readonly #job: ParallelCheck;
  readonly #worker: Worker;
  #at = -1;
  #answer: (checked: CheckedTarget | undefined) => void = () => {};
  readonly #abort = () => this.#say({ kind: "abort" });

  constructor(job: ParallelCheck) {
    this.#job = job;
    this.#worker = startWorker(new URL("./target-worker.ts", import.meta.url), {});
    this.#worker.on("message", (message: FromTargetWorker) => this.#hear(message));
    this.#worker.on("error", () => this.#answer(undefined));
    this.#worker.on("exit", () => this.#answer(undefined));
    job.signal.addEventListener("abort", this.#abort);
  }

  #say(message: ToTargetWorker): void {
    this.#worker.postMessage(message);
  }

  #hear(message: FromTargetWorker): void {
    if (message.kind === "progress") return this.#job.onProgress(this.#at, message.progress);
    if (message.kind === "unfound") return this.#answer(undefined);
    const { result, stack, printed } = message;
    // As `check` gives it: not among what is printed.
    if (stack !== undefined) Object.defineProperty(result, "stack", { value: stack });
    this.#answer({ result, printed });
  }

  /** Undefined where it cannot be checked there. */
  check(at: number): Promise<CheckedTarget | undefined> {
    this.#at = at;
    return new Promise((resolve) => {
      this.#answer = resolve;
      this.#say({
        kind: "check",
        where: createLocator(this.#job.instances[at])!,
        options: this.#job.options,
      });
    });
  }

  async end(): Promise<void> {
    this.#job.signal.removeEventListener("abort", this.#abort);
    await this.#worker.terminate();
  }
}
