// A thread that checks whole targets, one after another, each by itself.
import { parentPort } from "node:worker_threads";
import { check } from "../check/check.ts";
import { type InstanceLocator, loadInstance } from "../loader/instance-locator.ts";
import type {
  CapturedOutput,
  CloneableOptions,
  FromTargetWorker,
  ToTargetWorker,
} from "./parallel-targets.ts";

const send = (message: FromTargetWorker) => parentPort!.postMessage(message);
let controller = new AbortController();

/** What is printed in a thread would come at any time: it is handed over with the result. */
let captured: [to: "stdout" | "stderr", text: string][] = [];
for (const to of ["stdout", "stderr"] as const) {
  process[to].write = ((text: string | Uint8Array) => {
    captured.push([to, typeof text === "string" ? text : Buffer.from(text).toString()]);
    return true;
  }) as typeof process.stdout.write;
}

const checkTarget = async (
  where: InstanceLocator,
  options: CloneableOptions,
): Promise<FromTargetWorker> => {
  const instance = await loadInstance(where).catch(() => undefined);
  if (instance === undefined) return { kind: "unfound" };
  // What the module printed when it was imported was seen when the command imported it.
  captured = [];
  const onProgress = (
    progress: Parameters<NonNullable<Parameters<typeof check>[1]>["onProgress"] & {}>[0],
  ) => send({ kind: "progress", progress });
  const result = await check(instance, { ...options, signal: controller.signal, onProgress });
  const { stack } = result as { readonly stack?: string };
  return { kind: "checked", result, stack, printed: captured satisfies CapturedOutput };
};

parentPort!.on("message", async (message: ToTargetWorker) => {
  if (message.kind === "abort") {
    controller.abort();
    return;
  }
  controller = controller.signal.aborted ? controller : new AbortController();
  send(await checkTarget(message.where, message.options));
});
