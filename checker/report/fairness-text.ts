// Words the advice about fairness for a violated liveness property, for the terminal and the page.
import { equal } from "../../specs/language/equal.ts";
import type { AnySpec } from "../../specs/language/index.ts";
import { getProcessAction, SELF } from "../../specs/language/process-metadata.ts";
import { EARLY } from "../model/definition/fairness.ts";
import type { FairnessSuggestion, ViolationExplanation } from "../result.ts";
import { escapeControlCharacters } from "./text-layout.ts";

export interface FairnessAdvice {
  readonly summary: string;
  /** Each is a member to paste into the spec, or a `fair` for a process or its steps. */
  readonly literals: readonly string[];
}

const UNFINISHED_SEARCH: FairnessAdvice = {
  summary:
    "the search has not ended, so an assumption may only put the loop off. For advice on all runs, check a smaller instance, or pass --keep-going",
  literals: [],
};

/** Lists alternatives. There are none if a limit stopped the search for advice. */
export const describeFairnessAdvice = (
  why: ViolationExplanation,
  spec?: AnySpec,
): FairnessAdvice[] =>
  [
    describeDroppedSends(why),
    ...describeAwaitedSteps(why, spec),
    describeForcedSteps(why, spec),
    describeEndlessFaults(why, spec),
    describeMissingFairness(why, spec),
    why.exploredRunsOnly && UNFINISHED_SEARCH,
  ].filter((advice) => advice !== undefined);

const formatClaim = ({ boundedRunsOnly, exploredRunsOnly }: ViolationExplanation): string => {
  if (exploredRunsOnly) return "no run explored so far would violate the property";
  return boundedRunsOnly
    ? "no run within the bounds would violate the property"
    : "the property would hold";
};

const formatFiniteActions = (actions: readonly PropertyKey[]): string =>
  `finitelyOften: [${actions.map((action) => JSON.stringify(action)).join(", ")}],`;

const createRemark = (text: string): FairnessAdvice => ({
  summary: escapeControlCharacters(text),
  literals: [],
});

const describeDroppedSends = ({ dropped }: ViolationExplanation): FairnessAdvice | undefined => {
  if (dropped === undefined) return undefined;
  const steps = [...new Set(dropped.map(({ step }) => step))];
  const bounds = [...new Set(dropped.map(({ bound }) => bound))];
  return createRemark(
    `a full network drops a message at ${steps.length === 1 ? "step" : "steps"} ${steps.join(", ")} (${bounds.join(", ")}). That can go on even if other losses end`,
  );
};

const isListedAsEarly = (action: string, spec: AnySpec | undefined): boolean =>
  spec?.finitelyOften?.includes(EARLY + action) ?? false;

const describeAwaitedSteps = (
  { forced = [] }: ViolationExplanation,
  spec: AnySpec | undefined,
): FairnessAdvice[] =>
  forced
    .filter((action) => isListedAsEarly(action, spec))
    .map((action) =>
      createRemark(
        `${action} is not early in this loop: without it, the other actions can stop or repeat forever`,
      ),
    );

const describeForcedSteps = (
  why: ViolationExplanation,
  spec: AnySpec | undefined,
): FairnessAdvice | undefined => {
  const forced = why.forced?.filter((action) => !isListedAsEarly(action, spec)) ?? [];
  if (forced.length === 0) return undefined;
  const cause = `the loop repeats ${forced.join(", ")}, which finitelyOften alone cannot stop: fairness keeps forcing it`;
  // The other advice has been checked. Removing fairness has not, and can break a correct design.
  if (why.finitelyOften || why.sufficient?.length || why.together?.length)
    return createRemark(cause);
  return {
    summary: escapeControlCharacters(
      `${cause}, as when a lease is never released or a message never acknowledged. Change the design so that it does not wait for that. Or, if it need never happen, as with a lease that is renewed, also remove its fairness`,
    ),
    literals: [
      formatFiniteActions([...new Set([...(spec?.finitelyOften ?? []), ...forced])]),
      `fairness: { ${forced.map((action) => `${formatKey(action)}: undefined`).join(", ")} },`,
    ].map(escapeControlCharacters),
  };
};

const describeEndlessFaults = (
  why: ViolationExplanation,
  spec: AnySpec | undefined,
): FairnessAdvice | undefined => {
  if (why.finitelyOften === undefined) return undefined;
  const { actions, fairness = [] } = why.finitelyOften;
  const added = actions.filter((action) => !spec?.finitelyOften?.includes(action));
  const gloss = added.some((action) => action.startsWith(EARLY))
    ? " (a step is early if the other actions are still making progress)"
    : "";
  return {
    summary: escapeControlCharacters(
      `the loop needs ${added.join(" or ")} to happen forever${gloss}. If such faults end in the real system, say so: ${formatClaim(why)} with ${fairness.length > 0 ? "all of this" : "this line in the spec"}`,
    ),
    literals: [
      escapeControlCharacters(formatFiniteActions(actions)),
      ...(fairness.length > 0 ? formatSuggestions(fairness, spec) : []),
    ],
  };
};

const describeMissingFairness = (
  why: ViolationExplanation,
  spec: AnySpec | undefined,
): FairnessAdvice | undefined => {
  const { sufficient = [], together = [], fullyFair, finitelyOften } = why;
  const claim = `${finitelyOften ? "alternatively, " : ""}${formatClaim(why)}`;
  if (sufficient.length > 0)
    return {
      summary: `${claim} with ${sufficient.length === 1 ? "this fairness" : "any one of these"}`,
      literals: sufficient.flatMap((suggestion) => formatSuggestions([suggestion], spec)),
    };
  if (together.length > 0)
    return {
      summary: `${claim} with all of this fairness`,
      literals: formatSuggestions(together, spec),
    };
  if (!fullyFair || finitelyOften || why.forced) return undefined;
  return {
    summary:
      "no fairness of the protocol's actions makes the property hold: this trace is possible even if all of them are strongly fair",
    literals: [],
  };
};

const formatSuggestions = (
  suggestions: readonly FairnessSuggestion[],
  spec: AnySpec | undefined,
): string[] => {
  if (spec === undefined) return [formatLiteral(suggestions)];
  const steps = suggestions.filter((one) => canUseFair(one, spec));
  const others = suggestions.filter((one) => !steps.includes(one));
  const processes = new Set(steps.map(({ action }) => getProcessName(action, spec)!));
  return [
    ...[...processes]
      .flatMap((process) => formatProcessAdvice(process, steps, spec))
      .map(escapeControlCharacters),
    ...(others.length === 0 ? [] : [formatLiteral(others)]),
  ];
};

const getProcessName = (action: string, spec: AnySpec): string | undefined =>
  getProcessAction(spec.actions[action])?.process;

/** `fair` applies to each id, but not to each choice, and an entry of `fairness` overrides it. */
const canUseFair = ({ action, by = [] }: FairnessSuggestion, spec: AnySpec): boolean => {
  if (getProcessAction(spec.actions[action])?.step === undefined) return false;
  const perId = spec.actions[action].by === SELF ? [SELF] : [];
  const declared = spec.fairness?.[action];
  return equal(by, perId) && (declared === undefined || equal<unknown>(declared, { weak: perId }));
};

/** Names the whole process if it has no fairness yet and one kind is enough, or else its steps. */
const formatProcessAdvice = (
  process: string,
  suggestions: readonly FairnessSuggestion[],
  spec: AnySpec,
): string[] => {
  const isOwn = (action: string) => getProcessName(action, spec) === process;
  const own = suggestions.filter(({ action }) => isOwn(action));
  const [{ fairness }] = own;
  const getLabel = (action: string) => getProcessAction(spec.actions[action])?.step?.label;
  if (Object.keys(spec.fairness ?? {}).some(isOwn) || own.some((one) => one.fairness !== fairness))
    return own.map(
      (one) => `fair: "${one.fairness}" on the step ${getLabel(one.action)} of ${process}`,
    );
  const steps = own.map(({ action }) => getLabel(action)).join(", ");
  return [`fair: "${fairness}" on the process ${process} (needed for ${steps})`];
};

const formatLiteral = (suggestions: readonly FairnessSuggestion[]): string =>
  escapeControlCharacters(`fairness: { ${suggestions.map(formatEntry).join(", ")} },`);

const formatKey = (action: string): string =>
  /^[A-Za-z_$][\w$]*$/.test(action) ? action : JSON.stringify(action);

const formatEntry = ({ action, fairness, by }: FairnessSuggestion): string => {
  const key = formatKey(action);
  if (by === undefined) return `${key}: "${fairness}"`;
  return `${key}: { ${fairness}: [${by.map((name) => JSON.stringify(name)).join(", ")}] }`;
};
