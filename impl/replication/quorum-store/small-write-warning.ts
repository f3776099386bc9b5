// Warns a program that calls `cas` on a key after a write that the `cas` may miss. The nodes cannot
// warn, because in the harmful case those that serve the `cas` know nothing of the write.
import type { KeyCommand, Result } from "./schema.ts";

/** Beyond this, the client forgets the keys that it wrote first. */
const MAX_KEYS = 10_000;

type Request = Pick<KeyCommand, "key" | "r">;
type Call = (request: Request, ...rest: unknown[]) => Promise<Result>;
type Calls = Readonly<Record<"put" | "delete" | "cas", Call>>;

/** Wraps a client's methods, so that they emit one process warning with the line of such a call. */
export const warnAfterSmallWrites = (client: object): object => {
  const calls = client as Calls;
  const minReads = new Map<string, number>();
  let hasWarned = false;

  const noteResult = (request: Request, result: Result): Result => {
    if (result.type !== "written" && result.type !== "different") return result;
    minReads.delete(request.key);
    if (result.type === "written" && result.minRead !== undefined)
      minReads.set(request.key, result.minRead);
    if (minReads.size > MAX_KEYS) minReads.delete(minReads.keys().next().value as string);
    return result;
  };
  const noting =
    (call: Call): Call =>
    (request, ...rest) =>
      call(request, ...rest).then((result) => noteResult(request, result));

  const cas: Call = (request, ...rest) => {
    // A missing request is left for the node to refuse.
    const minRead = minReads.get(request?.key);
    if (!hasWarned && minRead !== undefined && (request.r ?? 0) < minRead) {
      hasWarned = true;
      process.emitWarning(
        `quorum-store: the last write of ${JSON.stringify(request.key)} named so small a w that this cas may miss it and erase it. Pass r: ${minRead} to the cas, or leave w out of the write.`,
        { detail: findCallSite(cas) },
      );
    }
    return noting(calls.cas)(request, ...rest);
  };
  return { ...calls, put: noting(calls.put), delete: noting(calls.delete), cas };
};

/** Returns the line of the stack trace that has called `callee`. */
const findCallSite = (callee: Call): string | undefined => {
  const trace: { stack?: string } = {};
  Error.captureStackTrace(trace, callee);
  return trace.stack?.split("\n")[1];
};
