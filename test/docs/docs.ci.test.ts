// Runs the examples of the README and the manual, and compares their output with the pages. `npm
// run docs` updates the pages.
//
// A draft is an earlier version of a file that a tutorial goes on to edit. Large mode is the long
// test suite.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { normalised } from "../golden.ts";
import { isLarge } from "../large.ts";
import { CHEAP_TSC_FLAGS } from "../package/install.ts";
import { blocks, blocksOf, type PageBlock, pages, rewrite, TOP, textOf } from "./pages.ts";
import { createProject, runLine } from "./project.ts";
import { formatTranscript, isSame, parseTranscript } from "./transcript.ts";

const isUpdate = Boolean(process.env.UPDATE_GOLDEN);

const COMPILE = `npx tsc ${CHEAP_TSC_FLAGS.join(" ")}`;

const all = pages.map(textOf).join("\n");

let project: string;
beforeAll(() => {
  project = createProject(blocksOf("file"));
});
afterAll(() => rmSync(dirname(project), { recursive: true, force: true }));

/** Runs a command with the files as they are at this block of its page. */
const runAt = ({ drafts }: PageBlock, command: string): string => {
  const finals = blocksOf("file").filter(({ name }) => drafts.some((draft) => draft.name === name));
  for (const { name, text } of drafts) writeFileSync(join(project, name), text);
  try {
    return runLine(project, command).output;
  } finally {
    for (const { name, text } of finals) writeFileSync(join(project, name), text);
  }
};

test("every code block is of a known kind", () => {
  expect(blocksOf("unknown").map(({ name }) => name)).toEqual([]);
  expect(all.match(/^ *(```|~~~)/gm)).toHaveLength(2 * blocks.length);
});

/**
 * These commands start clusters or databases. Except for `store.sh`, they run only in large mode.
 */
const SLOW =
  /^\$ (sh (?!store\.sh)|rm -rf |npx quorate query |npx tsx (accounts|redis|tours|watch)\.mts)/;
/** So do the commands on the early drafts of a tutorial's file, and the many on the protocols' pages. */
const isQuick = ({ name, drafts, page }: PageBlock) =>
  !SLOW.test(name) && drafts.length === 0 && !page.startsWith("docs/protocols/");
const transcripts = blocksOf("console").filter((block) => isLarge || isQuick(block));

const listReplays = (text: string): string[] =>
  [...text.matchAll(/^ +(quorate replay \S+)$/gm)].map(([, command]) => command);

// `-t PAGE` runs the commands of one page.
for (const block of transcripts)
  test(`${block.page} shows the output of ${block.name}`, () => {
    const { text } = block;
    const documented = parseTranscript(text);
    const actual = documented.map(({ command }) => ({ command, output: runAt(block, command) }));
    expect(actual.map(({ command }) => command)).not.toEqual([]);
    if (!isUpdate) expect(normalised(text)).toBe(normalised(formatTranscript(actual)));
    // The fence keeps a command without output from matching the start of an earlier block.
    else if (!isSame(text, formatTranscript(actual)))
      rewrite(`${text}\`\`\``, `${formatTranscript(actual)}\`\`\``);
    // Replay at once, because a later command may save another trace under the same name.
    for (const command of listReplays(formatTranscript(actual)))
      expect(runAt(block, `npx ${command}`)).toMatch(/^confirmed /m);
  });

test("the outputs include replay commands to confirm", () => {
  expect(transcripts.flatMap(({ text }) => listReplays(text))).not.toEqual([]);
});

test("the example files compile, and their tests pass", () => {
  for (const [index, { name, text }] of blocksOf("draft").entries())
    writeFileSync(join(project, `draft-${index}-${name}`), text);
  expect(runLine(project, COMPILE)).toEqual({ status: 0, output: "" });
  const { status, output } = runLine(project, "npx vitest run");
  expect(status, output).toBe(0);
});

// Each case runs the compiler, so only large mode has all three.
test.each(
  [
    ["renamed in the server", 'yield { action: "serve",', 'yield { action: "served",'],
    ["renamed in the mapping", "serve: ({ type }, before", "served: ({ type }, before"],
    ["renamed in the spec", 'enter: () => "enter"', 'enter: () => "enters"'],
  ].slice(isLarge ? 0 : 2),
)("an action that is %s does not compile", (_, from, to) => {
  const file = join(project, "lock-server.ts");
  const original = readFileSync(file, "utf8");
  expect(original).toContain(from);
  writeFileSync(file, original.replace(from, to));
  try {
    expect(runLine(project, COMPILE)).toMatchObject({
      status: 1,
      output: expect.stringContaining("lock-server.ts"),
    });
  } finally {
    writeFileSync(file, original);
  }
});

// This test needs the project above, so it cannot move to a large file.
if (isLarge)
  test("the examples also work in a CommonJS package, and on a second run", () => {
    const file = join(project, "package.json");
    const original = readFileSync(file, "utf8");
    writeFileSync(file, original.replace('"type":"module"', '"type":"commonjs"'));
    try {
      expect(runLine(project, COMPILE)).toEqual({ status: 0, output: "" });
      expect(runLine(project, "npx quorate check ./lock.ts#two").output).toMatch(
        /^verified lock\/2 /m,
      );
      expect(runLine(project, "npx tsx conform.mts").output).toMatch(/^conforms lock\/2 /m);
      expect(runLine(project, "sh store.sh").output).toMatch(/^green$/m);
      expect(runLine(project, "npx quorate check ./hotel.scenario.js").output).toMatch(
        /^verified hotel\/booking /m,
      );
      expect(runLine(project, "npx vitest run").status).toBe(0);
    } finally {
      writeFileSync(file, original);
    }
  });

test.each(["store", "bank"])("%s.sh fails with a message if quorate is not installed", (name) => {
  const elsewhere = join(project, `no-${name}`);
  mkdirSync(elsewhere);
  expect(runLine(elsewhere, `sh ../${name}.sh`)).toEqual({
    status: 1,
    output: expect.stringMatching(/quorate.* not found/),
  });
});

test.each(blocksOf("quote"))(
  "the lines quoted from $name appear in that file, in order",
  ({ name, text }) => {
    const lines = readFileSync(join(TOP, name), "utf8")
      .split("\n")
      .map((line) => line.trim());
    let from = 0;
    for (const line of text
      .trimEnd()
      .split("\n")
      .map((quoted) => quoted.trim())) {
      if (line === "...") continue;
      const at = lines.indexOf(line, from);
      expect(
        at,
        `not in ${name}, or not after what is quoted before it: ${line}`,
      ).toBeGreaterThanOrEqual(0);
      from = at + 1;
    }
  },
);

test("every npm script that the manual mentions exists", () => {
  const { scripts } = JSON.parse(readFileSync(join(TOP, "package.json"), "utf8"));
  const named = [...all.matchAll(/\bnpm (?:run ([\w:-]+)|(test))\b/g)].map(
    ([, script, own]) => script ?? own,
  );
  expect(named).toContain("test");
  expect(named.filter((name) => !(name in scripts))).toEqual([]);
});
