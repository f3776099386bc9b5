// Spawns child processes and observes their output.
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";

export interface ExitStatus {
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface Process {
  readonly child: ChildProcess;
  readonly ended: Promise<ExitStatus>;
  stdout(): string;
  stderr(): string;
  /**
   * Waits until `find` returns a value for the stdout and IPC messages so far. Rejects if the
   * process exits first.
   */
  waitFor<T>(
    find: (said: { readonly stdout: string; readonly sent: readonly unknown[] }) => T | undefined,
  ): Promise<T>;
}

export const spawnProcess = (
  command: string,
  args: readonly string[],
  options: SpawnOptions = {},
): Process => {
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe", "ipc"], ...options });
  let [stdout, stderr] = ["", ""];
  const sent: unknown[] = [];
  let isOver = false;
  const watchers = new Set<() => void>();
  const notifyWatchers = () => {
    for (const watcher of [...watchers]) watcher();
  };
  child.stdout?.on("data", (chunk) => {
    stdout += chunk;
    notifyWatchers();
  });
  child.stderr?.on("data", (chunk) => {
    stderr += chunk;
  });
  child.on("message", (message) => {
    sent.push(message);
    notifyWatchers();
  });
  const ended = new Promise<ExitStatus>((resolve) => {
    child.on("close", (status, signal) => {
      isOver = true;
      resolve({ status, signal });
      notifyWatchers();
    });
  });
  const waitFor: Process["waitFor"] = (find) =>
    new Promise((resolve, reject) => {
      const watcher = () => {
        const found = find({ stdout, sent });
        if (found === undefined && !isOver) return;
        watchers.delete(watcher);
        if (found === undefined)
          reject(
            new Error(`process ${child.pid} ended before it said what was waited for: ${stderr}`),
          );
        else resolve(found);
      };
      watchers.add(watcher);
      watcher();
    });
  return { child, ended, waitFor, stdout: () => stdout, stderr: () => stderr };
};

/** Sends SIGKILL and waits for the exit. */
export const kill = async ({ child, ended }: Process): Promise<ExitStatus> => {
  child.kill("SIGKILL");
  return ended;
};

/** Rejects with the description if the promise does not settle in time. */
export const within = <T>(
  milliseconds: number,
  description: string,
  promise: Promise<T>,
): Promise<T> => {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new Error(`waited ${milliseconds} ms in vain for ${description}`)),
      milliseconds,
    );
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
};
