// Adds a new spec, plan or protocol to each list that must name them all.
//
// Imports stay literal and lazy for the bundler, and the manual's lists have a chosen order and
// wording. So a list is never rebuilt. It only gets the lines that it lacks.
import { readdirSync, readFileSync } from "node:fs";
import { basename, join, resolve, sep } from "node:path";
import { kitProtocols } from "../../impl/cli/kit-protocols.ts";
import { topics } from "../../specs/topics.ts";

interface ListItem {
  /** The list has the item if it contains this text. */
  readonly mark: string;
  readonly line: string;
  /** The line goes after the first match. */
  readonly after: RegExp;
}

const ROOT = resolve(import.meta.dirname, "../..");

const findFiles = (folder: string, suffix: string) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(suffix))
    .sort()
    .map((path) => ({ name: basename(path, suffix), path: path.replaceAll(sep, "/") }));

const specs = findFiles("specs", ".instances.ts").map((spec) => ({
  ...spec,
  family: spec.path.split("/")[0],
}));

/** For example, `raft-plan.mapping.ts` exports `createRaftPlan`. The kit only defines what a plan is. */
const plans = findFiles("impl", "-plan.mapping.ts")
  .filter(({ path }) => !path.startsWith("kit/"))
  .map(({ name, path }) => ({
    name,
    planFile: path,
    create: `create-${name}-plan`.replace(/-(.)/g, (_, letter) => letter.toUpperCase()),
  }));

const matchTable = (heading: string): RegExp =>
  new RegExp(`\\| protocol \\| ${heading} \\|\\n(\\|.*\\n)+`);

const LISTS: Readonly<Record<string, readonly ListItem[]>> = {
  "specs/index.ts": specs.map(({ name, family, path }) => ({
    mark: `"./${path}"`,
    line: `  { protocol: "${name}", family: "${family}", load: () => import("./${path}") },`,
    // This matches up to the family's last row, or else up to the end of the list.
    after: new RegExp(`.*family: "${family}".*?\\},\\n|.*\\},\\n`, "s"),
  })),
  "impl/entries/plans.ts": plans.map(({ create, planFile }) => ({
    mark: planFile,
    line: `export { ${create} } from "../${planFile}";`,
    after: /.*/s,
  })),
  "checker/cli/conformance-plans.ts": plans.map(({ name, create, planFile }) => ({
    mark: planFile,
    line: `  "${name}": fromModule("${create}", () => import("../../impl/${planFile}")),`,
    after: /const PLANS.*?\n(?=\};)/s,
  })),
  "docs/protocols/index.md": topics.map(({ name, title, specs: [first] }) => ({
    mark: `](${name}.md)`,
    line: `- [${title}](${name}.md): ${first.description}.`,
    after: new RegExp(
      `## .*${specs.find((spec) => spec.name === first.name)?.family}\\n[^]*?\\n(- .*\\n)+`,
      "i",
    ),
  })),
  "docs/reference/implementations.md": Object.entries(kitProtocols).map(
    ([name, { description }]) => ({
      mark: `\`${name}\``,
      line: `| \`${name}\` | ${description} |`,
      after: matchTable("what it runs"),
    }),
  ),
  "docs/compatibility.md": Object.keys(kitProtocols).map((name) => ({
    mark: `\`${name}\``,
    line: `| \`${name}\` | 1 |`,
    after: matchTable("version"),
  })),
};

export const LIST_FILES: readonly string[] = Object.keys(LISTS);

export const readList = (file: string): string => readFileSync(join(ROOT, file), "utf8");

/** Returns the text of one of `LIST_FILES`, with the lines that it lacks. */
export const completeList = (file: string, text = readList(file)): string => {
  let completed = text;
  for (const { line, after } of LISTS[file].filter(({ mark }) => !text.includes(mark))) {
    if (!after.test(completed))
      throw new Error(`${file} has no section for this line. Add both by hand:\n${line}`);
    completed = completed.replace(after, (before) => `${before}${line}\n`);
  }
  return completed;
};
