// README.md and the manual under docs/ as data: their fenced blocks by what they are for, and how one of them is replaced.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

export const TOP = resolve(import.meta.dirname, "../..");

/** Pages that a test writes whole, from what the checker finds. They hold no examples to run. */
const GENERATED = ["catalogue.md", "lessons.md"];

/** The pages that people write, README first. */
export const pages: readonly string[] = [
  "README.md",
  ...readdirSync(join(TOP, "docs"))
    .filter((name) => name.endsWith(".md") && !GENERATED.includes(name))
    .sort()
    .map((name) => `docs/${name}`),
  ...readdirSync(join(TOP, "docs/families")).map((name) => `docs/families/${name}`),
];

export const textOf = (page: string): string => readFileSync(join(TOP, page), "utf8");

export interface Block {
  /** `file`: to be saved under its name; `quote`: part of a source file; `console`: commands and what they print; `sh`: commands. */
  readonly kind: "file" | "quote" | "console" | "sh" | "unknown";
  /** The file that is saved or quoted; of a block of commands its first line. */
  readonly name: string;
  readonly text: string;
}

const QUOTED = /^\/\/ (\S+), in part\n/;

const blockOf = (info: string, text: string): Block => {
  const [language, file] = info.split(" file=");
  const quoted = QUOTED.exec(text);
  const [first] = text.split("\n");
  if (file !== undefined) return { kind: "file", name: file, text };
  if (language === "ts" && quoted)
    return { kind: "quote", name: quoted[1], text: text.replace(QUOTED, "") };
  if (language === "console" || language === "sh") return { kind: language, name: first, text };
  return { kind: "unknown", name: `${info}: ${first}`, text };
};

const all = pages.map(textOf).join("\n");

export const blocks: readonly Block[] = [...all.matchAll(/^```(.*)\n([\s\S]*?)^```$/gm)].map(
  ([, info, text]) => blockOf(info, text),
);

export const blocksOf = (kind: Block["kind"]): Block[] =>
  blocks.filter((block) => block.kind === kind);

/** Replaces a text that one of the pages holds. */
export const rewrite = (old: string, text: string): void => {
  const page = pages.find((each) => textOf(each).includes(old));
  if (page === undefined) throw new Error(`no page holds what is to be rewritten:\n${old}`);
  // A function, since a replacement's dollar signs would mean something.
  writeFileSync(
    join(TOP, page),
    textOf(page).replace(old, () => text),
  );
};

/** As GitHub makes it of a heading. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w\- ]/g, "")
    .replaceAll(" ", "-");
