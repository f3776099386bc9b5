import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { formatSchema } from "../schema/format.ts";
import type { ScalarSchema, Untyped } from "../schema/schema.ts";

/** A part of the state was asked for what it does not have. Where the part stands is found out when the error is told. */
export class StateReadError extends SpecError {
  readonly #part: unknown;
  readonly #told: (path: string) => string;

  constructor(part: unknown, told: (path: string) => string, path = "") {
    super(told(path));
    this.#part = part;
    this.#told = told;
  }

  /** The message, with the place of the part in one of these states. */
  messageIn(states: readonly unknown[]): string {
    for (const state of states) {
      const path = findPath(this.#part, state, "");
      if (path !== undefined) return this.#told(path);
    }
    return this.message;
  }
}

export const SIZE_HINT =
  "Use equal(a, b) to compare maps: isDeepStrictEqual asks them for their size.";

export const describeUnknownKey =
  (keys: ScalarSchema, name: string) =>
  (path: string): string =>
    `${path || "a map"} has no key ${name}. It has one value for each of ${formatSchema(keys)}.${name === "size" ? ` ${SIZE_HINT}` : ""}`;

/** Without a path it is the state itself. */
export const describeUnknownField =
  (name: string, fields: readonly string[]) =>
  (path: string): string =>
    path
      ? `${path} has no field ${name}; ${suggestion(name, fields, "fields")}`
      : `the state has no variable ${name}; ${suggestion(name, fields, "variables")}`;

export const COLLECTION_METHODS_HINT =
  "Sets have add, remove, clear and assign; networks add, or send, consume and reply; both has, size, every, some, filter and count, and [...all] is an array";

export const describeUnknownMethod =
  (name: string, collection: string) =>
  (path: string): string =>
    `${path || collection} has no ${name}. ${COLLECTION_METHODS_HINT}.`;

/** By the prototype of each part of a state that has parts of its own: how one of these is called. */
export const PATH_FORMATTERS = new WeakMap<object, (path: string, name: string) => string>();

const findPath = (part: unknown, whole: Untyped, path: string): string | undefined => {
  if (whole === part) return path;
  const nameOfPart =
    typeof whole === "object" &&
    whole !== null &&
    PATH_FORMATTERS.get(Object.getPrototypeOf(whole));
  if (!nameOfPart) return undefined;
  for (const name of Object.keys(whole)) {
    const found = findPath(part, whole[name], nameOfPart(path, name));
    if (found !== undefined) return found;
  }
  return undefined;
};
