// Finds the parts of a value that would not survive being stored or sent as JSON.
import { MAX_DEPTH } from "../runtime/tcp/payload.ts";

export type Path = readonly (string | number)[];

/** Formats a path as code would access it, such as `state.jobs[0]["due date"]`. */
export const formatPath = (root: string, path: Path): string =>
  root + path.map(formatStep).join("");

const MAX_SHOWN_KEY_LENGTH = 80;

const formatStep = (step: string | number): string => {
  if (typeof step === "number") return `[${step}]`;
  const key = step.slice(0, MAX_SHOWN_KEY_LENGTH);
  return /^[A-Za-z_$][\w$]*$/.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
};

/** Says what a value is if JSON would change it, not counting its parts. */
export const describeNonJson = (value: unknown): string | undefined => {
  switch (typeof value) {
    case "string":
    case "boolean":
      return undefined;
    case "number":
      return Number.isFinite(value) ? undefined : String(value);
    case "object": {
      if (value === null || Array.isArray(value)) return undefined;
      // This also accepts plain objects of another realm.
      const prototype: unknown = Object.getPrototypeOf(value);
      if (prototype === Object.prototype || prototype === null) return undefined;
      if (Object.getPrototypeOf(prototype) === null) return undefined;
      return `an instance of ${value.constructor?.name ?? "a class"}`;
    }
    case "undefined":
      return "undefined";
    default:
      return `a ${typeof value}`;
  }
};

/** Deeper values are almost certainly cycles, and could overflow the stack. */
export const MAX_JSON_DEPTH = 1_000;

/** Leaves room for the message around a value. */
const MAX_SENT_DEPTH = MAX_DEPTH.message - 2;

/**
 * Describes the first part of a value that cannot be sent, such as `result.total is NaN`. A field
 * that is undefined counts as absent.
 */
export const findJsonProblem = (value: unknown, root: string): string | undefined => {
  const problem = findProblem(value, 0);
  return problem && `${formatPath(root, problem.path.reverse().slice(0, 20))} is ${problem.what}`;
};

interface Problem {
  readonly what: string;
  /** From the innermost step outward. */
  readonly path: (string | number)[];
}

const findProblem = (value: unknown, depth: number): Problem | undefined => {
  if (typeof value === "string")
    return isWellFormed(value) ? undefined : { what: "not valid Unicode", path: [] };
  const what = depth > MAX_SENT_DEPTH ? "nested too deeply" : describeNonJson(value);
  if (what !== undefined) return { what, path: [] };
  if (typeof value !== "object" || value === null) return undefined;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) {
      const problem = findProblem(value[index], depth + 1);
      if (problem?.path.push(index)) return problem;
    }
    return undefined;
  }
  for (const name in value) {
    if (name === "__proto__" || !isWellFormed(name))
      return { what: "under a key that cannot be sent", path: [name] };
    const field = (value as Record<string, unknown>)[name];
    const problem = field === undefined ? undefined : findProblem(field, depth + 1);
    if (problem?.path.push(name)) return problem;
  }
  return undefined;
};

/** Node 20 has this method, but the language version that we compile for does not declare it. */
export const isWellFormed = (text: string): boolean =>
  (text as unknown as { isWellFormed(): boolean }).isWellFormed();
