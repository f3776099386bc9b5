import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { AnySpec, Instance, Mutant } from "../../../specs/language/index.ts";
import { createDefinitionFinder } from "./definitions.ts";

const PACKAGE_ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const isInternal = (path: string): boolean =>
  path.startsWith(join(PACKAGE_ROOT, "checker/")) ||
  path.startsWith(join(PACKAGE_ROOT, "specs/language/")) ||
  path.startsWith("node:");
/** Behind these stands no recipe, but whoever asked for the check. */
const CHECKER_ENTRY_FILES =
  /[/\\]checker[/\\](model[/\\]call-spec|check[/\\]check|simulate[/\\]simulate)\.[jt]s$/;

/** Where an error came from, as a person would look it up: `lease.ts:29`; undefined where nothing tells. */
export type ErrorLocator = (message: string, stack: string | undefined) => string | undefined;

/** The author's own line in which it was thrown; of what an effect wrote, and was refused later, the action. */
export const createErrorLocator = (
  instance: Instance<AnySpec>,
  module: string | undefined,
  cwd: string,
): ErrorLocator => {
  const actions = createDefinitionFinder(module, instance.spec, cwd, ["actions"]);
  return (message, stack) => {
    const thrown = findThrowLocation(stack, cwd);
    if (thrown !== undefined) return thrown;
    const action = findActionInMessage(message, instance);
    return action === undefined ? undefined : actions(action)?.at;
  };
};

/** The line in which it was thrown, as far as that is not ours. */
export const findThrowLocation = (stack: string | undefined, cwd: string): string | undefined => {
  const frame = findUserFrame(stack);
  return frame && `${shortenPath(frame.path, cwd)}:${frame.line}`;
};

/** The author's file from which a function of the language was called. */
export const findCallerFile = (stack: string | undefined): string | undefined =>
  findUserFrame(stack)?.path;

/** A line of a stack trace. Its path may contain parentheses, as `C:\Program Files (x86)` does. */
const STACK_FRAME =
  /^\s+at (?!.*\(eval at )(?:.*? \()??((?:file:\/\/|[/\\]|[A-Za-z]:\\|node:).*?):(\d+):\d+\)?$/gm;

/** The innermost call of a recipe. */
const findUserFrame = (
  stack = "",
): { readonly path: string; readonly line: string } | undefined => {
  for (const [, place, line] of stack.matchAll(STACK_FRAME)) {
    const file = place.replace(/[?#].*$/, "");
    const path = file.startsWith("file:") ? fileURLToPath(file) : file;
    if (CHECKER_ENTRY_FILES.test(path)) return undefined;
    if (!isInternal(path) && !/[/\\]node_modules[/\\]/.test(path.replace(PACKAGE_ROOT, "")))
      return { path, line };
  }
  return undefined;
};

/** The action that the message begins with; of a mutant only one that the mistake leaves alone, since its text is found. */
const findActionInMessage = (
  message: string,
  { spec, ...instance }: Instance<AnySpec>,
): string | undefined => {
  const action = message.startsWith(`${spec.name}.`)
    ? /^(\w+)[( ]/.exec(message.slice(spec.name.length + 1))?.[1]
    : undefined;
  if (action === undefined || !Object.hasOwn(spec.actions, action)) return undefined;
  const { base } = instance as Partial<Mutant<AnySpec>>;
  return base === undefined || base.spec.actions[action] === spec.actions[action]
    ? action
    : undefined;
};

const shortenPath = (path: string, cwd: string): string => {
  const from = relative(cwd, path);
  return from.startsWith("..") ? path : from;
};
