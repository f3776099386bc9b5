// Renders the panel of enabled and disabled steps on the page of `quorate explore`. Each step is a
// link, because the URL contains the whole path.

import { evaluateExpression } from "../evaluate.ts";
import type { EnabledStep, ExploreData, Patch, State, TraceFacts } from "../page-data.ts";
import { applyPatch, formatAction, formatValue, listChanges, subtract } from "../values.ts";
import { code, el } from "./dom.ts";

export interface ExplorePanel {
  readonly panel: HTMLElement;
  /** Returns the URL of the state after the given number of steps. */
  urlAfter(steps: number): string;
  /** Returns the URL that a key navigates to, or undefined if the key is not a shortcut. */
  urlForKey(key: string): string | undefined;
}

const createEvaluator = ({ scope, taken }: ExploreData, current: State): HTMLElement => {
  const output = el("output", { class: "code" });
  const input = el("input", {
    name: "expression",
    class: "code",
    placeholder: `s.${Object.keys(current)[0]}`,
    spellcheck: "false",
    keydown: ({ key }) => {
      if (key === "Enter")
        output.value = evaluateExpression(input.value.trim() || input.placeholder, current, scope);
    },
  });
  return el(
    "div",
    { class: "evaluate" },
    el("label", {}, `Evaluate at step ${taken.length}`, input),
    output,
  );
};

export const createExplorePanel = (
  explore: ExploreData,
  facts: TraceFacts,
  current: State,
): ExplorePanel => {
  const { base, taken, from, choices, refused, starts, others, error, violated, isTerminal } =
    explore;
  const buildUrl = (segments: readonly string[], start = from) => {
    const query = [
      ...(start === 0 ? [] : [`from=${start}`]),
      ...(segments.length === 0 ? [] : [`run=${segments.join(".")}`]),
    ];
    return query.length === 0 ? base : `${base}?${query.join("&")}`;
  };

  /** Summarizes the changes that a step would make. */
  const describeChanges = (patch: Patch) => {
    const after = applyPatch(current, patch);
    const found = Object.keys(current).flatMap((name) =>
      listChanges(name, current[name], after[name], facts.shapes[name]),
    );
    // Consecutive fields of one process name it only once: `server2.role = candidate, term = 2`.
    let owner: string | undefined;
    const texts = found.map(([whole, old, value, shape, operation]) => {
      const [, process, field] = /^[^.[]+\[([^\]]+)\](\..+)$/s.exec(whole) ?? [];
      const path =
        process === undefined ? whole : process === owner ? field.slice(1) : `${process}${field}`;
      owner = process;
      if (operation !== undefined) return `${path}: ${operation}`;
      if (!Array.isArray(old) || !Array.isArray(value) || shape?.kind === "list")
        return `${path} = ${formatValue(value, shape)}`;
      const [removed, added] = [subtract(old, value), subtract(value, old)];
      return [
        path,
        ...removed.map((one) => `− ${formatValue(one, shape?.of)}`),
        ...added.map((one) => `+ ${formatValue(one, shape?.of)}`),
      ].join(" ");
    });
    if (texts.length === 0) return "changes nothing";
    return texts.length > 3
      ? `${texts.slice(0, 3).join(", ")} and ${texts.length - 3} more`
      : texts.join(", ");
  };

  const renderChoice = (
    { turn, action, args, title, environment, patch }: EnabledStep,
    i: number,
  ) =>
    el(
      "li",
      {},
      el(
        "a",
        { href: buildUrl([...taken, turn]) },
        el("kbd", {}, i < 9 && i + 1),
        code(title ?? formatAction({ action, args })),
        el("small", {}, environment && "environment: ", describeChanges(patch)),
      ),
    );

  const emptyText = isTerminal ? "The protocol has terminated." : "No step is enabled.";
  const panel = el(
    "section",
    { class: "next", "aria-label": "Enabled steps" },
    error !== undefined && el("p", { class: "wrong", role: "alert" }, error),
    violated.length > 1 &&
      el("p", { class: "wrong" }, `Also violated: ${violated.slice(1).join(", ")}`),
    el(
      "div",
      { class: "turn" },
      el("h2", {}, "Next"),
      taken.length > 0 &&
        el("a", { href: buildUrl(taken.slice(0, -1)) }, `Undo step ${taken.length}`),
    ),
    choices.length === 0 ? el("p", {}, emptyText) : el("ul", {}, choices.map(renderChoice)),
    createEvaluator(explore, current),
    refused.length > 0 &&
      el(
        "details",
        { open: choices.length === 0 },
        el("summary", {}, "Disabled steps"),
        el(
          "table",
          {},
          refused.map(({ action, reason, text, reads, calls }) =>
            el(
              "tr",
              {},
              el(
                "th",
                { scope: "row" },
                calls.length === 0 ? action : calls.map((call) => el("div", {}, call)),
              ),
              el(
                "td",
                {},
                reason,
                text !== undefined && el("small", {}, code(text)),
                reads.map((line) => el("small", {}, code(line))),
              ),
            ),
          ),
        ),
      ),
    starts.length > 0 &&
      el(
        "details",
        {},
        el("summary", {}, "Other initial states"),
        el(
          "ul",
          {},
          starts.map(({ patch }, i) =>
            el(
              "li",
              {},
              i === from
                ? "current"
                : el("a", { href: buildUrl([], i) }, el("small", {}, describeChanges(patch))),
            ),
          ),
        ),
      ),
    others.length > 0 &&
      el(
        "details",
        {},
        el("summary", {}, "Other instances"),
        el(
          "ul",
          {},
          others.map(({ name, href }) => el("li", {}, el("a", { href }, name))),
        ),
      ),
  );

  return {
    panel,
    urlAfter: (steps) => buildUrl(taken.slice(0, steps)),
    urlForKey: (key) => {
      if (key === "Backspace" || key === "b")
        return taken.length === 0 ? undefined : buildUrl(taken.slice(0, -1));
      const chosen = /^[1-9]$/.test(key) ? choices[Number(key) - 1] : undefined;
      return chosen === undefined ? undefined : buildUrl([...taken, chosen.turn]);
    },
  };
};
