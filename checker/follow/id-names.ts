// Translates between the user's names for ids and the spec's own values.
import { unobserved } from "../../specs/language/mapping.ts";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { requireSync } from "../../specs/language/synchronous.ts";
import { rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import { listIdDomains } from "../model/audit/id-types.ts";
import type { Model } from "../model/definition/model.ts";
import { BoundError, fitsLargerBounds } from "../model/schema/bounds.ts";
import { indexInDomain } from "../model/schema/domain-index.ts";
import { formatScalar, formatSchema, formatUnknown } from "../model/schema/format.ts";
import { memoizeByObject } from "../model/schema/memoize.ts";
import {
  extendsType,
  getMessageSchema,
  isAtom,
  isScalar,
  type MapSchema,
  type ScalarSchema,
  type Schema,
  type Untyped,
} from "../model/schema/schema.ts";

export type NamesByDomain = Readonly<Record<string, readonly string[]>>;
type Fields = Readonly<Record<string, Schema>>;

const getIdDomains = memoizeByObject(listIdDomains);

export class IdNames {
  readonly #byDomain = new Map<string, readonly string[]>();
  /** The user's name for each of the spec's, such as `server1`. */
  readonly #bySpecName = new Map<string, string>();

  constructor(model: Model, given: NamesByDomain) {
    const domains = getIdDomains(model);
    rejectUnknownMembers(
      "the option names",
      given,
      domains.map(({ title }) => title),
    );
    for (const domain of domains) {
      const specNames = domain.values.map((id) => formatScalar(domain, id));
      const names = given[domain.title] ?? specNames;
      const isValid =
        Array.isArray(names) &&
        names.every((name, i) => typeof name === "string" && names.indexOf(name) === i);
      if (!isValid || names.length !== specNames.length)
        throw new SpecError(
          `${domain.title} needs ${specNames.length} different names, got ${formatUnknown(names)}.`,
        );
      this.#byDomain.set(domain.title, [...names]);
      for (const [i, specName] of specNames.entries()) this.#bySpecName.set(specName, names[i]);
    }
  }

  /** Puts the user's names into a text that has the spec's. */
  translate(text: string): string {
    return text.replace(/[\p{L}_][\p{L}\d_-]*\d/gu, (word) => this.#bySpecName.get(word) ?? word);
  }

  /** Converts the arguments of an action, which must all be there. */
  decodeArguments(parameters: Fields, args: unknown, action: string): Record<string, unknown> {
    return this.#decodeFields(parameters, args, action, "argument");
  }

  /** Converts any part of a state. */
  decodeState(variables: Fields, state: unknown): Record<string, unknown> {
    return this.#decodeFields(variables, state, "state", "partial");
  }

  #decodeFields(fields: Fields, value: Untyped, path: string, use: Use): Record<string, unknown> {
    const known = Object.keys(fields);
    if (!isRecord(requireSync(value, path)))
      throw createError(path, `{ ${known.join(", ")} }`, value);
    rejectUnknownMembers(path, value, known);
    const names = use === "partial" ? known.filter((name) => name in value) : known;
    return Object.fromEntries(
      names.map((name) => [name, this.#decode(fields[name], value[name], `${path}.${name}`, use)]),
    );
  }

  #decode(schema: Schema, value: Untyped, path: string, use: Use): unknown {
    if (value === unobserved) return value;
    const memberUse = use === "partial" ? "whole" : use;
    if (isScalar(schema)) return this.#decodeScalar(schema, value, path, memberUse);
    switch (schema.kind) {
      case "record":
      case "ghost":
        return this.#decodeFields(schema.fields, value, path, use);
      case "variants": {
        const { type, ...fields } = Object(value);
        if (!Object.hasOwn(schema.shapes, type))
          throw createError(path, `one of ${formatSchema(schema)}`, value);
        return { type, ...this.#decodeFields(schema.shapes[type], fields, path, use) };
      }
      case "map":
        return this.#decodeMap(schema, value, path);
      case "tuple":
        if (!Array.isArray(value) || value.length !== schema.items.length)
          throw createError(path, formatSchema(schema), value);
        return schema.items.map((item, i) =>
          this.#decode(item, value[i], `${path}[${i}]`, memberUse),
        );
      default: {
        const of = schema.kind === "network" ? getMessageSchema(schema) : schema.of;
        return use === "partial" && isRecord(value)
          ? this.#decodeFacts(of, value, path)
          : this.#decodeMembers(of, value, path, memberUse);
      }
    }
  }

  #decodeScalar(schema: ScalarSchema, value: Untyped, path: string, use: Use): unknown {
    if (extendsType(schema))
      return isAtom(schema, value) ? value : this.#decode(schema.of, value, path, use);
    if (schema.kind === "ids") {
      const names = this.#byDomain.get(schema.title) ?? [];
      if (names.includes(value)) return schema.values[names.indexOf(value)];
      throw createError(path, `one of ${names.map(formatUnknown).join(", ")}`, value);
    }
    if (schema.kind === "subsets") {
      const members = this.#decodeMembers(schema.of!, value, path, use);
      const getIndex = (member: unknown) => indexInDomain(schema.of as ScalarSchema, member);
      return [...new Set(members)].sort((one, other) => getIndex(one) - getIndex(other));
    }
    // Any number in the code's state can be compared, and differs if it is out of range.
    const isObservedNumber =
      use !== "argument" && schema.kind === "range" && typeof value === "number";
    if (isObservedNumber || fitsLargerBounds(schema, value)) return value;
    throw createError(path, formatSchema(schema), value);
  }

  #decodeMembers(of: Schema, value: Untyped, path: string, use: Use): unknown[] {
    if (typeof value !== "object" || value === null || isRecord(value))
      throw createError(path, "a list", value);
    return Array.from(value, (member, i) => this.#decode(of, member, `${path}[${i}]`, use));
  }

  /** Converts `{ has, lacks, size }` or `{ length }`. The matcher rejects other keys. */
  #decodeFacts(of: Schema, facts: object, path: string): object {
    const entries = Object.entries(facts).map(([key, value]) => {
      if (key === "has" || key === "lacks")
        return [key, this.#decodeMembers(of, value, `${path}.${key}`, "whole")];
      if (typeof value !== "number") throw createError(`${path}.${key}`, "a number", value);
      return [key, value];
    });
    return Object.fromEntries(entries);
  }

  #decodeMap({ keys, values }: MapSchema, value: Untyped, path: string): object {
    if (!isRecord(value)) throw createError(path, "an object with some of the map's keys", value);
    const entries = Object.entries(value).map(([name, entry]) => [
      this.#decodeKey(keys, name, path),
      this.#decode(values, entry, `${path}[${name}]`, "partial"),
    ]);
    return Object.fromEntries(entries);
  }

  #decodeKey(keys: ScalarSchema, name: string, path: string): unknown {
    if (keys.kind === "range" && /^-?\d+$/.test(name)) {
      if (indexInDomain(keys, Number(name)) >= 0) return name;
      if (fitsLargerBounds(keys, Number(name)))
        throw new BoundError(`${path}[${name}] is outside ${keys.title}. Use larger constants.`);
    }
    const known = keys.values
      .map((key) => formatScalar(keys, key))
      .map((text) => this.#bySpecName.get(text) ?? text);
    if (known.includes(name)) return keys.values[known.indexOf(name)];
    throw new SpecError(`${path} has no key "${name}"; ${suggestion(name, known, "keys")}`);
  }
}

/** A value is part of an argument, or observed state whose fields may or may not be left out. */
type Use = "argument" | "partial" | "whole";

const isRecord = (value: unknown): boolean =>
  typeof value === "object" && value !== null && !(Symbol.iterator in value);

const createError = (path: string, expected: string, value: unknown): SpecError =>
  new SpecError(`${path}: expected ${expected}, got ${formatUnknown(value)}.`);
