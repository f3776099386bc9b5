import type { Json, PropertyKind, Verdict } from "../result.ts";
import type { Colors } from "./colors.ts";
import { formatRows } from "./text-layout.ts";

/** A protocol of the catalogue, as far as it can be known without checking anything. */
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
  /** Of a protocol of the catalogue: the commands and modules by which it runs. */
  readonly implementations?: readonly string[];
}

const COLUMNS = ["protocol", "specified", "checked", "runs"] as const;

/** The whole catalogue, a line for each protocol: what is specified and checked of it, and by which command or module it runs. */
export const formatOverview = (protocols: readonly ListedProtocol[], paint: Colors): string[] => {
  const families = [...new Set(protocols.map(({ family }) => family))];
  const cellsOf = new Map(protocols.map((listed) => [listed, buildOverviewCells(listed)]));
  const widths = COLUMNS.map((column, i) =>
    Math.max(column.length, ...[...cellsOf.values()].map((cells) => cells[i].length)),
  );
  const last = " ".repeat(2 + widths.slice(0, -1).reduce((sum, width) => sum + width + 2, 0));
  const line = (cells: readonly string[]) =>
    `  ${cells.map((cell, i) => cell.padEnd(widths[i])).join("  ")}`
      .trimEnd()
      .replaceAll("\n", `\n${last}`);
  return [
    paint.dim(line(COLUMNS)),
    ...families.flatMap((family) => [
      family,
      ...[...cellsOf]
        .filter(([listed]) => listed.family === family)
        .map(([, cells]) => line(cells)),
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

/** By family or folder: of each protocol its instances, what it promises, the mistakes that must break it, and how it runs. */
export const formatProtocols = (protocols: readonly ListedProtocol[], paint: Colors): string[] =>
  [...new Set(protocols.map(({ family }) => family))].flatMap((family) => [
    family,
    ...protocols
      .filter((listed) => listed.family === family)
      .flatMap((listed) => formatProtocol(listed, paint)),
  ]);

const formatProtocol = (
  { protocol, instances, properties, mutants, implementations }: ListedProtocol,
  paint: Colors,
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
    paint,
  ).map((line) => `  ${line}`),
];

const formatInstance = (instance: ListedProtocol["instances"][number]): string => {
  const remarks = [
    ...(instance.default ? [] : ["only by name"]),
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
  `"${mutant}" of ${target} breaks ${breaks}${after === undefined ? "" : ` after ${after}`}`;

/** A protocol as one line of JSON. */
export const formatProtocolJson = (listed: ListedProtocol): string => {
  const { properties, instances, implementations } = listed;
  const state = implementations && {
    specified: properties.length > 0,
    checked: instances.length > 0,
    runs: implementations.length > 0,
  };
  return JSON.stringify({ schema: 1, ...listed, ...state });
};
