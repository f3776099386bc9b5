#!/usr/bin/env node
// The command `quorate`. It ends the process itself, since a module of the user's may hold timers or sockets open; what was
// written is first flushed, or a pipe would lose the end of a long line of JSON.
import { reportError } from "./errors.ts";
import { run } from "./program.ts";

const flush = (stream: NodeJS.WriteStream) =>
  new Promise<void>((resolve) => stream.write("", () => resolve()));

// A reader such as `head` that has seen enough is no error of ours: the status is that of a program ended by SIGPIPE.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE") process.exit(141);
  process.exit(reportError(`cannot write to stdout: ${error.message}`));
});
// There is nobody left to tell; the status still says how it ended.
process.stderr.on("error", () => {});

/** Of ends that are ours before the command is through: by Ctrl-C, by a reader that has gone, by SIGTERM, in an error. */
const EARLY_EXIT_STATUSES: readonly number[] = [130, 141, 143, 2];
let isFinished = false;
let isErrorPrinted = false;
let isEventLoopEmpty = false;
process.on("beforeExit", () => {
  isEventLoopEmpty = true;
});
// Node prints what was thrown where nobody catches it, by a timer of a module's.
process.on("uncaughtExceptionMonitor", () => {
  isErrorPrinted = true;
});

// A module of the user's may end the process, or wait for ever: that would be green, or a violation, without a word.
process.on("exit", (status) => {
  if (isFinished || EARLY_EXIT_STATUSES.includes(status)) return;
  process.exitCode = isErrorPrinted
    ? 2
    : reportError(`the process ended before the command was done. ${explainEarlyExit(status)}`);
});
const explainEarlyExit = (status: number): string =>
  isEventLoopEmpty
    ? "A module awaits something at its top level that never happens."
    : `A loaded module or a spec called process.exit(${status}), which it must not do.`;

const status = await run(process.argv.slice(2));
await Promise.all([flush(process.stdout), flush(process.stderr)]);
isFinished = true;
process.exit(status);
