// Creates projects beside the installed package, and runs commands in them as a user would type them.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { inject, onTestFinished } from "vitest";
import { type CommandResult, removeProgress } from "../docs/transcript.ts";

const { WINE_NODE } = process.env;

/** Whether the commands run in cmd. Under Wine, the tests themselves run on Linux. */
export const isWindows: boolean = WINE_NODE !== undefined || process.platform === "win32";

/** These paths start at a project's folder. */
export const QUORATE_SCRIPT = "../node_modules/quorate/dist/checker/cli/main.js";
const SCRIPTS: Readonly<Record<string, string>> = {
  quorate: QUORATE_SCRIPT,
  tsx: "../node_modules/tsx/dist/cli.mjs",
  vitest: "../node_modules/vitest/vitest.mjs",
};

export const createProject = (files: Readonly<Record<string, string>> = {}): string => {
  const folder = mkdtempSync(join(inject("installFolder"), "Project-"));
  for (const [name, text] of Object.entries({ "package.json": '{"type":"module"}', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
};

/** Under Wine, the scripts that npm writes for a package's commands print nothing. */
const avoidNpx = (line: string): string =>
  line.replace(/^npx (\w+)/, (_, name) => `node ${SCRIPTS[name]}`);

/** The Node under test starts its own shell, so that Wine's quoting does not change the line. */
const START_SHELL = `process.exitCode =
  child_process.spawnSync(process.env.SHELL_LINE, { shell: true, stdio: "inherit" }).status ?? 125`;

/** These variables would change what a command prints. */
const HIDDEN_VARIABLE = /^(VITEST|GITHUB_|FORCE_COLOR|NODE_|TZ$)/;

/** Runs a line in cmd or sh. It merges stderr into stdout. */
export const runInShell = async (cwd: string, line: string): Promise<CommandResult> => {
  const [program, ...args] = WINE_NODE ? ["wine", WINE_NODE] : [process.execPath];
  const inherited = Object.entries(process.env).filter(([name]) => !HIDDEN_VARIABLE.test(name));
  const SHELL_LINE = WINE_NODE ? avoidNpx(line) : line.replace(/^npx /, "npx --offline ");
  // Under Wine, Node cannot write to a Unix pipe.
  const outputFile = `${cwd}.output`;
  const descriptor = openSync(outputFile, "w");
  const child = spawn(program, [...args, "--eval", START_SHELL], {
    cwd,
    env: { ...Object.fromEntries(inherited), NO_COLOR: "1", SHELL_LINE },
    stdio: ["ignore", descriptor, descriptor],
  });
  closeSync(descriptor);
  onTestFinished(() => void child.kill());
  const [status] = await once(child, "exit");
  return { status, output: removeProgress(readFileSync(outputFile, "utf8")) };
};
