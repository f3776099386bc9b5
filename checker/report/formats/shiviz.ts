// A run as a log with vector clocks, which ShiViz draws as a space-time diagram. Its usual expression reads the log.
import type { Model } from "../../model/definition/model.ts";
import type { Trace } from "../../result.ts";
import { Story } from "../page/happened.ts";
import { processesOf, shapesOf } from "../page/shape.ts";
import { actionText } from "../value-text.ts";

type Clock = Readonly<Record<string, number>>;

export const shivizOf = (trace: Trace, model: Model): string => {
  const processes = processesOf(trace.steps[0].state, shapesOf(model));
  const { steps, messages } = new Story(model, processes, trace);
  const now = new Map<string, Clock>();
  /** The clock of whoever acted in a step, which goes with what it sent. */
  const acted: Clock[] = [];
  const lines: string[] = [];
  const event = (host: string, text: string, heard: readonly Clock[]): Clock => {
    const clock: Record<string, number> = { ...now.get(host) };
    for (const other of heard)
      for (const [name, time] of Object.entries(other))
        clock[name] = Math.max(clock[name] ?? 0, time);
    clock[host] = (now.get(host)?.[host] ?? 0) + 1;
    now.set(host, clock);
    // The host's own time first, as people look for it there.
    const { [host]: own, ...others } = clock;
    lines.push(text.replace(/\s+/g, " "), `${host} ${JSON.stringify({ [host]: own, ...others })}`);
    return clock;
  };
  trace.steps.forEach(({ action, args }, i) => {
    if (i === 0) return void acted.push({});
    const { by, also = [] } = steps[i];
    const heard = messages
      .filter(({ received, lost }) => lost === i || received.some(({ step }) => step === i))
      .map(({ sent }) => acted[sent]);
    const text = `${i} ${actionText(action, args)}`;
    acted.push(event(hostOf(by), text, heard));
    for (const other of also) event(hostOf(other), text, [acted[i]]);
  });
  return `${lines.join("\n")}\n`;
};

/** A host's name has no spaces there. What no process does is the environment's. */
const hostOf = (name = "environment"): string => name.replace(/\s/g, "_") || "_";
