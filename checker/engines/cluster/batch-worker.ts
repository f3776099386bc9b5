// A thread that expands the batches of one search of a cluster.
import { parentPort, workerData } from "node:worker_threads";
import { Expander } from "./expander.ts";
import type { States } from "./jobs.ts";
import { modelBy } from "./plan.ts";

const expander = new Expander(await modelBy(workerData.task));

parentPort!.on(
  "message",
  ({ states, witnessed }: { readonly states: States; readonly witnessed: readonly boolean[] }) => {
    const successors = expander.expand(states, witnessed);
    parentPort!.postMessage(successors, [
      successors.words.buffer as ArrayBuffer,
      successors.parents.buffer as ArrayBuffer,
    ]);
  },
);
parentPort!.postMessage("ready");
