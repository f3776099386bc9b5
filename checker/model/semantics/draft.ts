// What an effect assigns is watched. A draft forgets that a part was assigned to itself, or replaced and put back: nothing has
// changed then. To the compiled engine such a part is no value that could be assigned, and one spec means the same to both.
// Nor does a draft refuse to be asked for what the state does not have.

import { SpecError } from "../../../specs/language/spec-error.ts";
import { isProbedName } from "../../../specs/language/strict.ts";
import { formatScalar, formatSchema } from "../schema/format.ts";
import { isScalar, type RecordSchema, type Schema, type Untyped } from "../schema/schema.ts";
import { normalize } from "../schema/values.ts";
import { describeUnknownField, describeUnknownKey, StateReadError } from "../state/read-errors.ts";

// An effect may put a literal into a list and read it back. Both engines then hand out the interned value.

const SEARCHES: ReadonlySet<PropertyKey> = new Set(["includes", "indexOf", "lastIndexOf"]);

const targets = new WeakMap<object, object>();
const proxies = new WeakMap<object, object>();

/** Whether some values of this type are objects. */
export const hasObjectValues = (schema: Schema): boolean =>
  !isScalar(schema) ||
  schema.kind === "subsets" ||
  (schema.kind === "optional" && hasObjectValues(schema.of as Schema));

/** Wraps a list, or a map of values, that an effect edits, so that reading an element gives the interned value. */
export const withInternedElements = <T extends object>(container: T, element: Schema): T => {
  // A proxy may not answer differently from a frozen target. Nothing can be written to one, so a copy will do.
  if (Object.isFrozen(container)) return internedCopy(container, element);
  const known = proxies.get(container);
  if (known) return known as T;
  const proxy = new Proxy(container, {
    get: (target: Untyped, name) => {
      const value = target[name];
      if (typeof value === "object" && value !== null && typeof name === "string") {
        const interned = normalize(element, value);
        return interned === value || Object.isFrozen(target) ? value : interned;
      }
      if (typeof value !== "function" || !SEARCHES.has(name)) return value;
      return (sought: unknown, ...rest: unknown[]) =>
        value.call(proxy, normalize(element, sought), ...rest);
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  }) as T;
  targets.set(proxy, container);
  proxies.set(container, proxy);
  return proxy;
};

const internedCopy = <T extends object>(container: T, element: Schema): T => {
  const entries = Object.entries(container).map(([key, value]) => [key, normalize(element, value)]);
  const copy = Object.freeze(
    Object.assign(Array.isArray(container) ? [] : {}, Object.fromEntries(entries)),
  );
  targets.set(copy, container);
  return copy;
};

/** The container behind such a wrapper. Any other value is returned as it is. */
export const unwrapElements = <T>(value: T): T =>
  (targets.get(value as object) as T | undefined) ?? value;

const EDIT_ADVICE: Readonly<Record<string, string>> = {
  record: "assign its fields one by one",
  ghost: "assign its fields one by one",
  map: "change what it holds, key by key",
  set: "use add, remove, clear or assign",
  network: "use its verbs",
};

/** Lists are assigned, and so are maps of values and of lists. All else that holds something is edited in place. */
const isEditedInPlace = (schema: Schema): boolean =>
  Object.hasOwn(EDIT_ADVICE, schema.kind) &&
  (schema.kind !== "map" || Object.hasOwn(EDIT_ADVICE, schema.values.kind));

const isImmutable = (schema: Schema): boolean =>
  isScalar(schema) || schema.kind === "tuple" || schema.kind === "variants";

export const createReplacedError = (path: string, kind: string): SpecError =>
  new SpecError(
    `${path} was replaced. A ${kind === "ghost" ? "record" : kind} is edited in place: ${EDIT_ADVICE[kind]}.`,
  );

/** What the effect can name: the state, a record, a map, a set or a network in it. */
export class DraftPath {
  readonly schema: Schema;
  readonly path: string;
  readonly #parts = new Map<PropertyKey, DraftPath | undefined>();

  constructor(schema: Schema, path = "") {
    this.schema = schema;
    this.path = path;
  }

  /** The part of that name, if there is one. */
  at(name: PropertyKey): DraftPath | undefined {
    if (typeof name === "symbol") return undefined;
    if (!this.#parts.has(name)) this.#parts.set(name, this.#find(name));
    return this.#parts.get(name);
  }

  #find(name: string | number): DraftPath | undefined {
    const { schema, path } = this;
    if (isScalar(schema)) return undefined;
    let part: DraftPath | undefined;
    if (
      (schema.kind === "record" || schema.kind === "ghost") &&
      Object.hasOwn(schema.fields, name)
    ) {
      part = new DraftPath(schema.fields[name], path ? `${path}.${name}` : `${name}`);
    } else if (schema.kind === "map") {
      const key = schema.keys.values.find((each) => String(each) === name);
      if (key !== undefined)
        part = new DraftPath(schema.values, `${path}[${formatScalar(schema.keys, key)}]`);
    }
    return part;
  }

  /** The same, if it is one that is edited in place. */
  editedAt(name: PropertyKey): DraftPath | undefined {
    const part = this.at(name);
    return part && isEditedInPlace(part.schema) ? part : undefined;
  }

  /** Whether it is asked for what it holds by name. */
  get hasNamedParts(): boolean {
    return ["record", "ghost", "map"].includes(this.schema.kind);
  }

  /** Whether the schema has it, though an effect may just now have deleted it. */
  has(name: string): boolean {
    const { schema } = this;
    if (schema.kind === "map") return schema.keys.values.some((key) => String(key) === name);
    return Object.hasOwn((schema as RecordSchema).fields, name);
  }

  createReadError(name: string): StateReadError {
    const { schema, path } = this;
    if (schema.kind === "map")
      return new StateReadError(undefined, describeUnknownKey(schema.keys, name), path);
    return new StateReadError(
      undefined,
      describeUnknownField(name, Object.keys((schema as RecordSchema).fields)),
      path,
    );
  }
}

const isUnknown = (draft: object, part: DraftPath, name: PropertyKey): name is string =>
  typeof name === "string" && !(name in draft) && !part.has(name);

/** What an effect has set, and the schema does not have. */
export const createUnknownMemberError = (schema: Schema, path: string, name: string): SpecError => {
  if (schema.kind === "map")
    return new SpecError(
      `${path} was given the key ${name}. It has one value for each of ${formatSchema(schema.keys)}: assign to its keys one by one.`,
    );
  const names = Object.keys((schema as RecordSchema).fields).join(", ");
  return new SpecError(
    `${path && `${path}.`}${name} was assigned, but there is no such ${path ? "field" : "variable"}; the ${path ? "fields" : "variables"} are ${names}.`,
  );
};

/** One effect's edits. */
export class DraftGuard {
  readonly #faces = new Map<unknown, Untyped>();
  readonly #drafts = new Map<unknown, unknown>();
  #replaced: DraftPath | undefined;

  /** The draft as the effect is given it: all that it assigns goes through here. */
  wrap(draft: Untyped, part: DraftPath): Untyped {
    const known = this.#faces.get(draft);
    if (known) return known;
    // What a proxy answers is checked against its target, and to ask a draft of itself takes long: the target is an empty one.
    const face: Untyped = new Proxy(Array.isArray(draft) ? [] : {}, {
      get: (_, name) => {
        const value = draft[name];
        if (value === undefined && isUnknown(draft, part, name) && !isProbedName(name))
          throw part.createReadError(name);
        const inner = typeof value === "object" && value !== null ? part.at(name) : undefined;
        return inner === undefined ? value : this.#expose(value, inner);
      },
      set: (_, name, value) => {
        if (isUnknown(draft, part, name))
          throw createUnknownMemberError(part.schema, part.path, name);
        this.#replaced ??= part.editedAt(name);
        const inner = part.schema.kind === "map" ? undefined : part.at(name);
        if (inner !== undefined && isImmutable(inner.schema))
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
  #expose(value: object, part: DraftPath): unknown {
    const { schema } = part;
    if (part.hasNamedParts) return this.wrap(value, part);
    if (schema.kind === "list")
      return hasObjectValues(schema.of) ? withInternedElements(value, schema.of) : value;
    return isImmutable(schema) ? normalize(schema, value) : value;
  }

  /** Refuses what was assigned, if the schema alone found nothing amiss. */
  rejectReplacement(): void {
    if (this.#replaced) throw createReplacedError(this.#replaced.path, this.#replaced.schema.kind);
  }
}
