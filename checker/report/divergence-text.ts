// A divergence as a person reads it: the run as far as the spec could follow, the step that it could not, and why.
import type {
  Attempt,
  Candidate,
  Difference,
  Divergence,
  DivergenceClass,
  MatchedStep,
  NamedStep,
  ObservedFields,
} from "../conform/divergence.ts";
import { asSchema, isScalar, type Schema } from "../model/schema/schema.ts";
import type { Json } from "../result.ts";
import type { ConformanceContext } from "./context.ts";
import { formatState } from "./state-text.ts";
import { formatCount, indent } from "./text-layout.ts";
import { findCommonValue, formatAction, formatValue, isObject } from "./value-text.ts";

type OptionalSpec = ConformanceContext["spec"];

/** What was observed of a state, a line a part; what all parts alike have in common is said once. */
export const formatFields = (fields: ObservedFields, spec: OptionalSpec): string[] => {
  const kinds = new Map<string, string[]>();
  for (const path of Object.keys(fields)) {
    const kind = path.replace(/\[[^\]]*\]/, "[each]");
    kinds.set(kind, [...(kinds.get(kind) ?? []), path]);
  }
  return [...kinds].flatMap(([kind, paths]) => {
    const shared = findCommonValue(paths.map((path) => fields[path]));
    if (shared !== undefined) return [`${kind}: ${formatValueAtPath(spec, paths[0], shared)}`];
    return paths.map((path) => `${path}: ${formatValueAtPath(spec, path, fields[path])}`);
  });
};

/** What changed between two looks: `rm[rm1].state: working -> prepared`. What only one of them tells is said as it is. */
export const formatFieldChanges = (
  before: ObservedFields,
  after: ObservedFields,
  spec: OptionalSpec,
): string[] =>
  Object.entries(after).flatMap(([path, value]) => {
    const was = before[path];
    const now = formatValueAtPath(spec, path, value);
    if (was === undefined) return [`${path}: ${now}`];
    return JSON.stringify(was) === JSON.stringify(value)
      ? []
      : [`${path}: ${formatValueAtPath(spec, path, was)} -> ${now}`];
  });

/** A value of the part of the spec's state that has this path. */
export const formatValueAtPath = (spec: OptionalSpec, path: string, value: Json): string =>
  formatValue(value, findSchemaAtPath(spec, path));

const findSchemaAtPath = (spec: OptionalSpec, path: string): Schema | undefined => {
  if (spec === undefined) return undefined;
  const [variable = "", ...names] = path.replace(/ (has|lacks|size)$/, "").match(/[^.[\]]+/g) ?? [];
  let schema: Schema | undefined = spec.state[variable] && asSchema(spec.state[variable]);
  for (const name of names) {
    if (schema === undefined || isScalar(schema)) return undefined;
    if (schema.kind === "record" || schema.kind === "ghost") schema = schema.fields[name];
    else schema = schema.kind === "map" ? schema.values : undefined;
  }
  return schema;
};

const CLASS_DESCRIPTIONS: Readonly<Record<DivergenceClass, string>> = {
  "initial-mismatch": "no initial state of the spec looks so",
  "pre-mismatch": "the spec can be in no state that looks as it was observed before the step",
  "no-action-enabled": "no action that was hinted at can be given such arguments",
  "guard-false": "the spec refuses every action that was hinted at",
  "post-mismatch": "the spec comes out otherwise",
  "needs-more-hidden": "the spec can follow with more hidden steps",
  "invariant-violated": "the spec can follow, and does not keep its own promise",
  threw: "the implementation throws when it goes on from here",
  inconclusive: "the spec can be in too many states to follow them all",
  "nothing-observed": "no step named an action or showed any state, so nothing was checked",
};
const MAX_LISTED_STEPS = 12;

export const formatDivergence = (divergence: Divergence, around: ConformanceContext): string[] => {
  const { run, step, start, omitted } = divergence;
  const last = omitted + run.length + (step ? 1 : 0);
  const width = String(last).length;
  const numbered = (i: number, title: string, lines: readonly string[]) => [
    `  ${String(i).padStart(width)}  ${title}`,
    ...indent(lines, 6 + width),
  ];
  const beginning = numbered(
    omitted,
    omitted > 0 ? "(steps before are no longer known)" : "initially",
    formatFields(start, around.spec),
  );
  let before = start;
  const matched = run.flatMap((taken, i) => {
    const lines = [formatMatches(taken), ...formatFieldChanges(before, taken.seen, around.spec)];
    before = { ...before, ...taken.seen };
    return numbered(omitted + i + 1, formatObservedStep(taken), lines);
  });
  const unmatched = step
    ? numbered(
        last,
        formatObservedStep(step),
        formatUnmatchedStep(divergence, { ...before, ...step.before }, around),
      )
    : [];
  const why = `  ${around.colors.bad("×")} ${divergence.class}: ${CLASS_DESCRIPTIONS[divergence.class]}`;
  return [
    ...beginning,
    ...matched,
    ...unmatched,
    why,
    ...indent(explainDivergence(divergence, around), 4),
  ];
};

const formatObservedStep = ({ action, args }: Pick<MatchedStep, "action" | "args">): string => {
  if (isObject(args)) return formatAction(action, args);
  return args === null ? `${action}()` : `${action}(${formatValue(args)})`;
};

const formatSpecStep = ({ action, args }: NamedStep): string => formatAction(action, args);

/** What the step may have been to the spec. */
const formatMatches = ({ as, stutter, candidates }: MatchedStep): string => {
  const ways = [...as.map(formatSpecStep), ...(stutter ? ["nothing"] : [])];
  const many = candidates > 1 ? `, ${candidates} candidates` : "";
  return `as ${ways.join(" or ")}${many}`;
};

const formatUnmatchedStep = (
  { step }: Divergence,
  before: Divergence["start"],
  { spec }: ConformanceContext,
): string[] => {
  const changes = formatFieldChanges(before, step?.seen ?? {}, spec);
  return changes.length > 0 ? changes : ["(nothing that is observed changes)"];
};

const explainDivergence = (divergence: Divergence, around: ConformanceContext): string[] => {
  const { candidates, closest, fitting, hidden, broken, cap, threw } = divergence;
  if (divergence.class === "nothing-observed") return [];
  if (threw) {
    const at = around.locateError?.(threw.stack);
    return [...threw.message.split("\n"), ...(at === undefined ? [] : [`at ${at}`])];
  }
  const fits =
    fitting.length > 0
      ? [`what would fit, and was not hinted at: ${formatStepList(fitting.map(formatSpecStep))}`]
      : [];
  if (broken)
    return [
      `${broken.invariants.join(", ")} does not hold in`,
      ...indent(formatState(broken.state, around.spec?.state), 2),
    ];
  if (cap !== undefined)
    return [`there are more than ${cap} candidates; observe more, or raise the option candidates`];
  const shown = closest.length < candidates ? `; of these the ${closest.length} closest` : "";
  return [
    ...(divergence.narrowed
      ? [
          "hidden steps were looked for in the steps above alone; with eager: true, or a larger window, it may follow",
        ]
      : []),
    ...(hidden
      ? [
          `with maxHidden: ${hidden.needed} it follows, by ${formatStepList(hidden.path.map(formatSpecStep))}`,
        ]
      : []),
    divergence.step
      ? `the spec can be in ${formatCount(candidates, "state")}${shown}`
      : `the spec begins in ${formatCount(candidates, "state")}${shown}`,
    ...closest.flatMap((candidate) =>
      divergence.step
        ? formatCandidate(candidate, around)
        : formatInitialCandidate(candidate, around),
    ),
    ...fits,
  ];
};

const formatCandidate = (
  { state, enabled, attempts }: Candidate,
  around: ConformanceContext,
): string[] => [
  ...formatCandidateState(state, around),
  ...indent(
    [
      `enabled: ${formatStepList(enabled.map(formatSpecStep)) || "nothing"}`,
      ...attempts.flatMap((attempt) => formatAttempt(attempt, around)),
    ],
    4,
  ),
];

const formatInitialCandidate = (
  { state, attempts }: Candidate,
  around: ConformanceContext,
): string[] => [
  ...formatCandidateState(state, around),
  ...attempts.flatMap(({ outcome }) =>
    outcome.kind === "before"
      ? indent(
          outcome.differences.map((difference) => formatDifference(difference, around)),
          4,
        )
      : [],
  ),
];

const formatCandidateState = (state: Candidate["state"], { spec }: ConformanceContext): string[] =>
  formatState(state, spec?.state).map((line, i) => `${i === 0 ? "- " : "  "}${line}`);

const formatAttempt = ({ way, stuck, outcome }: Attempt, around: ConformanceContext): string[] => {
  const title =
    way.length === 0
      ? "doing nothing"
      : stuck === undefined
        ? way.join(", ")
        : way.slice(0, stuck + 1).join(", ");
  switch (outcome.kind) {
    case "no-arguments":
      return [`${title}: cannot be given such arguments`];
    case "refused":
      return outcome.refusals.flatMap(({ args, condition, text }) => {
        const called = formatAction(way[stuck ?? 0].replace(/\(.*/s, ""), args);
        const source = around.findOriginal(text) ?? text;
        return [
          `${called} is refused: ${condition === undefined ? "" : `${condition}: `}${source}`,
        ];
      });
    case "before":
      return [
        `${title}: before it`,
        ...indent(
          outcome.differences.map((difference) => formatDifference(difference, around)),
          2,
        ),
      ];
    case "after":
      return [
        `${title}: after it`,
        ...indent(
          outcome.differences.map((difference) => formatDifference(difference, around)),
          2,
        ),
      ];
  }
};

const OBSERVATION_PHRASES = {
  is: "observed",
  has: "observed to hold",
  lacks: "observed not to hold",
  size: "observed to be of size",
} as const;

const formatDifference = (
  { path, asked, observed, spec, foreign }: Difference,
  around: ConformanceContext,
): string => {
  const there =
    spec === undefined ? "nothing of that name" : formatValueAtPath(around.spec, path, spec);
  const seen =
    asked === "is" && foreign === undefined
      ? formatValueAtPath(around.spec, path, observed)
      : formatValue(observed);
  return `${path}: ${OBSERVATION_PHRASES[asked]} ${seen}${foreign === undefined ? "" : ` (${foreign})`}, in the spec ${there}`;
};

const formatStepList = (texts: readonly string[]): string =>
  texts.length <= MAX_LISTED_STEPS
    ? texts.join(", ")
    : `${texts.slice(0, MAX_LISTED_STEPS).join(", ")} and ${texts.length - MAX_LISTED_STEPS} more`;
