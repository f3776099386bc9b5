import type { AnySpec } from "../../specs/language/index.ts";
import type { Trace } from "../result.ts";
import { escapeControlCharacters } from "./printable.ts";
import type { ReceivedLines } from "./received.ts";
import { indent } from "./rows.ts";
import { formatStateChanges } from "./state-change.ts";
import { formatState } from "./state-text.ts";
import { formatAction } from "./value-text.ts";

/** A run as numbered steps: the initial state in full, then of each action only what it changed. */
export const formatTrace = (
  trace: Trace,
  spec: AnySpec | undefined,
  received: ReceivedLines = () => [],
): string[] => {
  const width = String(trace.steps.length - 1).length;
  const steps = trace.steps.flatMap((step, i) => {
    const before = i === 0 ? undefined : trace.steps[i - 1].state;
    const title = before === undefined ? "initially" : formatAction(step.action, step.args);
    const lines =
      before === undefined
        ? formatState(step.state, spec?.state)
        : formatStateChanges(before, step.state, spec?.state);
    const shown = [...received(i), ...(lines.length > 0 ? lines : ["(changes nothing)"])];
    // The keys of maps are names that users give.
    return [`  ${String(i).padStart(width)}  ${title}`, ...indent(shown, 6 + width)].map(
      escapeControlCharacters,
    );
  });
  return trace.loop === undefined
    ? steps
    : [...steps, `  ${" ".repeat(width)}  ${formatLoop(trace.loop, trace.steps.length - 1)}`];
};

const formatLoop = (loop: number, last: number): string =>
  loop === last ? "and so it stays for ever" : `and from there as after ${loop} again, for ever`;
