// A run as a log with vector clocks, which ShiViz draws as a space-time diagram. Its usual expression reads the log.
import type { Model } from "../../model/definition/model.ts";
import type { Trace } from "../../result.ts";
import { findProcesses, getVariableShapes } from "../state-shape.ts";
import { TraceEvents } from "../trace-events.ts";
import { formatAction } from "../value-text.ts";

type VectorClock = Readonly<Record<string, number>>;

export const formatShiviz = (trace: Trace, model: Model): string => {
  const processes = findProcesses(trace.steps[0].state, getVariableShapes(model));
  const { steps, messages } = new TraceEvents(model, processes, trace);
  const now = new Map<string, VectorClock>();
  /** The clock of whoever acted in a step, which goes with what it sent. */
  const acted: VectorClock[] = [];
  const lines: string[] = [];
  const event = (host: string, text: string, heard: readonly VectorClock[]): VectorClock => {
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
    const text = `${i} ${formatAction(action, args)}`;
    acted.push(event(toHostName(by), text, heard));
    for (const other of also) event(toHostName(other), text, [acted[i]]);
  });
  return `${lines.join("\n")}\n`;
};

/** A host's name has no spaces there. What no process does is the environment's. */
const toHostName = (name = "environment"): string => name.replace(/\s/g, "_") || "_";
