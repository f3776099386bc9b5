import { withExplanationListener } from "../../specs/language/explain.ts";

const MAX_EXPLANATIONS = 12;

/** The reasons that a predicate gives by `explain`, in the order given, each once. */
export const collectExplanations = (predicate: () => unknown): readonly string[] => {
  const texts = new Set<string>();
  try {
    // Finding a reason may call predicates that give reasons of their own: those are of no interest.
    withExplanationListener(
      (reason) =>
        void texts.add(withExplanationListener(undefined, () => evaluateExplanation(reason))),
      predicate,
    );
  } catch {
    // What was said before it failed is still worth telling.
  }
  return [...texts].slice(0, MAX_EXPLANATIONS);
};

const evaluateExplanation = (reason: () => string): string => {
  try {
    return String(reason());
  } catch (error) {
    return `explain threw ${error instanceof Error ? `${error.name}: ${error.message}` : String(error)}`;
  }
};
