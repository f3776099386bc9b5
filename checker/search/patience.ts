// A guard, an effect or a property that goes round for ever holds the thread: no limit on time, and no Ctrl-C, would end it.
import { url } from "node:inspector";
import { Script } from "node:vm";

/** What is waited for takes some milliseconds; making room for many millions of states, or collecting garbage, some seconds. */
export const PATIENCE = 60_000;

/** It was ended where it was: no `finally` was run. */
export class NeverCameBack extends Error {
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
const LEAST_SHARE = 0.05;

const WORK = Symbol.for("quorate: what is waited for");
/** The script's own: a test runner may have given this module another. */
const shared = new Script("globalThis").runInThisContext() as Record<
  symbol,
  (() => unknown) | undefined
>;
const work = new Script(`globalThis[Symbol.for(${JSON.stringify(Symbol.keyFor(WORK))})]()`);

/**
 * Runs it, and throws NeverCameBack when that takes so many milliseconds, or Suspended when the process did not run meanwhile;
 * for as long as it takes where someone may be debugging.
 */
export const patiently = <T>(run: () => T, patience = PATIENCE): T => {
  if (url() !== undefined) return run();
  const outer = shared[WORK];
  shared[WORK] = run;
  const before = process.cpuUsage();
  try {
    return work.runInThisContext({ timeout: patience }) as T;
  } catch (error) {
    if (!isTimeout(error)) throw error;
    const { user, system } = process.cpuUsage(before);
    throw (user + system) / 1_000 < LEAST_SHARE * patience
      ? new Suspended()
      : new NeverCameBack(patience);
  } finally {
    shared[WORK] = outer;
  }
};

const isTimeout = (error: unknown): boolean =>
  (error as { readonly code?: unknown } | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT";
