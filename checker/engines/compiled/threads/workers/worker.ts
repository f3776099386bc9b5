// A worker: builds the model once more, and takes part in a search until it is ended.
import { type MessagePort, receiveMessageOnPort, workerData } from "node:worker_threads";
import { SpecError } from "../../../../../specs/language/spec-error.ts";
import { compareWithStamp } from "../../../../loader/digest/spec-stamp.ts";
import { instanceAt } from "../../../../loader/whereabouts.ts";
import { modelOf } from "../../../../model/definition/model-of.ts";
import { NeverCameBack, patiently, Suspended } from "../../../../search/patience.ts";
import { PACE } from "../../kernel/pace.ts";
import type { Memory } from "../../kernel/window-kernel.ts";
import type { Invitation, Mishap } from "../crew.ts";
import { Member, serve } from "../serve.ts";
import type { FromWorker, Task, Told, ToWorker } from "./messages.ts";
import { received } from "./sent-memory.ts";

const { task, port } = workerData as { readonly task: Task; readonly port: MessagePort };
const say = (message: FromWorker) => port.postMessage(message);
const textOf = (error: unknown) => (error instanceof Error ? error.message : String(error));

const build = async ({ where, properties, symmetry, stamp }: Task): Promise<Member | undefined> => {
  try {
    const model = modelOf(await instanceAt(where), properties, symmetry);
    const difference = compareWithStamp(model, stamp);
    if (difference !== undefined)
      throw new Error(`a worker imported the spec again, and ${difference}`);
    return new Member(model, PACE);
  } catch (error) {
    say({ kind: "unbuilt", message: textOf(error) });
    return undefined;
  }
};

/** What was sent before a duty was given out is there, or on its way. */
const nextMemory = (): Memory => {
  for (;;) {
    const heard = receiveMessageOnPort(port)?.message as ToWorker | undefined;
    if (heard?.kind === "memory") return received(heard.memory);
  }
};

const told = (error: unknown): Told => ({
  message: textOf(error),
  isOfSpec: error instanceof SpecError,
});
const tell = ({ state, error }: Mishap) => say({ kind: "mishap", state, error: told(error) });

const takePart = (member: Member, invitation: Invitation): void => {
  try {
    say({
      kind: "rehearsed",
      numbers: patiently(() => member.join(invitation, task.thread), task.patience),
    });
    const tellSampled = (names: readonly string[]) => say({ kind: "sampled", names });
    serve(member, invitation, {
      memory: nextMemory,
      tell,
      tellSampled,
      patiently: (duties) => patiently(duties, task.patience),
      shift: task.patience / 100,
    });
  } catch (error) {
    if (!(error instanceof NeverCameBack || error instanceof Suspended)) throw error;
    say({ kind: "stuck" });
  }
};

// The module may await a check of its own, which comes to no end in a worker: this thread is to stay all the same.
const staying = setInterval(() => {}, 2 ** 30);
const member = await build(task);
clearInterval(staying);
if (member !== undefined) {
  port.once("message", (heard: ToWorker) => {
    if (heard.kind === "join")
      takePart(member, { ...heard.invitation, memory: received(heard.memory) });
    port.close();
  });
  say({ kind: "built", fingerprint: member.fingerprint });
}
