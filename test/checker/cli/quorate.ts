// The command in a process of its own: for signals, closed streams, and modules that end the process. Other tests use `called`.
import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { onTestFinished } from "vitest";
import { builtCommand } from "../../build.setup.ts";

export const top: string = resolve(import.meta.dirname, "../../..");
export const counters = `${top}/test/checker/cli/specs/counters.ts`;

export interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** CI is set, since some libraries then colour even a pipe. GitHub Actions would get annotations. */
export const ENVIRONMENT: Environment = {
  CI: "1",
  GITHUB_ACTIONS: undefined,
  NO_COLOR: undefined,
  FORCE_COLOR: undefined,
};

interface Running {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
}

export const start = (cwd: string, ...args: string[]): Running => {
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
  const ended = new Promise<Ended>((resolve) =>
    child.on("close", (status) => resolve({ status, stdout, stderr })),
  );
  // A search without end would outlive a test that has failed.
  onTestFinished(() => void child.kill("SIGKILL"));
  return { child, ended };
};

export const quorate = (cwd: string, ...args: string[]): Promise<Ended> =>
  start(cwd, ...args).ended;

/** Interrupts it, as Ctrl-C does, once it has printed this to stderr. */
export const interruptAt = (text: string, { child }: Running): void => {
  let said = "";
  const look = (chunk: Buffer) => {
    said += chunk;
    if (!said.includes(text)) return;
    child.stderr!.off("data", look);
    child.kill("SIGINT");
  };
  child.stderr!.on("data", look);
};
