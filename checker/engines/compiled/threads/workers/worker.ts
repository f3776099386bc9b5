// A worker: builds the model once more, and takes part in a search until it is ended.
import { type MessagePort, receiveMessageOnPort, workerData } from "node:worker_threads";
import { SpecError } from "../../../../../specs/language/spec-error.ts";
import { compareWithStamp } from "../../../../loader/digest/spec-digest.ts";
import { loadInstance } from "../../../../loader/instance-locator.ts";
import { buildModel } from "../../../../model/definition/build-model.ts";
import { runWithWatchdog, Suspended, WatchdogTimeout } from "../../../../search/watchdog.ts";
import { DEFAULT_TUNING } from "../../kernel/tuning.ts";
import type { SharedTable } from "../../kernel/window-kernel.ts";
import { runWorkerLoop, SearchWorker } from "../search-worker.ts";
import type { ExpansionError, JoinRequest } from "../worker-pool.ts";
import type { FromWorker, SerializedError, ToWorker, WorkerTask } from "./messages.ts";
import { deserializeMemory } from "./messages.ts";

const { task, port } = workerData as { readonly task: WorkerTask; readonly port: MessagePort };
const send = (message: FromWorker) => port.postMessage(message);
const getMessage = (error: unknown) => (error instanceof Error ? error.message : String(error));

const build = async ({
  where,
  properties,
  symmetry,
  stamp,
}: WorkerTask): Promise<SearchWorker | undefined> => {
  try {
    const model = buildModel(await loadInstance(where), properties, symmetry);
    const difference = compareWithStamp(model, stamp);
    if (difference !== undefined)
      throw new Error(`a worker imported the spec again, and ${difference}`);
    return new SearchWorker(model, DEFAULT_TUNING);
  } catch (error) {
    send({ kind: "unbuilt", message: getMessage(error) });
    return undefined;
  }
};

/** What was sent before a duty was given out is there, or on its way. */
const waitForMemory = (): SharedTable => {
  for (;;) {
    const heard = receiveMessageOnPort(port)?.message as ToWorker | undefined;
    if (heard?.kind === "memory") return deserializeMemory(heard.memory);
  }
};

const serializeError = (error: unknown): SerializedError => ({
  message: getMessage(error),
  isSpecError: error instanceof SpecError,
});
const sendError = ({ state, error }: ExpansionError) =>
  send({ kind: "error", state, error: serializeError(error) });

const joinSearch = (member: SearchWorker, request: JoinRequest): void => {
  try {
    send({
      kind: "probed",
      digests: runWithWatchdog(() => member.join(request, task.thread), task.timeoutMs),
    });
    const tellSampled = (names: readonly string[]) => send({ kind: "sampled", names });
    runWorkerLoop(member, request, {
      receiveMemory: waitForMemory,
      sendError,
      sendSampled: tellSampled,
      withWatchdog: (duties) => runWithWatchdog(duties, task.timeoutMs),
      sliceMs: task.timeoutMs / 100,
    });
  } catch (error) {
    if (!(error instanceof WatchdogTimeout || error instanceof Suspended)) throw error;
    send({ kind: "stuck" });
  }
};

// The module may await a check of its own, which comes to no end in a worker: this thread is to stay all the same.
const keepAlive = setInterval(() => {}, 2 ** 30);
const member = await build(task);
clearInterval(keepAlive);
if (member !== undefined) {
  port.once("message", (heard: ToWorker) => {
    if (heard.kind === "join")
      joinSearch(member, { ...heard.request, memory: deserializeMemory(heard.memory) });
    port.close();
  });
  send({ kind: "built", fingerprint: member.fingerprint });
}
