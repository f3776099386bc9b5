// A run as a graph in the language of Graphviz: a state a node, with what the step before it changed.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Trace } from "../../result.ts";
import { printable } from "../printable.ts";
import { stateChange } from "../state-change.ts";
import { stateText } from "../state-text.ts";
import { actionText } from "../value-text.ts";

export const dotOf = (trace: Trace, { spec }: Instance<AnySpec>): string => {
  const { steps, loop, verdict, property } = trace;
  const isWrong = verdict !== "incomplete" && loop === undefined;
  const nodes = steps.map(({ state }, i) => {
    const lines =
      i === 0 ? stateText(state, spec.state) : stateChange(steps[i - 1].state, state, spec.state);
    const end =
      isWrong && i === steps.length - 1
        ? [property === undefined ? verdict : `${verdict}: ${property}`]
        : [];
    return `  s${i} [label=${dotText([`${i}`, ...lines, ...end])}${end.length > 0 ? ", color=red" : ""}];`;
  });
  const edges = steps
    .slice(1)
    .map(
      ({ action, args }, i) =>
        `  s${i} -> s${i + 1} [label=${dotText([actionText(action, args)])}];`,
    );
  const round =
    loop === undefined ? [] : [`  s${steps.length - 1} -> s${loop} [label="for ever", color=red];`];
  return [
    `digraph ${dotText([trace.target], "")} {`,
    '  node [shape=box, fontname="monospace", fontsize=10];',
    '  edge [fontname="monospace", fontsize=10];',
    ...nodes,
    ...edges,
    ...round,
    "}",
    "",
  ].join("\n");
};

/** A quoted text whose lines stand at the left. Graphviz reads HTML's entities in labels, too. */
export const dotText = (lines: readonly string[], end = "\\l"): string => {
  const texts = lines.map((line) =>
    printable(line).replace(/["\\]/g, "\\$&").replaceAll("&", "&amp;"),
  );
  return `"${texts.length === 1 ? texts[0] : texts.map((text) => `${text}${end}`).join("")}"`;
};
