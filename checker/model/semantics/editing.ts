// What an effect assigns is watched. A draft forgets that a part was assigned to itself, or replaced and put back: nothing has
// changed then. To the compiled engine such a part is no value that could be assigned, and one spec means the same to both.
// Nor does a draft refuse to be asked for what the state does not have.
import { SpecError } from "../../../specs/language/spec-error.ts";
import { isAskedOfAll } from "../../../specs/language/strict.ts";
import type { Loose } from "../definition/model.ts";
import { isScalar, type RecordSchema, type Schema } from "../definition/schema.ts";
import { hasObjectValues, unwrapElements, withInternedElements } from "./interned-elements.ts";
import { Misread, noSuchField, noSuchKey } from "./misread.ts";
import { domainText, nameOf } from "./show.ts";
import { normalize } from "./values.ts";

const ADVICE: Readonly<Record<string, string>> = {
  record: "assign its fields one by one",
  ghost: "assign its fields one by one",
  map: "change what it holds, key by key",
  set: "use add, remove, clear or assign",
  network: "use its verbs",
};

/** Lists are assigned, and so are maps of values and of lists. All else that holds something is edited in place. */
const isEdited = (schema: Schema): boolean =>
  Object.hasOwn(ADVICE, schema.kind) &&
  (schema.kind !== "map" || Object.hasOwn(ADVICE, schema.values.kind));

const isValue = (schema: Schema): boolean =>
  isScalar(schema) || schema.kind === "tuple" || schema.kind === "variants";

export const replaced = (path: string, kind: string): SpecError =>
  new SpecError(
    `${path} was replaced. A ${kind === "ghost" ? "record" : kind} is edited in place: ${ADVICE[kind]}.`,
  );

/** What the effect can name: the state, a record, a map, a set or a network in it. */
export class Part {
  readonly schema: Schema;
  readonly path: string;
  readonly #parts = new Map<PropertyKey, Part | undefined>();

  constructor(schema: Schema, path = "") {
    this.schema = schema;
    this.path = path;
  }

  /** The part of that name, if there is one. */
  at(name: PropertyKey): Part | undefined {
    if (typeof name === "symbol") return undefined;
    if (!this.#parts.has(name)) this.#parts.set(name, this.#find(name));
    return this.#parts.get(name);
  }

  #find(name: string | number): Part | undefined {
    const { schema, path } = this;
    if (isScalar(schema)) return undefined;
    let part: Part | undefined;
    if (
      (schema.kind === "record" || schema.kind === "ghost") &&
      Object.hasOwn(schema.fields, name)
    ) {
      part = new Part(schema.fields[name], path ? `${path}.${name}` : `${name}`);
    } else if (schema.kind === "map") {
      const key = schema.keys.values.find((each) => String(each) === name);
      if (key !== undefined) part = new Part(schema.values, `${path}[${nameOf(schema.keys, key)}]`);
    }
    return part;
  }

  /** The same, if it is one that is edited in place. */
  editedAt(name: PropertyKey): Part | undefined {
    const part = this.at(name);
    return part && isEdited(part.schema) ? part : undefined;
  }

  /** Whether it is asked for what it holds by name. */
  get hasNames(): boolean {
    return ["record", "ghost", "map"].includes(this.schema.kind);
  }

  /** Whether the schema has it, though an effect may just now have deleted it. */
  has(name: string): boolean {
    const { schema } = this;
    if (schema.kind === "map") return schema.keys.values.some((key) => String(key) === name);
    return Object.hasOwn((schema as RecordSchema).fields, name);
  }

  misread(name: string): Misread {
    const { schema, path } = this;
    if (schema.kind === "map") return new Misread(undefined, noSuchKey(schema.keys, name), path);
    return new Misread(
      undefined,
      noSuchField(name, Object.keys((schema as RecordSchema).fields)),
      path,
    );
  }
}

const isUnknown = (draft: object, part: Part, name: PropertyKey): name is string =>
  typeof name === "string" && !(name in draft) && !part.has(name);

/** What an effect has set, and the schema does not have. */
export const stranger = (schema: Schema, path: string, name: string): SpecError => {
  if (schema.kind === "map")
    return new SpecError(
      `${path} was given the key ${name}. It has one value for each of ${domainText(schema.keys)}: assign to its keys one by one.`,
    );
  const names = Object.keys((schema as RecordSchema).fields).join(", ");
  return new SpecError(
    `${path && `${path}.`}${name} was assigned, but there is no such ${path ? "field" : "variable"}; the ${path ? "fields" : "variables"} are ${names}.`,
  );
};

/** One effect's edits. */
export class Editing {
  readonly #faces = new Map<unknown, Loose>();
  readonly #drafts = new Map<unknown, unknown>();
  #replaced: Part | undefined;

  /** The draft as the effect is given it: all that it assigns goes through here. */
  watch(draft: Loose, part: Part): Loose {
    const known = this.#faces.get(draft);
    if (known) return known;
    // What a proxy answers is checked against its target, and to ask a draft of itself takes long: the target is an empty one.
    const face: Loose = new Proxy(Array.isArray(draft) ? [] : {}, {
      get: (_, name) => {
        const value = draft[name];
        if (value === undefined && isUnknown(draft, part, name) && !isAskedOfAll(name))
          throw part.misread(name);
        const inner = typeof value === "object" && value !== null ? part.at(name) : undefined;
        return inner === undefined ? value : this.#expose(value, inner);
      },
      set: (_, name, value) => {
        if (isUnknown(draft, part, name)) throw stranger(part.schema, part.path, name);
        this.#replaced ??= part.editedAt(name);
        const inner = part.schema.kind === "map" ? undefined : part.at(name);
        if (inner !== undefined && isValue(inner.schema))
          return Reflect.set(draft, name, normalize(inner.schema, value));
        return Reflect.set(draft, name, this.#drafts.get(value) ?? unwrapElements(value));
      },
      has: (_, name) => Reflect.has(draft, name),
      ownKeys: () => Reflect.ownKeys(draft),
      getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(draft, name),
      deleteProperty: (_, name) => Reflect.deleteProperty(draft, name),
      defineProperty: (_, name, descriptor) => Reflect.defineProperty(draft, name, descriptor),
      getPrototypeOf: () => Reflect.getPrototypeOf(draft),
      setPrototypeOf: (_, prototype) => Reflect.setPrototypeOf(draft, prototype),
      preventExtensions: () => {
        throw new SpecError(
          `the effect freezes ${part.path || "the state"}, which is there to be edited. Freeze copies alone.`,
        );
      },
    });
    this.#faces.set(draft, face);
    this.#drafts.set(face, draft);
    return face;
  }

  /** What the effect gets when it reads a part. Immutable values are interned, not drafts, so that === compares them. */
  #expose(value: object, part: Part): unknown {
    const { schema } = part;
    if (part.hasNames) return this.watch(value, part);
    if (schema.kind === "list")
      return hasObjectValues(schema.of) ? withInternedElements(value, schema.of) : value;
    return isValue(schema) ? normalize(schema, value) : value;
  }

  /** Refuses what was assigned, if the schema alone found nothing amiss. */
  refuse(): void {
    if (this.#replaced) throw replaced(this.#replaced.path, this.#replaced.schema.kind);
  }
}
