// Each search has a thread of its own in a worker. It imports the spec anew, and leaves the main thread free to renew the job's lock.
import type { Worker } from "node:worker_threads";
import { startWorker } from "../../loader/start-worker.ts";
import type { StateBatch, SuccessorBatch } from "./jobs.ts";
import type { ClusterPlan } from "./plan.ts";

export class ExpanderThread {
  readonly #thread: Worker;
  #waiting: { resolve(answer: unknown): void; reject(error: Error): void } | undefined;
  #failure: Error | undefined;

  private constructor(plan: ClusterPlan) {
    const fail = (error: Error) => {
      this.#failure ??= error;
      this.#waiting?.reject(this.#failure);
    };
    this.#thread = startWorker(new URL("./batch-worker.ts", import.meta.url), {
      workerData: { task: plan },
    })
      .on("message", (answer) => this.#waiting?.resolve(answer))
      .on("error", fail)
      .on("exit", () =>
        fail(
          new Error(
            `${plan.path} ended its thread. It must not exit, or await a check at its top level.`,
          ),
        ),
      );
  }

  static async start(plan: ClusterPlan): Promise<ExpanderThread> {
    const thread = new ExpanderThread(plan);
    await thread.#answer();
    return thread;
  }

  #answer(): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) reject(this.#failure);
      this.#waiting = { resolve, reject };
    });
  }

  expand({ words, ids }: StateBatch, witnessed: readonly boolean[]): Promise<SuccessorBatch> {
    this.#thread.postMessage({ states: { words, ids }, witnessed }, [
      words.buffer as ArrayBuffer,
      ids.buffer as ArrayBuffer,
    ]);
    return this.#answer() as Promise<SuccessorBatch>;
  }

  async end(): Promise<void> {
    await this.#thread.terminate();
  }
}
