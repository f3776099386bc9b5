// Generates docs/reference/catalogue.md and the README's table of protocols. The tests of each spec
// check that its instances have the expected results, and that its mutants are killed.
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import {
  type AnyInstance,
  type AnyMutant,
  classifyExports,
} from "../../checker/cli/targets/module-exports.ts";
import { buildModel } from "../../checker/model/definition/build-model.ts";
import { getParameterSchema, type ParameterSource } from "../../checker/model/definition/model.ts";
import type { Schema } from "../../checker/model/schema/schema.ts";
import { catalogue } from "../../specs/index.ts";
import type { AnySpec } from "../../specs/language/index.ts";
import { DEFAULT_SETTINGS, readKillRates } from "./kill-rates.ts";
import { TOP } from "./pages.ts";
import { FAMILIES } from "./protocol-list.ts";

interface CatalogueEntry {
  readonly protocol: string;
  readonly family: string;
  readonly instances: readonly AnyInstance[];
  readonly mutants: readonly AnyMutant[];
  readonly followDefaults: object | undefined;
}

const entries: readonly CatalogueEntry[] = await Promise.all(
  catalogue.map(async ({ protocol, family, load }) => {
    const { instances, mutants, functions } = classifyExports(await load());
    const followDefaults = [...functions.values()]
      .map((specOf) => Reflect.get(specOf, "followDefaults"))
      .find(Boolean);
    return {
      protocol,
      family,
      instances: [...instances.values()],
      mutants: [...mutants.values()],
      followDefaults,
    };
  }),
);

const files = readdirSync(join(TOP, "specs"), { recursive: true, encoding: "utf8" });

/** Returns the path of a spec's file, which may be in a subfolder of its family. */
const findSpecFile = ({ protocol, family }: CatalogueEntry): string =>
  `specs/${files.find((file) => file.startsWith(`${family}/`) && basename(file) === `${protocol}.ts`)}`;

/** The first sentence of the spec's doc comment, without the protocol's name. */
const summary = (each: CatalogueEntry): string => {
  const [, comment = ""] =
    /\/\*\*([\s\S]*?)(\n \*\s*\n|\*\/)/.exec(readFileSync(join(TOP, findSpecFile(each)), "utf8")) ??
    [];
  const text = comment.replace(/\s*\n \* ?/g, " ").trim();
  const [first] = /^.*?\.(?= [A-Z]|$)/.exec(text) ?? [text];
  return first.replace(/^[^:.]{1,60}: /, "");
};

const families = [...new Set(entries.map(({ family }) => family))];

/** The README's table, with one row for each family. */
export const protocolList = (): string => {
  const rows = families.map((family) => {
    if (!(family in FAMILIES))
      throw new Error(`The family ${family} has no row in test/docs/protocol-list.ts`);
    const page = family === "lessons" ? "lessons" : `families/${family}`;
    return row([
      `[${family}](docs/explanation/${page}.md)`,
      String(entries.filter((each) => each.family === family).length),
      FAMILIES[family],
    ]);
  });
  return `${[row(["Family", "Specs", "Includes"]), "|---|--:|---|", ...rows].join("\n")}\n`;
};

const row = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;

/** A recorded count beyond 2^53 is rounded. */
const formatCount = (count = 0): string =>
  Number.isSafeInteger(count) ? count.toLocaleString("en") : count.toExponential(2);

const instanceRow = ({
  name,
  options: { expect, default: isDefault, engine },
}: AnyInstance): string =>
  row([
    `\`${name}\`${isDefault === false ? ` (${engine ?? "large"})` : ""}`,
    formatCount(expect?.states),
    formatCount(expect?.generated),
    expect?.breaks === undefined ? (expect?.verdict ?? "verified") : `violated: ${expect.breaks}`,
  ]);

const killRates = readKillRates();

const killRateText = ({ protocol, instances }: CatalogueEntry): string => {
  const rate = killRates[protocol];
  if (rate === undefined) return "Generated mutants: not measured.";
  const { mutants, killed, survived, undecided, maxStates } = rate;
  const used = instances
    .filter(({ target }) => rate.instances.includes(target))
    .map(({ name }) => `\`${name}\``);
  if (used.length < rate.instances.length)
    throw new Error(
      `The kill rate of ${protocol} names an instance that no longer exists. Run: node --import tsx test/docs/update-kill-rates.ts ${protocol}`,
    );
  const on = used.length === instances.length ? "all instances" : used.join(", ");
  return (
    `Generated mutants: ${killed} of ${mutants} killed (${Math.floor((100 * killed) / mutants)}%), ${survived} survived, ` +
    `${undecided} undecided; on ${on}, with a limit of ${maxStates.toLocaleString("en")} states.`
  );
};

const describeConstants = ({ instances, followDefaults }: CatalogueEntry): string => {
  const names = new Set(instances.flatMap(({ constants }) => Object.keys(constants ?? {})));
  const defaults = Object.entries(followDefaults ?? {}).map((entry) => entry.join(": "));
  const note = defaults.length > 0 ? ` Defaults in \`follow\`: \`${defaults.join(", ")}\`.` : "";
  return `Constants: ${[...names].join(", ") || "none"}.${note}`;
};

/** The actions that at least one instance has, such as `grantVote(i: server, j: server)`. */
const listActions = (instances: readonly AnyInstance[]): string => {
  const signatures = new Map<string, string>();
  for (const instance of instances) {
    if (Object.keys(instance.spec.actions).every((name) => signatures.has(name))) continue;
    for (const { name, parameters } of buildModel(instance, [], false).actions) {
      const list = parameters.map((each) => `${each.name}: ${describeParameter(each.source)}`);
      signatures.set(name, `\`${name}(${list.join(", ")})\``);
    }
  }
  return [...signatures.values()].join(", ");
};

const describeParameter = (source: ParameterSource): string => {
  if (source.kind !== "drawn") return describeType(getParameterSchema(source));
  if (source.tag === undefined) return "message";
  return `{ ${[`type: "${source.tag}"`, ...Object.keys(source.network.shapes[source.tag])].join(", ")} }`;
};

/** Leaves out the sizes, which depend on the constants. */
const describeType = (schema: Schema): string => {
  switch (schema.kind) {
    case "ids":
      return schema.title;
    case "range":
      return "number";
    case "oneOf":
      return "string";
    case "listed":
    case "union":
      return schema.of
        ? schema.title
        : [...new Set(schema.values.map((value) => typeof value))].join(" or ");
    case "optional":
      return `${describeType(schema.of!)} or null`;
    case "subsets":
    case "list":
      return `${describeType(schema.of!)}[]`;
    case "record":
      return `{ ${Object.keys(schema.fields).join(", ")} }`;
    default:
      return schema.kind;
  }
};

const section = (each: CatalogueEntry): string =>
  [
    `### ${each.protocol}`,
    `[${findSpecFile(each)}](../../${findSpecFile(each)}): ${summary(each)}`,
    describeConstants(each),
    `Actions: ${listActions(each.instances)}.`,
    `Properties: ${listProperties(each.instances)}. Hand-written mutants: ${each.mutants.length}, all killed.`,
    killRateText(each),
    [
      row(["Instance", "States", "Generated", "Verdict"]),
      "|---|--:|--:|---|",
      ...each.instances.map(instanceRow),
    ].join("\n"),
  ].join("\n\n");

const TITLE = `# The catalogue

This page lists every protocol that comes with Quorate, with its constants, its actions and their parameters, its properties, its instances and their expected results. It is generated by \`npm run docs\`.

\`quorate check PROTOCOL/INSTANCE\` checks one instance. Instances marked "large" or "symbolic" are checked only when you name them. [Results](results.md#the-last-line) explains the counts.

Each hand-written mutant is a deliberate bug that a named property catches. Generated mutants come from [\`quorate mutants --auto\`](../how-to/mutants.md#the-catalogue), with a limit of
${DEFAULT_SETTINGS.maxStates.toLocaleString("en")} states for each search unless another is given. Instances above the limit were not used, and may kill more. Many survivors are
harmless, so a rate below 100% does not by itself mean that a property is missing.
`;

export const cataloguePage = (): string =>
  [
    TITLE,
    ...families.map(
      (family) =>
        `## ${family}\n\n${entries
          .filter((each) => each.family === family)
          .map(section)
          .join("\n\n")}\n`,
    ),
  ].join("\n");

/** A property may be turned off in an instance, or be a refinement of another instance. */
interface Property {
  readonly when?: boolean;
  readonly of?: AnyInstance;
}

/** The properties that at least one instance checks, and the number of witnesses. */
const listProperties = (instances: readonly AnyInstance[]): string => {
  const collect = (of: (spec: AnySpec) => object | undefined) => {
    const all = instances.flatMap(({ spec }) => Object.entries<Property>({ ...of(spec) }));
    return new Map(all.filter(([, { when }]) => when !== false));
  };
  const safe = collect(({ invariants, steps }) => ({ ...invariants, ...steps }));
  const live = collect(({ liveness }) => liveness);
  const refined = collect(({ refines }) => refines);
  const { size } = collect(({ witnesses }) => witnesses);
  return [
    ...safe.keys(),
    ...[...live.keys()].map((name) => `${name} (liveness)`),
    ...[...refined.values()].map(({ of }) => `refines ${of?.spec.name}`),
    `${size} ${size === 1 ? "witness" : "witnesses"}`,
  ].join(", ");
};
