// Runs the command in a child process, for tests of signals, closed streams and process exits.
// Other tests use the faster run-cli.ts.
import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { onTestFinished } from "vitest";
import { builtCommand } from "../../build.setup.ts";

export const ROOT: string = resolve(import.meta.dirname, "../../..");
export const counters = `${ROOT}/test/checker/cli/specs/counters.ts`;

export interface CliResult {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** CI is set because some libraries then color even a pipe. GITHUB_ACTIONS would add annotations. */
export const ENVIRONMENT: Environment = {
  CI: "1",
  GITHUB_ACTIONS: undefined,
  NO_COLOR: undefined,
  FORCE_COLOR: undefined,
};

interface CliProcess {
  readonly child: ChildProcess;
  readonly ended: Promise<CliResult>;
}

export const spawnCli = (cwd: string, ...args: string[]): CliProcess => {
  const child = spawn(process.execPath, [builtCommand, ...args], {
    cwd,
    env: { ...process.env, ...ENVIRONMENT },
  });
  let [stdout, stderr] = ["", ""];
  child.stdout.on("data", (chunk) => {
    stdout += chunk;
  });
  child.stderr.on("data", (chunk) => {
    stderr += chunk;
  });
  const ended = new Promise<CliResult>((resolve) =>
    child.on("close", (status) => resolve({ status, stdout, stderr })),
  );
  // An endless search would otherwise outlive a failed test.
  onTestFinished(() => void child.kill("SIGKILL"));
  return { child, ended };
};

export const runCliProcess = (cwd: string, ...args: string[]): Promise<CliResult> =>
  spawnCli(cwd, ...args).ended;

/** Removes the lines of progress, which a search prints only if the machine is slow. */
export const omitProgress = (stderr: string): string => stderr.replace(/^.* states, .*\n/gm, "");

/** Sends SIGINT once the process has printed `text` to stderr. */
export const interruptAt = (text: string, { child }: CliProcess): void => {
  let stderr = "";
  const onData = (chunk: Buffer) => {
    stderr += chunk;
    if (!stderr.includes(text)) return;
    child.stderr!.off("data", onData);
    child.kill("SIGINT");
  };
  child.stderr!.on("data", onData);
};
