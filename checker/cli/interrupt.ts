import { createStatusLine, type StatusLine } from "./status-line.ts";
import type { AnyInstance } from "./targets/module-exports.ts";

/** By the signal, the status of a program that it has ended. SIGTERM is what a limit on the time of a CI job sends. */
const SIGNAL_EXIT_STATUS = { SIGINT: 130, SIGTERM: 143 } as const;
const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/**
 * Ctrl-C, once: the search ends with what it has covered, and nothing further is started. Twice: at once, with the status of a
 * program ended by a signal. SIGTERM is taken alike.
 */
export const listenForInterrupt = (
  say: (line: string) => void,
): { readonly signal: AbortSignal; readonly release: () => void } => {
  const controller = new AbortController();
  const listeners = SIGNALS.map((name) => ({
    name,
    onSignal: () => {
      if (controller.signal.aborted) process.exit(SIGNAL_EXIT_STATUS[name]);
      say("interrupted: ending with what is covered so far; once more to leave at once");
      controller.abort();
    },
  }));
  for (const { name, onSignal } of listeners) process.on(name, onSignal);
  const release = () => {
    for (const { name, onSignal } of listeners) process.off(name, onSignal);
  };
  return { signal: controller.signal, release };
};

interface ProgressContext {
  readonly signal: AbortSignal;
  readonly status: StatusLine;
}

/** Takes the targets in turn until Ctrl-C, after which those that are left are named and not begun. */
export const runEachTarget = <I extends AnyInstance>(
  targets: readonly I[],
  take: (target: I, turn: ProgressContext) => Promise<void>,
): Promise<{ readonly interrupted: boolean }> =>
  runUntilInterrupted(targets, async (turn) => {
    let begun = 0;
    for (const target of targets) {
      if (turn.signal.aborted) break;
      begun++;
      await take(target, turn);
    }
    return begun;
  });

/** The same of whoever takes the targets as he likes, in their order, and says how many were begun. */
export const runUntilInterrupted = async (
  targets: readonly AnyInstance[],
  takeAll: (turn: ProgressContext) => Promise<number>,
): Promise<{ readonly interrupted: boolean }> => {
  const status = createStatusLine(process.stderr);
  const say = (line: string) => {
    status.clear();
    process.stderr.write(`${line}\n`);
  };
  const { signal, release } = listenForInterrupt(say);
  const begun = await takeAll({ signal, status });
  release();
  status.clear();
  if (begun < targets.length)
    say(`not started: ${targets.slice(begun).map(formatTargetName).join(", ")}`);
  return { interrupted: signal.aborted };
};

const formatTargetName = (instance: AnyInstance & { readonly mutant?: string }): string =>
  instance.mutant === undefined ? instance.target : `${instance.target} "${instance.mutant}"`;
