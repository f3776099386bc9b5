import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Loose } from "../definition/model.ts";
import type { ScalarSchema } from "../definition/schema.ts";
import { domainText } from "./show.ts";

/** A part of the state was asked for what it does not have. Where the part stands is found out when the error is told. */
export class Misread extends SpecError {
  readonly #part: unknown;
  readonly #told: (path: string) => string;

  constructor(part: unknown, told: (path: string) => string, path = "") {
    super(told(path));
    this.#part = part;
    this.#told = told;
  }

  /** The message, with the place of the part in one of these states. */
  within(states: readonly unknown[]): string {
    for (const state of states) {
      const path = pathTo(this.#part, state, "");
      if (path !== undefined) return this.#told(path);
    }
    return this.message;
  }
}

export const SIZE_HINT =
  "Use equal(a, b) to compare maps: isDeepStrictEqual asks them for their size.";

export const noSuchKey =
  (keys: ScalarSchema, name: string) =>
  (path: string): string =>
    `${path || "a map"} has no key ${name}. It has one value for each of ${domainText(keys)}.${name === "size" ? ` ${SIZE_HINT}` : ""}`;

/** Without a path it is the state itself. */
export const noSuchField =
  (name: string, fields: readonly string[]) =>
  (path: string): string =>
    path
      ? `${path} has no field ${name}; ${suggestion(name, fields, "fields")}`
      : `the state has no variable ${name}; ${suggestion(name, fields, "variables")}`;

export const VERBS =
  "Sets have add, remove, clear and assign; networks add, or send, consume and reply; both has, size, every, some, filter and count, and [...all] is an array";

export const noSuchVerb =
  (name: string, collection: string) =>
  (path: string): string =>
    `${path || collection} has no ${name}. ${VERBS}.`;

/** By the prototype of each part of a state that has parts of its own: how one of these is called. */
export const PARTS = new WeakMap<object, (path: string, name: string) => string>();

const pathTo = (part: unknown, whole: Loose, path: string): string | undefined => {
  if (whole === part) return path;
  const nameOfPart =
    typeof whole === "object" && whole !== null && PARTS.get(Object.getPrototypeOf(whole));
  if (!nameOfPart) return undefined;
  for (const name of Object.keys(whole)) {
    const found = pathTo(part, whole[name], nameOfPart(path, name));
    if (found !== undefined) return found;
  }
  return undefined;
};
