// Loads the catalogue for the pages that describe it, and reads the opening comment of each spec.
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseHeaderField } from "../../../checker/cli/spec-header.ts";
import {
  type AnyInstance,
  type AnyMutant,
  classifyExports,
} from "../../../checker/cli/targets/module-exports.ts";
import { catalogue } from "../../../specs/index.ts";
import { type Topic, topics } from "../../../specs/topics.ts";
import { TOP } from "../pages.ts";

export interface CatalogueEntry {
  readonly protocol: string;
  readonly family: string;
  /** The path of the spec's file in the repository. */
  readonly file: string;
  readonly instances: readonly AnyInstance[];
  readonly mutants: readonly AnyMutant[];
  readonly followDefaults: object | undefined;
}

const files = readdirSync(join(TOP, "specs"), { recursive: true, encoding: "utf8" });

export const entries: readonly CatalogueEntry[] = await Promise.all(
  catalogue.map(async ({ protocol, family, load }) => {
    const { instances, mutants, functions } = classifyExports(await load());
    // A spec's file may be in a subfolder of its family.
    const file = files.find(
      (path) => path.startsWith(`${family}/`) && basename(path) === `${protocol}.ts`,
    );
    return {
      protocol,
      family,
      file: `specs/${file}`,
      instances: [...instances.values()],
      mutants: [...mutants.values()],
      followDefaults: [...functions.values()]
        .map((specOf) => Reflect.get(specOf, "followDefaults"))
        .find(Boolean),
    };
  }),
);

export const findEntry = (name: string): CatalogueEntry => {
  const entry = entries.find(({ protocol }) => protocol === name);
  if (entry === undefined) throw new Error(`The catalogue has no spec named ${name}.`);
  return entry;
};

/** A proof is beside its spec. */
export const getProofFile = (spec: string): string =>
  findEntry(spec).file.replace(/\.ts$/, ".proof.ts");

export const findTopicOf = (spec: string): Topic => {
  const topic = topics.find(({ specs }) => specs.some(({ name }) => name === spec));
  if (topic === undefined) throw new Error(`Add ${spec} to a topic in specs/topics.ts.`);
  return topic;
};

/** A topic belongs to the family of its first spec. */
export const getFamily = ({ specs }: Topic): string => findEntry(specs[0].name).family;

/** Returns the text after a label such as `Source:` in the opening comment of a spec. */
export const readHeaderField = ({ file }: CatalogueEntry, label: string): string | undefined =>
  parseHeaderField(readFileSync(join(TOP, file), "utf8"), label)?.replaceAll("\n", " ");
