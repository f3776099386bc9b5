// The header of a trace page: the verdict, its reasons, and the command that replays the trace.

import type { FairnessAdvice } from "../../fairness-text.ts";
import type { TraceData, TraceFacts } from "../page-data.ts";
import { type Child, code, el } from "./dom.ts";
import { formatValue } from "./values.ts";

const joinList = (parts: readonly Child[]) =>
  parts.flatMap((part, i) => [i === 0 ? "" : i < parts.length - 1 ? ", " : " and ", part]);

const describeVerdict = (data: TraceData): Child => {
  const last = data.steps.length - 1;
  const { loop = last } = data;

  const property = el("span", { class: "wrong" }, data.property ?? "The spec");
  if (data.why?.error !== undefined)
    return [
      el("span", { class: "wrong" }, "Error"),
      ` after step ${last}: ${data.why.error.split("\n")[0].replace(/\.$/, "")}`,
    ];
  if (data.kind === undefined) {
    const count = data.explore?.choices.length;
    const steps = `${last} ${last === 1 ? "step" : "steps"}`;
    if (count === undefined) return [`A trace of ${steps}`];
    return [
      count === 1 ? "One step is" : `${count === 0 ? "No" : count} steps are`,
      ` enabled ${last === 0 ? "initially" : `after ${steps}`}`,
    ];
  }
  // A refinement that is violated by an infinite trace is described like a liveness property.
  switch (data.why?.abstractFairness ? "liveness" : data.kind) {
    case "deadlock":
      return [
        el("span", { class: "wrong" }, "Deadlock"),
        ` after step ${last}: no action of the protocol is enabled`,
      ];
    case "step":
      return [property, ` is violated by step ${last}`];
    case "refinement":
      return [
        property,
        ` is violated by step ${last}, which ${data.why?.abstract?.of ?? "the abstract spec"} does not allow`,
      ];
    case "witness":
      return [property, ` is reached in step ${last}, but is listed in outOfReach`];
    case "liveness":
      return [
        property,
        " is never satisfied",
        data.why?.choice && [" for ", joinList(data.why.choice.map((value) => formatValue(value)))],
        ": ",
        loop === last
          ? `the system can stay in the state after step ${last} forever`
          : `steps ${loop + 1} to ${last} can repeat forever`,
        ", and the trace is fair",
      ];
    default:
      return [
        property,
        last === 0 ? " does not hold in the initial state" : ` does not hold after step ${last}`,
      ];
  }
};

const describeReasons = (facts: TraceFacts): Child => {
  const known = new Set();
  const because = facts.because.filter(({ text }) => !known.has(text) && known.add(text));
  // Reasons that are too long for the heading appear only in the details of the last step.
  const length = because.reduce((sum, { text, value = "" }) => sum + text.length + value.length, 0);
  return because.length === 0 || length > 160
    ? []
    : [
        ", because ",
        joinList(
          because.map(({ text, isFalse, isFor, value, reads = [] }) => [
            isFor && "it fails for ",
            code(text),
            isFalse && " is false",
            value !== undefined && [" is ", code(value)],
            reads
              .filter(({ value }) => isFalse || Array.isArray(value))
              .map(({ path, value }, i) => [
                i === 0 ? ": " : ", ",
                code(path),
                " is ",
                code(formatValue(value, { kind: "set" })),
              ]),
          ]),
        ),
      ];
};

/** Quotes the property if it is short. The details of the last step always have it. */
const quoteProperty = (facts: TraceFacts): Child => {
  const text = facts.source?.text?.replace(/(?<=\()\n\s*|,?\n\s*(?=\))/g, "").replace(/\s+/g, " ");
  return text !== undefined && text.length <= 160 && el("p", {}, code(text));
};

const describeFairness = ({ summary, literals }: FairnessAdvice) =>
  el(
    "p",
    { class: "advice" },
    summary[0].toUpperCase() + summary.slice(1),
    literals.length === 0 ? "." : ":",
    literals.map((literal) => [" ", code(literal)]),
  );

const copy = async (command: string, button: Element) => {
  try {
    await navigator.clipboard.writeText(command);
    button.textContent = "Copied";
  } catch {
    getSelection()?.selectAllChildren(button.previousSibling!);
    button.textContent = "Selected";
  }
  setTimeout(() => (button.textContent = "Copy"), 1500);
};

export const createHeader = (data: TraceData, showHelp: () => void): HTMLElement => {
  const { facts, command } = data;
  return el(
    "header",
    {},
    el(
      "div",
      { class: "of" },
      el("p", {}, data.target, data.mutant !== undefined && ` (mutant “${data.mutant}”)`),
      el("button", { type: "button", click: showHelp }, "Help"),
    ),
    el("h1", {}, describeVerdict(data), describeReasons(facts), "."),
    el(
      "p",
      { class: "facts" },
      facts.source !== undefined && el("span", {}, facts.source.says, " ", code(facts.source.at)),
    ),
    quoteProperty(facts),
    facts.fairness !== undefined && describeFairness(facts.fairness),
    command !== undefined &&
      el(
        "p",
        { class: "again" },
        "Replay ",
        code(command),
        el(
          "button",
          { type: "button", click: (event) => void copy(command, event.currentTarget as Element) },
          "Copy",
        ),
      ),
  );
};
