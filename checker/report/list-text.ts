// Formats the output of `quorate list`.
import type { Json, PropertyKind, Verdict } from "../result.ts";
import type { Colors } from "./colors.ts";
import { formatRows } from "./text-layout.ts";

/** A description of a protocol or spec file. These are also the fields of `list --json`. */
export interface ListedProtocol {
  readonly family: string;
  readonly protocol: string;
  readonly instances: readonly {
    readonly target: string;
    readonly constants: Json;
    readonly default: boolean;
    readonly expected: Verdict;
  }[];
  readonly properties: readonly { readonly name: string; readonly kind: PropertyKind }[];
  readonly mutants: readonly {
    readonly mutant: string;
    readonly target: string;
    readonly breaks: string;
    readonly after?: number;
    readonly also: readonly string[];
  }[];
  /** For a catalogue protocol: the commands and modules that implement it. */
  readonly implementations?: readonly string[];
}

const COLUMNS = ["protocol", "specified", "checked", "runs"] as const;

/** Formats the catalogue as a table, with each protocol's counts and its implementation. */
export const formatOverview = (protocols: readonly ListedProtocol[], colors: Colors): string[] => {
  const families = [...new Set(protocols.map(({ family }) => family))];
  const cellsByProtocol = new Map(protocols.map((listed) => [listed, buildOverviewCells(listed)]));
  const widths = COLUMNS.map((column, i) =>
    Math.max(column.length, ...[...cellsByProtocol.values()].map((cells) => cells[i].length)),
  );
  const lastColumnIndent = " ".repeat(
    2 + widths.slice(0, -1).reduce((sum, width) => sum + width + 2, 0),
  );
  const formatLine = (cells: readonly string[]) =>
    `  ${cells.map((cell, i) => cell.padEnd(widths[i])).join("  ")}`
      .trimEnd()
      .replaceAll("\n", `\n${lastColumnIndent}`);
  return [
    colors.dim(formatLine(COLUMNS)),
    ...families.flatMap((family) => [
      family,
      ...[...cellsByProtocol]
        .filter(([listed]) => listed.family === family)
        .map(([, cells]) => formatLine(cells)),
    ]),
  ];
};

const buildOverviewCells = ({
  protocol,
  instances,
  properties,
  mutants,
  implementations = [],
}: ListedProtocol): string[] => [
  protocol,
  pluralize(properties.length, "property", "properties"),
  `${pluralize(instances.length, "instance")}, ${pluralize(mutants.length, "mutant")}`,
  implementations.length === 0 ? "-" : implementations.join("\n"),
];

const pluralize = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/**
 * Lists each protocol's instances, properties, mutants and implementations, by family or folder.
 */
export const formatProtocols = (protocols: readonly ListedProtocol[], colors: Colors): string[] =>
  [...new Set(protocols.map(({ family }) => family))].flatMap((family) => [
    family,
    ...protocols
      .filter((listed) => listed.family === family)
      .flatMap((listed) => formatProtocol(listed, colors)),
  ]);

const formatProtocol = (
  { protocol, instances, properties, mutants, implementations }: ListedProtocol,
  colors: Colors,
): string[] => [
  `  ${protocol}`,
  ...formatRows(
    [
      ["targets", instances.map(formatInstance).join("\n")],
      [
        "properties",
        properties
          .map(({ name, kind }) => (kind === "invariant" ? name : `${name} (${kind})`))
          .join(", "),
      ],
      ["mutants", mutants.map(formatMutant).join("\n")],
      ["runs", implementations?.join("\n")],
    ],
    colors,
  ).map((formatLine) => `  ${formatLine}`),
];

const formatInstance = (instance: ListedProtocol["instances"][number]): string => {
  const remarks = [
    ...(instance.default ? [] : ["not checked by default"]),
    ...(instance.expected === "verified" ? [] : [`expects ${instance.expected}`]),
  ];
  return `${instance.target}${remarks.length > 0 ? ` (${remarks.join(", ")})` : ""}`;
};

const formatMutant = ({
  mutant,
  target,
  breaks,
  after,
}: ListedProtocol["mutants"][number]): string =>
  `"${mutant}" of ${target} breaks ${breaks}${after === undefined ? "" : ` after ${pluralize(after, "action")}`}`;

/** Formats a protocol as one line of JSON. */
export const formatProtocolJson = (listed: ListedProtocol): string => {
  const { properties, instances, implementations } = listed;
  const state = implementations && {
    specified: properties.length > 0,
    checked: instances.length > 0,
    runs: implementations.length > 0,
  };
  return JSON.stringify({ schema: 1, ...listed, ...state });
};
