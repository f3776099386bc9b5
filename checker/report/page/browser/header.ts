// The header of a trace page: the verdict, its reasons, and the command that replays the trace.

import type { FairnessAdvice } from "../../fairness-text.ts";
import { isWitnessRun } from "../../witness-run.ts";
import type { TraceData, TraceFacts } from "../page-data.ts";
import type { Reason } from "../reasons.ts";
import { formatValue } from "../values.ts";
import { type Child, code, el } from "./dom.ts";
import { fitsHeader, renderFailureRows } from "./failure.ts";
import { getRowSize } from "./rows.ts";

const joinList = (parts: readonly Child[]) =>
  parts.flatMap((part, i) => [i === 0 ? "" : i < parts.length - 1 ? ", " : " and ", part]);

const formatSteps = (first: number, last: number): string =>
  first === last ? `step ${first}` : `steps ${first} to ${last}`;

const describeVerdict = (data: TraceData): Child => {
  const last = data.steps.length - 1;
  const { loop = last } = data;

  if (isWitnessRun(data)) {
    // A scripted run may go on after it has reached its witness.
    const verb = data.annotations === undefined ? "is reached in" : "holds after";
    return [el("span", { class: "good" }, data.property), ` ${verb} step ${last}`];
  }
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
  if (data.facts.hasTimeStopped)
    return [
      el("span", { class: "wrong" }, "Time has stopped"),
      ` after step ${last}: no run from there enables a tick again`,
    ];
  if (data.why?.waiting !== undefined && (data.kind === "deadlock" || data.property === undefined))
    return [
      el("span", { class: "wrong" }, "Deadlock"),
      ` after step ${last}: no run from there can finish`,
    ];
  if (data.why?.waiting !== undefined)
    return [
      [property, " is violated"],
      data.why.choice && [" for ", joinList(data.why.choice.map((value) => formatValue(value)))],
      ` after step ${last}: no run from there reaches its goal`,
    ];
  if (data.why?.rising !== undefined)
    return [
      [property, " is not decided"],
      data.why.choice && [" for ", joinList(data.why.choice.map((value) => formatValue(value)))],
      [": ", code(data.why.rising.number), ` keeps rising after step ${data.why.rising.rounds[0]}`],
      ", with no more faults. This may be a livelock",
    ];
  // A refinement that is violated by an infinite trace is described like a liveness property.
  switch (data.why?.abstractFairness ? "liveness" : data.kind) {
    case "deadlock":
      return [
        el("span", { class: "wrong" }, "Deadlock"),
        data.why?.refusedWork
          ? ` after step ${last}: ${data.why.refusedWork.join(", ")} can never happen again`
          : ` after step ${last}: no action of the protocol is enabled`,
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
        data.why?.needsFullNetwork ? " is not decided" : " is never satisfied",
        data.why?.choice && [" for ", joinList(data.why.choice.map((value) => formatValue(value)))],
        ": ",
        loop === last
          ? `the system can stay in the state after step ${last} forever`
          : `${formatSteps(loop + 1, last)} can repeat forever`,
        data.why?.needsFullNetwork
          ? ", but only because a full network drops messages"
          : ", which the spec allows",
      ];
    default:
      return [
        property,
        last === 0 ? " does not hold in the initial state" : ` does not hold after step ${last}`,
      ];
  }
};

/** Longer reasons appear only in the details of the last step. */
const MAX_REASONS_LENGTH = 160;
const MAX_EXPLANATION_LENGTH = 600;

const describeReason = ({ text, isFalse, isFor, value, reads = [] }: Reason): Child => [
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
];

/** Prefers the spec's own explanation, and leaves out conditions that contain whole functions. */
const describeReasons = (data: TraceData): Child => {
  const explanation = data.why?.explanations?.join("\n") ?? "";
  if (explanation !== "")
    return (
      explanation.length <= MAX_EXPLANATION_LENGTH &&
      el("p", { class: "because" }, `Reason: ${explanation}`)
    );
  // Beside a comment, a condition helps only if it can be read without knowing the code.
  const obscure = data.facts.source?.says === undefined ? /=>/ : /\(|&&|\|\|| fails | satisf/;
  const known = new Set();
  const because = data.facts.because.filter(({ text }) => !known.has(text) && known.add(text));
  if (because.some(({ text }) => obscure.test(text))) return [];
  const length = because.reduce((sum, { text, value = "" }) => sum + text.length + value.length, 0);
  if (isWitnessRun(data) || because.length === 0 || length > MAX_REASONS_LENGTH) return [];
  return el("p", { class: "because" }, "Reason: ", joinList(because.map(describeReason)), ".");
};

/** Says in words what the property means, if its author wrote a comment above it. */
const describeMeaning = (data: TraceData): Child => {
  const comment = data.facts.source?.says;
  const isExpectation = data.kind !== "witness" && data.facts.source?.text !== undefined;
  const label = isExpectation && "Expected: ";
  return comment !== undefined && el("p", { class: "meaning" }, label, comment);
};

const describeFailure = ({ failure }: TraceFacts): Child =>
  failure !== undefined && [
    failure.summary !== undefined && el("p", { class: "meaning" }, failure.summary),
    fitsHeader(failure) && renderFailureRows(failure),
  ];

/** Names the property's line, and quotes it if it is short. The last step's details always do. */
const quoteProperty = ({ source }: TraceFacts): Child => {
  if (source === undefined) return [];
  const text = source.text?.replace(/(?<=\()\n\s*|,?\n\s*(?=\))/g, "").replace(/\s+/g, " ");
  const isShort = text !== undefined && text.length <= MAX_REASONS_LENGTH;
  return el("p", { class: "facts" }, code(source.at), isShort && code(text));
};

const describeFairness = ({ summary, literals }: FairnessAdvice): Child => [
  el(
    "p",
    {},
    summary[0].toUpperCase() + summary.slice(1),
    !/[.:]$/.test(summary) && (literals.length === 0 ? "." : ":"),
  ),
  literals.length > 0 && el("pre", {}, literals.join("\n")),
];

/** Says what the arrow beside a run whose term keeps rising means. */
const linkRepeatedRound = ({ why }: TraceData): Child => {
  if (why?.rising === undefined) return [];
  const [first, last] = why.rising.example;
  return el(
    "p",
    { class: "because" },
    "The arrow marks the round that repeats with a higher number each time: ",
    el("a", { href: `#step-${first}` }, formatSteps(first, last)),
    ".",
  );
};

/** A shorter trace fits the window. */
const MIN_STEPS_FOR_LINKS = 9;
const MAX_LINKED_STEPS = 5;

/** A long trace does not fit the window, so a crash that set it off could be out of sight. */
const linkEnvironmentSteps = (data: TraceData): Child => {
  const { steps, facts, annotations, kind } = data;
  if (kind === undefined || annotations || steps.length - 1 < MIN_STEPS_FOR_LINKS) return [];
  const found = [...steps.keys()].filter(
    (step) => step > 0 && getRowSize(data, step) > 0 && facts.steps[step].environment,
  );
  const links: Child[] = found
    .slice(0, MAX_LINKED_STEPS)
    .map((step) => [
      el("a", { href: `#step-${step}` }, `step ${step}`),
      ` (${steps[step].label ?? steps[step].action})`,
    ]);
  if (found.length > MAX_LINKED_STEPS) links.push(`${found.length - MAX_LINKED_STEPS} more`);
  return (
    found.length > 0 &&
    el("p", { class: "environment-steps" }, "The environment acts in ", joinList(links), ".")
  );
};

/** Advice is folded, because the reader should first see what went wrong. */
const foldAdvice = (advice: readonly FairnessAdvice[] = []): Child =>
  advice.length > 0 &&
  el(
    "details",
    { class: "advice" },
    el("summary", {}, "Advice on fairness"),
    advice.map(describeFairness),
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
  const title = data.annotations?.title;
  return el(
    "header",
    {},
    el(
      "div",
      { class: "of" },
      el("p", {}, data.target, data.mutant !== undefined && ` (mutant “${data.mutant}”)`),
      el("button", { type: "button", click: showHelp }, "Help"),
    ),
    title === undefined
      ? el("h1", {}, describeVerdict(data), ".")
      : [
          el("h1", {}, title),
          data.kind !== undefined && el("p", { class: "meaning" }, describeVerdict(data), "."),
        ],
    describeMeaning(data),
    describeFailure(facts),
    data.annotations?.outcome === undefined && describeReasons(data),
    linkRepeatedRound(data),
    linkEnvironmentSteps(data),
    quoteProperty(facts),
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
    foldAdvice(facts.fairness),
  );
};
