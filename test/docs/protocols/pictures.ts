// The pictures on the protocols' pages. A marker in a page names a run, and its picture is the diagram
// that `quorate check --html` draws of that run. update-pictures.ts saves the diagrams as SVG files.
import { createHash } from "node:crypto";
import { check } from "../../../checker/check/check.ts";
import { quoteForShell } from "../../../checker/cli/paths.ts";
import type { AnyInstance, AnyMutant } from "../../../checker/cli/targets/module-exports.ts";
import { buildModel } from "../../../checker/model/definition/build-model.ts";
import { buildTraceData, createPageSources } from "../../../checker/report/page/trace-data.ts";
import type { Trace } from "../../../checker/result.ts";
import { topics } from "../../../specs/topics.ts";
import { TOP, textOf } from "../pages.ts";
import { findEntry } from "./entries.ts";

/** The JSON in a picture's marker. Without a witness, the run is the target's counterexample. */
export interface Picture {
  /** The file's name, without its folder and extension. */
  readonly name: string;
  readonly target: string;
  readonly witness?: string;
  readonly mutant?: string;
  /** Variables that would only distract, as for `--hide`. */
  readonly hide?: readonly string[];
}

export const getPictureFile = ({ name }: Picture): string => `docs/protocols/pictures/${name}.svg`;

export const listPictures = (): Picture[] =>
  topics.flatMap(({ name }) =>
    [...textOf(`docs/protocols/${name}.md`).matchAll(/^<!-- picture: begin (.*) -->$/gm)].map(
      ([, json]) => JSON.parse(json),
    ),
  );

const findInstance = ({ target, mutant }: Picture): AnyInstance => {
  const { instances, mutants } = findEntry(target.split("/")[0]);
  const candidates =
    mutant === undefined ? instances : mutants.filter((one) => one.mutant === mutant);
  const instance = candidates.find((one) => one.target === target);
  if (instance === undefined)
    throw new Error(`A picture names ${target} ${mutant ?? ""}, which does not exist.`);
  return instance;
};

/** A mutant may break several properties. Its picture shows the one that it is declared to break. */
const findProperty = (picture: Picture): string | undefined =>
  picture.witness ?? (findInstance(picture) as Partial<AnyMutant>).breaks;

export interface PictureRun {
  readonly instance: AnyInstance;
  readonly trace: Trace;
  /** A hash of what the picture shows. Its file records this, so that a test can tell that it is outdated. */
  readonly digest: string;
}

/** Checks the picture's target, as the command below the picture does. */
export const findRun = async (picture: Picture): Promise<PictureRun> => {
  const instance = findInstance(picture);
  const { witness } = picture;
  const property = findProperty(picture);
  const result = await check(instance, property === undefined ? {} : { properties: [property] });
  const trace = witness === undefined ? result.violations.at(0) : result.witnessRuns?.at(0);
  if (trace === undefined)
    throw new Error(`The picture ${picture.name} has no run: ${result.verdict}.`);
  const model = buildModel(instance, undefined, false);
  const { facts, initial, steps } = buildTraceData(trace, model, createPageSources(instance, TOP));
  // Line numbers and quoted code are not in the picture.
  const shown = [picture, initial, steps, facts.steps, facts.messages, facts.source?.says];
  const digest = createHash("sha256").update(JSON.stringify(shown)).digest("hex").slice(0, 16);
  return { instance, trace, digest };
};

/** The picture, the command that prints its run, and for a failure a link to the playground. */
export const renderPicture = (picture: Picture): string => {
  const { name, target, witness, mutant } = picture;
  const property = findProperty(picture);
  const alt = witness
    ? `A run of ${target} that reaches ${witness}`
    : `A counterexample of ${target}${mutant === undefined ? "" : `, in which ${mutant}`}`;
  const flags = [
    mutant && `--mutant ${quoteForShell(mutant)}`,
    property && `--property ${property}`,
  ];
  const command = ["npx quorate check", target, ...flags].filter(Boolean).join(" ");
  const example = mutant === undefined ? target : `${target}${encodeURIComponent(`: ${mutant}`)}`;
  const link = witness
    ? ""
    : ` Or [open it in the playground](../playground.md?example=${example}).`;
  return `![${alt}](pictures/${name}.svg)\n\nTo print this run: \`${command}\`.${link}`;
};
