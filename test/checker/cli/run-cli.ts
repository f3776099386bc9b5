// Runs the built command inside the test process, which saves its startup time. Loaded modules stay
// cached, so a test that edits a spec between two calls must use spawn-cli.ts.

import { mkdirSync, rmSync } from "node:fs";
import type * as Program from "../../../checker/cli/program.ts";
import { importBuilt } from "../../build.setup.ts";
import { type CliResult, ENVIRONMENT, type Environment } from "./spawn-cli.ts";

/** With this flag, no thread starts for the other targets, which would have to load them again. */
export const ONE_AT_A_TIME = "--workers=1";

const setEnvironment = (values: Environment) => {
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
};

/** Captures writes to a stream. The returned function restores the stream and returns the text. */
const capture = (stream: NodeJS.WriteStream) => {
  const { write } = stream;
  let text = "";
  stream.write = ((chunk: string | Uint8Array, ...rest: unknown[]) => {
    text += typeof chunk === "string" ? chunk : Buffer.from(chunk).toString();
    const done = rest.at(-1);
    if (typeof done === "function") done();
    return true;
  }) as typeof write;
  return () => {
    stream.write = write;
    return text;
  };
};

const earlierFolders = new Set<string>();

/**
 * esbuild starts its process in the folder where it was loaded, which an earlier test may have
 * deleted. This creates such folders again, and returns those that it has created.
 */
const restoreEarlierFolders = (): string[] =>
  [...earlierFolders].flatMap((folder) => mkdirSync(folder, { recursive: true }) ?? []);

/** Changes the process's directory and environment while it runs, so calls must not overlap. */
export const runCliWithEnv = async (
  environment: Environment,
  cwd: string,
  ...args: string[]
): Promise<CliResult> => {
  const { run } = await importBuilt<typeof Program>("checker/cli/program.ts");
  const [originalCwd, console] = [process.cwd(), globalThis.console];
  const overrides = { ...ENVIRONMENT, ...environment };
  const before = Object.fromEntries(
    Object.keys(overrides).map((name) => [name, process.env[name]]),
  );
  process.chdir(cwd);
  const restored = restoreEarlierFolders();
  earlierFolders.add(process.cwd());
  setEnvironment(overrides);
  const [stdout, stderr] = [capture(process.stdout), capture(process.stderr)];
  const finish = (status: number): CliResult => {
    process.chdir(originalCwd);
    for (const folder of restored) rmSync(folder, { recursive: true, force: true });
    setEnvironment(before);
    globalThis.console = console;
    return { status, stdout: stdout(), stderr: stderr() };
  };
  try {
    return finish(await run(args));
  } catch (error) {
    finish(2);
    throw error;
  }
};

export const runCli = (cwd: string, ...args: string[]): Promise<CliResult> =>
  runCliWithEnv({}, cwd, ...args);
