import type { AnyInstance } from "./exports.ts";
import { listenForInterrupt } from "./interrupt.ts";
import { createStatusLine, type StatusLine } from "./status-line.ts";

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
