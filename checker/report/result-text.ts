import { match } from "ts-pattern";
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { getCheckedInstance } from "../check/check.ts";
import type { PropertyKind, PropertyResult, Result, Stop, Strength, Trace } from "../result.ts";
import { NO_COLORS } from "./colors.ts";
import { createReportContext, EMPTY_CONTEXT, type ReportContext } from "./context.ts";
import { explainViolation } from "./explanation.ts";
import { formatLastLine } from "./last-line.ts";
import { formatState } from "./state-text.ts";
import {
  escapeControlCharacters,
  formatCount,
  formatList,
  formatRows,
  indent,
  type Row,
  splitIntoWords,
} from "./text-layout.ts";
import { formatTrace, omitHiddenVariables } from "./trace-text.ts";

/**
 * How much a run says: how far the witnesses are, what never happened, and what the bounds cut off. What has not happened in a
 * search that was stopped says nothing, since it still may.
 */
export const buildStrengthRows = ({ verdict, properties, strength, cut }: Result): Row[] => [
  buildReachedRow(properties),
  ...(strength === undefined || verdict === "incomplete" ? [] : buildCoverageGapRows(strength)),
  [
    "cut off",
    Object.entries(cut)
      .filter(([, steps]) => steps > 0)
      .map(formatCut)
      .join(", "),
  ],
];

export const buildReachedRow = (properties: Result["properties"]): Row => [
  "reached",
  formatList(Object.entries(properties).flatMap(formatReachedWitness)),
];

const formatReachedWitness = ([name, { kind, verdict, depth }]: [
  string,
  PropertyResult,
]): string[] =>
  kind === "witness" && verdict === "verified" && depth !== undefined
    ? [`${name} after ${formatCount(depth - 1, "action")}`]
    : [];

const buildCoverageGapRows = (strength: Strength): Row[] => [
  ["never taken", formatList(strength.actionsNeverTaken)],
  ["never false", formatList(strength.guardsAlwaysTrue.map((guard) => `guard of ${guard}`))],
  ["never changed", formatList(strength.variablesNeverChanged)],
  ["never seen", formatList(strength.valuesNeverSeen)],
  ["premise never held", formatList(strength.premisesNeverHeld)],
  [
    "says nothing",
    formatList(
      strength.mappingsNeverChanged.map(
        (name) => `${name}, which maps every state to the same one`,
      ),
    ),
  ],
];

const formatCut = ([bound, steps]: [string, number]) => `${formatCount(steps, "step")} by ${bound}`;

/** All that is said of one target: what holds and how strong that is, or what went wrong and how; last the line that greps. */
export const formatResult = (result: Result, around: ReportContext): string[] => {
  const body = match(result.verdict)
    .with("verified", () =>
      formatRows(
        [
          ...buildPropertyRows(result),
          ...buildVacuityRows(result, around.spec),
          ...buildStrengthRows(result),
          ...buildExpectationRows(result),
        ],
        around.colors,
      ),
    )
    .with("violated", "deadlocked", () => [
      ...formatCounterexamples(result, around),
      ...formatRows(
        [
          ...buildOtherViolationRows(result),
          ...buildKeepGoingRows(result),
          buildReductionRow(result),
          ...buildCheckpointRows(result),
          ["besides", result.message],
          ...buildExpectationRows(result),
        ],
        around.colors,
      ),
    ])
    .with("unwitnessed", () => [
      ...formatRows([...buildPropertyRows(result), ...buildStrengthRows(result)], around.colors),
      ...formatUnreachedWitnesses(result, around),
      ...formatRows(buildExpectationRows(result), around.colors),
    ])
    .with("incomplete", () =>
      formatRows(
        [
          ["stopped", formatStopReason(result)],
          ...buildPropertyRows(result),
          ...buildStrengthRows(result),
          ...buildExpectationRows(result),
        ],
        around.colors,
      ),
    )
    .with("error", () => [
      ...formatErrorResult(result, around),
      ...formatRows(buildExpectationRows(result), around.colors),
    ])
    .exhaustive();
  return [escapeControlCharacters(result.target), ...body, formatLastLine(result, around.colors)];
};

/** A spec that promises nothing, or in which nothing needs to happen, is green whatever it does. */
const buildVacuityRows = (result: Result, spec: AnySpec | undefined): Row[] => {
  if (spec === undefined) return [];
  const kinds = Object.values(result.properties).map(({ kind }) => kind);
  const isDeclared = (named: object | undefined) =>
    Object.values(named ?? {}).some(
      (holds) => (holds as { readonly when?: boolean }).when !== false,
    );
  const { invariants, steps, refines, liveness } = spec;
  const promises = [invariants, steps, refines, liveness].some(isDeclared);
  return [
    [
      "no property",
      promises || kinds.some((kind) => kind !== "deadlock")
        ? ""
        : "nothing is promised but that it goes on",
    ],
    // Liveness, too, says that something must happen.
    [
      "no witness",
      isDeclared(spec.witnesses) || kinds.includes("liveness")
        ? ""
        : "nothing says that anything must happen",
    ],
  ];
};

const listProperties = (result: Result, verdict: string, kinds?: readonly PropertyKind[]) =>
  Object.entries(result.properties)
    .filter(
      ([, property]) =>
        property.verdict === verdict && (kinds === undefined || kinds.includes(property.kind)),
    )
    .map(([name, { kind, safetyOnly }]) => {
      if (kind === "deadlock") return "no deadlock";
      return safetyOnly && verdict === "verified" ? `${name} (safety only)` : name;
    });

/** The same without a run to what is recorded as broken. */
export const formatBriefResult = (result: Result, around: ReportContext): string[] => {
  if (result.violations.length === 0) return formatResult(result, around);
  const broken = result.violations
    .map(({ property }) => property)
    .filter((name) => name !== undefined);
  const found: Row[] = [
    ["broken", broken.join(", ")],
    ["recorded", `${result.expected}, as it is; quorate check ${result.target} shows the run`],
  ];
  return [
    result.target,
    ...formatRows(found, around.colors),
    formatLastLine(result, around.colors),
  ];
};

const NON_WITNESS_KINDS: readonly PropertyKind[] = [
  "invariant",
  "step",
  "refinement",
  "liveness",
  "deadlock",
];

const buildPropertyRows = (result: Result): Row[] => [
  ["holds", formatList(listProperties(result, "verified", NON_WITNESS_KINDS), 12)],
  [
    result.verdict === "incomplete" ? "open" : "not decided",
    formatList(listProperties(result, "incomplete"), 12),
  ],
  ["symmetry", formatSymmetry(result)],
  ["sampled", formatSampled(result)],
  buildReductionRow(result),
  ["workers", formatWorkers(result)],
  ...buildCheckpointRows(result),
  ...buildProfileRows(result),
  ["state", formatStateSize(result)],
];

const buildReductionRow = ({ partialOrder }: Result): Row => {
  if (partialOrder === undefined) return ["partial order", ""];
  const { skipped, unused } = partialOrder;
  if (skipped > 0)
    return ["partial order", `${formatCount(skipped, "step")} left out; there may be shorter runs`];
  return [
    "partial order",
    unused === undefined ? "no step could be left out" : `not used: ${unused}`,
  ];
};

const buildProfileRows = ({ profile = [] }: Result): Row[] =>
  profile.map(({ of, seconds, ways, remembered }) => [
    "cost",
    `${seconds.toFixed(2)} s  ${of}: ${remembered ? `learnt in ${ways} ways` : `run in every state, since it reads too much to be remembered (${ways} ways)`}`,
  ]);

const formatStateSize = ({ width }: Result): string => {
  if (width === undefined) return "";
  const widest = Object.entries(width.variables).sort(([, one], [, other]) => other - one);
  const each = widest.map(([name, bytes]) => `${name} ${bytes}`);
  return `${width.bytes} bytes, which every step copies and hashes: ${formatList(each, 5)}`;
};

const buildCheckpointRows = ({ checkpoint = {} }: Result): Row[] => {
  const { from, uncheckedStates, restarted, staleStates, notResumable, failure } = checkpoint;
  const lines = [
    from && `went on from ${from} states`,
    uncheckedStates &&
      `${uncheckedStates} states come from format 1, which could not be checked for edits to helpers, constants, imported files, types, terminal, from, implies, when or refinements. If any were edited, delete the folder and check again`,
    restarted && `not used, and the search started again: ${restarted}`,
    staleStates &&
      `its ${staleStates} states stay until a search gets as far. Delete the folder to drop them now`,
    notResumable &&
      `cannot be resumed, because ${notResumable}. Compute that value outside the spec's functions`,
    failure && `the last one could not be written: ${failure}`,
  ];
  return lines.map((line) => ["checkpoint", line || ""]);
};

const FEWER_WORKERS_REASONS = {
  short: "it was over before more were worth it",
  late: "it was over before the others were there",
  memory: "the memory allowed has no room for more",
  reference: "the reference engine has no use for more",
  unaddressed:
    "the instance has no address to be imported from again; a file of instances says instancesOf(import.meta.url)",
  uncloneable: "its constants hold a function, which no other thread can be given",
  stuck: "another did not come back, and its share was done again",
} as const;

const formatWorkers = ({ workers }: Result): string => {
  if (workers === undefined) return "";
  const { asked, used, alone } = workers;
  if (alone === undefined) return `${used}`;
  return `${used} of ${asked}: ${alone.why === "unbuilt" ? alone.message : FEWER_WORKERS_REASONS[alone.why]}`;
};

const formatSymmetry = ({ symmetric }: Result): string => {
  if (symmetric === undefined) return "";
  const cost =
    symmetric.microseconds === undefined
      ? ""
      : `; telling them costs ${symmetric.microseconds} µs a generated state`;
  return `states count once that differ only in which ${symmetric.ids.join(" and which ")} is which${cost}`;
};

const formatSampled = ({ symmetric }: Result): string =>
  symmetric?.sampled === undefined
    ? ""
    : `${formatList(symmetric.sampled, 12)}: tested, not proved, to treat every ${symmetric.ids.join(" and every ")} alike`;

/** The counterexamples, each with what it goes to show. */
const formatCounterexamples = (result: Result, around: ReportContext): string[] =>
  result.violations.flatMap((trace) => [
    ...formatCounterexample(trace, around),
    ...explainViolation(trace, around),
    "",
  ]);

/** The run into the error, and the error, which says itself what it is about. */
const formatErrorResult = (result: Result, around: ReportContext): string[] => {
  const [first, ...rest] = (result.message ?? "it is not said what is wrong").split("\n");
  const again = result.violations
    .map((trace) => around.getReplayCommand(trace))
    .filter((line) => line !== undefined);
  return [
    ...result.violations.flatMap((trace) => formatCounterexample(trace, around)),
    `  × ${first}`,
    ...indent([...rest, ...formatErrorLocation(result, around), ...again], 4),
    "",
  ];
};

/** Where the error came from. What was thrown by code that is not ours may take more than one line to be understood. */
export const formatErrorLocation = (
  result: Pick<Result, "message">,
  { locateError: place }: ReportContext,
): string[] => {
  const { message = "", stack } = result as { readonly message?: string; readonly stack?: string };
  const at = place?.(message, stack);
  return at === undefined
    ? []
    : [`at ${at}${/\bthrew\b/.test(message) ? " (--stack says more)" : ""}`];
};

/** After more steps than this the last state is shown whole: nobody adds up so many changes. */
const MAX_STEPS_WITHOUT_FINAL_STATE = 10;

/** A run, and the state in which it ends where that is what matters, or where the run is long. */
export const formatCounterexample = (
  full: Trace,
  { spec, hidden, formatReceived: received }: ReportContext,
): string[] => {
  const trace = omitHiddenVariables(full, hidden);
  const { kind, verdict, steps, loop } = trace;
  const isWhole =
    steps.length > 1 &&
    (kind === "deadlock" ||
      verdict === "error" ||
      (loop === undefined && steps.length - 1 > MAX_STEPS_WITHOUT_FINAL_STATE));
  const last = steps[steps.length - 1];
  return [
    ...formatTrace(trace, spec, received?.(full, hidden)),
    ...(isWhole ? ["  in the end", ...indent(formatState(last.state, spec?.state), 7)] : []),
  ];
};

/** What else is violated at the same depth, without a run of its own. */
const buildOtherViolationRows = (result: Result): Row[] => {
  const shown = new Set(result.violations.map(({ property }) => property));
  const others = Object.entries(result.properties).filter(
    ([name, { verdict }]) =>
      (verdict === "violated" || verdict === "deadlocked") && !shown.has(name),
  );
  return [
    [
      "also",
      others.length === 0
        ? ""
        : `${formatList(others.map(([name]) => name))} (--all shows a run to each)`,
    ],
  ];
};

/** The verdicts on everything else, where the search went on after the violation until all was decided. */
const buildKeepGoingRows = (result: Result): Row[] => {
  const isDecided = Object.values(result.properties).some(
    ({ kind, verdict }) =>
      verdict === "unwitnessed" || (verdict === "verified" && kind !== "witness"),
  );
  if (!isDecided) return [];
  return [
    ["holds", formatList(listProperties(result, "verified", NON_WITNESS_KINDS), 12)],
    buildReachedRow(result.properties),
    ["never reached", formatList(listProperties(result, "unwitnessed"), 12)],
    ["not decided", formatList(listProperties(result, "incomplete"), 12)],
  ];
};

const formatUnreachedWitnesses = (result: Result, around: ReportContext): string[] => {
  const isCut = Object.values(result.cut).some((steps) => steps > 0);
  const everywhere = `${formatCount(result.states, "state")} ${isCut ? "within the bounds" : "that there are"}`;
  const unexpected = listProperties(result, "unwitnessed").filter(
    (name) => !around.outOfReach?.includes(name),
  );
  return unexpected.flatMap((name) => {
    const source = around.findDefinition(name);
    return [
      `  × ${splitIntoWords(name)}: reached in none of the ${everywhere}`,
      ...indent(
        source === undefined
          ? []
          : [...(source.says ? [source.says] : []), ...source.text.split("\n"), `at ${source.at}`],
        4,
      ),
    ];
  });
};

const formatStopReason = ({ message, stoppedBy }: Result): string =>
  message ?? STOP_REASONS[stoppedBy ?? "interrupted"];

const STOP_REASONS: { readonly [S in Stop]: string } = {
  states: "at the limit on states; raise --states to go on",
  memory: "at the limit on memory; raise --memory to go on",
  time: "at the limit on time; raise --time to go on",
  interrupted: "by an interruption",
};

const buildExpectationRows = ({ verdict, expected, mismatches }: Result): Row[] => [
  ["recorded", verdict === expected && verdict !== "verified" ? `${expected}, as it is` : ""],
  ...mismatches.map(
    ({ what, expected: recorded, found }): Row => [
      "recorded",
      `${what}=${recorded}, found ${found}`,
    ],
  ),
];

/**
 * The result of a check as the command line prints it, for an assertion: `expect(r.verdict, resultText(r)).toBe("verified")`. It needs the
 * instance only for a result that was copied or read from JSON.
 */
export const resultText = (
  result: Result,
  instance: Instance<AnySpec> | undefined = getCheckedInstance(result),
): string => {
  // Whatever was checked in place of an instance is refused by the result itself.
  const known =
    instance?.spec === undefined
      ? EMPTY_CONTEXT
      : createReportContext(instance, process.cwd(), NO_COLORS);
  return formatResult(result, { ...known, getReplayCommand: () => undefined }).join("\n");
};
