// The files in mistakes/ hold ill-typed specs, with an error directive above each mistake. This
// test compiles them without the directives, to pin the messages that a user would see.
import { execFile } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { expectGolden } from "../golden.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const COMPILER = join(ROOT, "node_modules/typescript/bin/tsc");
const FOLDER = "test/language/mistakes";
const FILES = ["types.ts", "actions.ts", "properties.ts", "models.ts", "systems.ts"];
const EXPECTED = /^\s*\/\/ @ts-expect-error (.*)$/;

interface CompilerError {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

const linesOf = (file: string) => readFileSync(join(ROOT, FOLDER, file), "utf8").split("\n");

/** Compiles a copy of the files without their error directives, and returns the errors. */
const compileMistakes = async (): Promise<CompilerError[]> => {
  const project = temporaryFolder();
  symlinkSync(join(ROOT, "specs"), join(project, "specs"), "dir");
  cpSync(join(ROOT, FOLDER), join(project, FOLDER), { recursive: true });
  for (const file of FILES) {
    const lines = linesOf(file).map((line) => line.replace(EXPECTED, ""));
    writeFileSync(join(project, FOLDER, file), lines.join("\n"));
  }
  const { compilerOptions } = JSON.parse(
    readFileSync(join(ROOT, "tsconfig.json"), "utf8").replace(/^\s*\/\/.*$/gm, ""),
  );
  const options = { ...compilerOptions, types: [], preserveSymlinks: true };
  writeFileSync(
    join(project, "tsconfig.json"),
    JSON.stringify({ compilerOptions: options, include: ["test"] }),
  );
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  const run = promisify(execFile)(
    process.execPath,
    [COMPILER, "-p", project, "--pretty", "false"],
    { cwd: project },
  );
  // The compiler is expected to exit with an error.
  return parseErrors(
    await run.then(({ stdout }) => stdout).catch(({ stdout }: { stdout: string }) => stdout),
  );
};

/** Each error starts on an unindented line, and may have indented details. */
const parseErrors = (output: string): CompilerError[] =>
  output.split(/\n(?=\S)/).flatMap((entry) => {
    const match = /^(\S+)\((\d+),(\d+)\): error (TS[\s\S]*)$/.exec(entry.trimEnd());
    if (!match) return [];
    const [, file, line, column, message] = match;
    return [
      { file: file.slice(FOLDER.length + 1), line: Number(line), column: Number(column), message },
    ];
  });

const truncate = (line: string) => (line.length > 160 ? `${line.slice(0, 156)} ...` : line);

/** The longest line of a short message. Most of it is the compiler's own wording. */
const MAX_SYSTEM_ERROR_LENGTH = 250;

test("each type mistake in a spec gives exactly one compiler error, as in the golden file", async () => {
  const errors = await compileMistakes();
  const sections = FILES.flatMap((file) => {
    const lines = linesOf(file);
    return lines.flatMap((line, index) => {
      const mistake = EXPECTED.exec(line)?.[1];
      if (mistake === undefined) return [];
      // The mistake is on the line after its directive, and the compiler counts lines from 1.
      const errorsOnLine = errors.filter(
        (error) => error.file === file && error.line === index + 2,
      );
      const messages = errorsOnLine.map(
        ({ column, message }) =>
          `${" ".repeat(column - 1)}^\n${message.split("\n").map(truncate).join("\n")}`,
      );
      return [{ messages, text: [`## ${mistake}`, lines[index + 1], ...messages].join("\n") }];
    });
  });
  expect(sections.length).toBeGreaterThan(50);
  expect(sections.filter(({ messages }) => messages.length !== 1).map(({ text }) => text)).toEqual(
    [],
  );
  expect(errors.length).toBe(sections.length);
  const longLines = errors
    .filter(({ file }) => file === "systems.ts")
    .flatMap(({ message }) => message.split("\n"))
    .filter(({ length }) => length > MAX_SYSTEM_ERROR_LENGTH);
  expect(longLines).toEqual([]);
  expectGolden("compiler-errors", `${sections.map(({ text }) => text).join("\n\n")}\n`);
});
