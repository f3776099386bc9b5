import type { PropertyResult, Result, Strength } from "../result.ts";
import type { Row } from "./rows.ts";
import { formatCount, formatList } from "./words.ts";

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
