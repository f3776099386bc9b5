// A guard, an effect or a property that goes round for ever holds the thread: no limit on time, and no Ctrl-C, would end it.
import { url } from "node:inspector";
import { Script } from "node:vm";

/** What is waited for takes some milliseconds; making room for many millions of states, or collecting garbage, some seconds. */
export const WATCHDOG_MS = 60_000;

/** It was ended where it was: no `finally` was run. */
export class WatchdogTimeout extends Error {
  override name = "NeverCameBack";

  constructor(patience: number) {
    super(
      `has run for ${patience / 1_000} seconds without returning. Does it contain an endless loop?`,
    );
  }
}

/** It was ended where it was, too, though it had hardly run: the process was suspended, or others had the processors. */
export class Suspended extends Error {
  override name = "Suspended";
}

/** Whoever ran for less of the time than this has not had its time. */
const MIN_CPU_SHARE = 0.05;

const TASK_KEY = Symbol.for("quorate: what is waited for");
/** The script's own: a test runner may have given this module another. */
const scriptGlobal = new Script("globalThis").runInThisContext() as Record<
  symbol,
  (() => unknown) | undefined
>;
const callTask = new Script(`globalThis[Symbol.for(${JSON.stringify(Symbol.keyFor(TASK_KEY))})]()`);

/**
 * Runs it, and throws NeverCameBack when that takes so many milliseconds, or Suspended when the process did not run meanwhile;
 * for as long as it takes where someone may be debugging.
 */
export const runWithWatchdog = <T>(run: () => T, patience = WATCHDOG_MS): T => {
  if (url() !== undefined) return run();
  const outer = scriptGlobal[TASK_KEY];
  scriptGlobal[TASK_KEY] = run;
  const before = process.cpuUsage();
  try {
    return callTask.runInThisContext({ timeout: patience }) as T;
  } catch (error) {
    if (!isTimeout(error)) throw error;
    const { user, system } = process.cpuUsage(before);
    throw (user + system) / 1_000 < MIN_CPU_SHARE * patience
      ? new Suspended()
      : new WatchdogTimeout(patience);
  } finally {
    scriptGlobal[TASK_KEY] = outer;
  }
};

const isTimeout = (error: unknown): boolean =>
  (error as { readonly code?: unknown } | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT";
