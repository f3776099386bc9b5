// Words the advice about fairness for a violated liveness property, for the terminal and the page.
import type { FairnessSuggestion, ViolationExplanation } from "../result.ts";
import { escapeControlCharacters } from "./text-layout.ts";

export interface FairnessAdvice {
  readonly summary: string;
  /** Alternatives, each a `fairness` member that can be pasted into the spec. */
  readonly literals: readonly string[];
}

/** Returns undefined if nothing is known, as when a limit stopped the search for advice. */
export const describeFairnessAdvice = (why: ViolationExplanation): FairnessAdvice | undefined => {
  const { sufficient = [], together = [], boundedRunsOnly, fullyFair } = why;
  const claim = boundedRunsOnly
    ? "no run within the bounds would violate the property"
    : "the property would hold";
  if (sufficient.length > 0)
    return {
      summary: `${claim} with ${sufficient.length === 1 ? "this fairness" : "any one of these"}`,
      literals: sufficient.map((suggestion) => formatLiteral([suggestion])),
    };
  if (together.length > 0)
    return { summary: `${claim} with all of this fairness`, literals: [formatLiteral(together)] };
  if (!fullyFair) return undefined;
  return {
    summary:
      "no fairness of the protocol's actions makes the property hold: this trace is possible even if all of them are strongly fair",
    literals: [],
  };
};

const formatLiteral = (suggestions: readonly FairnessSuggestion[]): string =>
  escapeControlCharacters(`fairness: { ${suggestions.map(formatEntry).join(", ")} },`);

const formatEntry = ({ action, fairness, by }: FairnessSuggestion): string => {
  const key = /^[A-Za-z_$][\w$]*$/.test(action) ? action : JSON.stringify(action);
  if (by === undefined) return `${key}: "${fairness}"`;
  return `${key}: { ${fairness}: [${by.map((name) => JSON.stringify(name)).join(", ")}] }`;
};
