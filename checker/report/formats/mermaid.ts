// A run as a sequence diagram in the language of Mermaid, which GitHub and many editors draw.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import type { Trace } from "../../result.ts";
import { findProcesses, getVariableShapes } from "../state-shape.ts";
import { escapeControlCharacters } from "../text-layout.ts";
import { type TracedMessage, TraceEvents } from "../trace-events.ts";
import { formatAction, formatValue } from "../value-text.ts";

/** Mermaid draws no longer text, unless its `maxTextSize` is raised. */
export const MAX_MERMAID_LENGTH = 50_000;

/** A message is drawn where it is received or lost, and one that never is where it was sent. */
export const formatSequenceDiagram = (trace: Trace, instance: Instance<AnySpec>): string => {
  const model = buildModel(
    instance,
    trace.property === undefined ? undefined : [trace.property],
    false,
  );
  const processes = findProcesses(trace.steps[0].state, getVariableShapes(model));
  const { steps, messages } = new TraceEvents(model, processes, trace);
  const names = [...new Set(processes.map(({ name }) => name))];
  if (names.length === 0) names.push(instance.spec.name);
  // A name may be a word of the language, such as "end": participants go by number.
  const known = (name: string | undefined): string | undefined => {
    const at = name === undefined ? -1 : names.indexOf(name);
    return at < 0 ? undefined : `p${at}`;
  };
  const everyone = names.length === 1 ? "p0" : `p0,p${names.length - 1}`;
  const note = (over: string | undefined, text: string) =>
    `  Note over ${over ?? everyone}: ${escapeMermaid(text)}`;

  const arrow = (
    message: TracedMessage,
    line: string,
    receiver: string | undefined,
    remark: string,
  ): string[] => {
    const [from, to] = [known(message.from), known(receiver ?? message.to)];
    const text = `${formatValue(message.value)}${remark}`;
    if (from !== undefined && to !== undefined)
      return [`  ${from}${line}${to}: ${escapeMermaid(text)}`];
    return to === undefined ? [] : [note(to, text)];
  };
  const arrows = (at: number): string[] =>
    messages.flatMap((message) => {
      const sent =
        message.sent === at - 1 || message.sent === at ? "" : ` (sent in step ${message.sent})`;
      const received = message.received
        .filter(({ step }) => step === at)
        .flatMap(({ by }) => arrow(message, "->>", by, sent));
      const lost = message.lost === at ? arrow(message, "-x", undefined, " (lost)") : [];
      const isOpen =
        message.sent === at && message.received.length === 0 && message.lost === undefined;
      return [
        ...received,
        ...lost,
        ...(isOpen ? arrow(message, "--)", undefined, " (not received)") : []),
      ];
    });

  const taken = trace.steps.flatMap(({ action, args }, i) => {
    const did = i === 0 ? [] : [note(known(steps[i].by), `${i} ${formatAction(action, args)}`)];
    // What is received comes before what it leads to; what is sent, after.
    const drawn = arrows(i);
    const isSent = (line: string) => line.includes("--)");
    return [...drawn.filter((line) => !isSent(line)), ...did, ...drawn.filter(isSent)];
  });
  const { property, verdict, loop } = trace;
  return [
    "sequenceDiagram",
    ...names.map((name, i) => `  participant p${i} as ${escapeMermaid(name)}`),
    ...taken,
    ...(loop === undefined
      ? []
      : [note(undefined, `and from there as after ${loop} again, for ever`)]),
    note(
      undefined,
      property === undefined || property === verdict ? verdict : `${verdict}: ${property}`,
    ),
    "",
  ].join("\n");
};

/** Signs that mean something to Mermaid or to HTML, as Mermaid writes them; so does a text that begins like an option. */
const escapeMermaid = (text: string): string =>
  escapeControlCharacters(text)
    .replace(/[#;<>&%]/g, (sign) => `#${sign.charCodeAt(0)};`)
    .replace(/\s+/g, " ")
    .replace(/^( ?(?:no)?wrap):/, "$1#58;");
