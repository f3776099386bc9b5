// A child process that uses a log on the real disk and prints its progress, for tests that kill it.
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { LogError } from "../../../../impl/runtime/wal/log-error.ts";
import { openLog } from "../../../../impl/runtime/wal/open-log.ts";
import { built } from "../../../build.setup.ts";
import type { Lines } from "./workload.ts";

export const LOG_OPTIONS = {
  cluster: "bank",
  node: "b",
  protocol: "lines",
  version: 1,
  segmentBytes: 20_000,
};

/** Tests import this source file, but spawn its compiled form. */
const program = built("test/impl/runtime/wal/process.ts");

export interface LogProcess {
  readonly child: ChildProcess;
  readonly pid: number;
  /** The lines printed so far. */
  readonly output: string[];
  /** Waits until the process has printed this many lines, or has exited. */
  until(lines: number): Promise<void>;
  ended: Promise<NodeJS.Signals | number | null>;
}

/** `hold` opens the log and waits. `append` appends forever and prints each durable position. */
export const startLogProcess = (role: "hold" | "append", directory: string): LogProcess => {
  const child = spawn(process.execPath, [program, role, directory], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const output: string[] = [];
  let notify = () => {};
  createInterface({ input: child.stdout! }).on("line", (line) => {
    output.push(line);
    notify();
  });
  const ended = new Promise<NodeJS.Signals | number | null>((resolve) => {
    child.on("close", (code, signal) => {
      resolve(signal ?? code);
      notify();
    });
  });
  const until = async (lines: number): Promise<void> => {
    while (output.length < lines && child.exitCode === null && child.signalCode === null)
      await new Promise<void>((resolve) => (notify = resolve));
  };
  return { child, pid: child.pid!, output, until, ended };
};

/** The record with this number. Lengths vary, so that frames end at many offsets. */
export const lineOf = (number: number): Lines["record"] => ({
  type: "line",
  number,
  text: "x".repeat((number * 37) % 500),
});

const append = async (directory: string): Promise<never> => {
  const { log, durable } = await openLog<Lines>(directory, LOG_OPTIONS);
  print(`held ${durable.lsn}`);
  for (;;) {
    for (let batch = 0; batch < 5; batch++) {
      for (let record = 0; record <= batch; record++) log.append([lineOf(log.lsn + 1)]);
      void log.sync().then((lsn) => print(String(lsn)));
    }
    // Occasionally discard most of the log.
    if (log.lsn % 400 < 15) void log.discard(log.lsn - 100);
    await log.sync();
  }
};

const hold = async (directory: string): Promise<void> => {
  try {
    await openLog<Lines>(directory, LOG_OPTIONS);
    print("held");
    setInterval(() => {}, 1000);
  } catch (error) {
    print(error instanceof LogError ? `${error.code}: ${error.message}` : String(error));
  }
};

const print = (line: string): void => void process.stdout.write(`${line}\n`);

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [, , role, directory] = process.argv;
  await (role === "hold" ? hold(directory) : append(directory));
}
