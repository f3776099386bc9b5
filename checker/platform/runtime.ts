// The checker's interface to Node's runtime. Its interface to the file system is in files.ts.
//
// A bundler that targets browsers replaces `x.ts` with `x.browser.ts`, as the `browser` field of
// package.json tells it to. Node and test runners ignore that field, even if they emulate a DOM.
import crypto from "node:crypto";
import { url } from "node:inspector";
import { syncBuiltinESMExports } from "node:module";
import { styleText } from "node:util";
import { Script } from "node:vm";

/** Lets timers, I/O and abort signals run. */
export const yieldToEventLoop = (): Promise<void> =>
  new Promise((resolve) => setImmediate(resolve));

/** The CPU time that the process has used. */
export const getCpuTimeMs = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
};

/** Lets an audit replace the random functions of `node:crypto`. */
export const cryptoModule: { exports: object; updateImports(): void } | undefined = {
  exports: crypto,
  updateImports: syncBuiltinESMExports,
};

/** Always adds the terminal's escape codes, because the checks in `styleText` vary by version. */
export const colorText = (color: "green" | "red" | "yellow" | "dim", text: string): string =>
  styleText(color, text, { validateStream: false });

const TASK_KEY = Symbol.for("quorate.watchdog.task");
/** The global object that the script sees. A test runner may give this module a different one. */
const scriptGlobal = new Script("globalThis").runInThisContext() as Record<
  symbol,
  (() => unknown) | undefined
>;
const callTask = new Script(`globalThis[Symbol.for(${JSON.stringify(Symbol.keyFor(TASK_KEY))})]()`);

/**
 * Terminates synchronous code after `timeoutMs`, and then throws what `createError` returns. There
 * is no timeout while a debugger may be attached.
 */
export const runWithTimeout = <T>(run: () => T, timeoutMs: number, createError: () => Error): T => {
  if (url() !== undefined) return run();
  const outerTask = scriptGlobal[TASK_KEY];
  scriptGlobal[TASK_KEY] = run;
  try {
    return callTask.runInThisContext({ timeout: timeoutMs }) as T;
  } catch (error) {
    throw isTimeout(error) ? createError() : error;
  } finally {
    scriptGlobal[TASK_KEY] = outerTask;
  }
};

const isTimeout = (error: unknown): boolean =>
  (error as { readonly code?: unknown } | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT";
