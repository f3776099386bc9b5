// Handlers and state machines must be synchronous. Code after an `await` would run when the step is
// over: its messages and records would be lost, and it would change the state behind the log's
// back.

type Callback = (...args: unknown[]) => unknown;

const ADVICE = "but it must be synchronous. Remove async and await.";

/** Returns the result of a callback unchanged. @throws TypeError if it is a promise. */
export const requireSync = <T>(result: T, callback: string): T => {
  if (
    typeof result !== "object" ||
    result === null ||
    typeof (result as { then?: unknown }).then !== "function"
  )
    return result;
  // An unhandled rejection would end the process before the clearer error is reported.
  (result as unknown as PromiseLike<unknown>).then(undefined, () => {});
  throw new TypeError(`${callback} returned a promise, ${ADVICE}`);
};

/**
 * Rejects `async` functions in a declaration, or in a group of it such as `receive`, before any of
 * them runs.
 */
export const rejectAsyncFunctions = (owner: string, declaration: object): void => {
  mapCallbacks(declaration, (callback, name) => {
    if (/^\[object Async(Generator)?Function\]$/.test(Object.prototype.toString.call(callback)))
      throw new TypeError(`${owner}: ${name} is an async function, ${ADVICE}`);
    return callback;
  });
};

/**
 * Copies handlers so that each throws instead of returning a promise, which a function can do
 * without being `async`.
 */
export const guardHandlers = <T extends object>(owner: string, handlers: T): T =>
  mapCallbacks(handlers, (callback, name) => {
    const label = `${owner}: ${name}`;
    return function (this: unknown, ...args) {
      return requireSync(callback.apply(this, args), label);
    };
  });

/** The fields of a protocol or state machine that hold several callbacks. */
const GROUPS = [
  "apply",
  "receive",
  "serve",
  "expire",
  "parts",
  "pages",
  "stopping",
  "checks",
  "repeats",
  "snapshot",
];

const mapCallbacks = <T extends object>(
  declaration: T,
  replace: (callback: Callback, name: string) => Callback,
  prefix = "",
): T =>
  Object.fromEntries(
    Object.entries(declaration).map(([name, value]) => {
      if (typeof value === "function") return [name, replace(value, prefix + name)];
      const isGroup =
        prefix === "" && GROUPS.includes(name) && typeof value === "object" && value !== null;
      return [name, isGroup ? mapCallbacks(value, replace, `${name}.`) : value];
    }),
  ) as T;
