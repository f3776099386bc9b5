// Names the parts of a state, and says what kind of part each one is.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import { BoundError } from "../schema/bounds.ts";
import { indexInDomain } from "../schema/domain-index.ts";
import { formatScalar, formatSchema } from "../schema/format.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import {
  isArrayMap,
  isPartialMap,
  isScalar,
  isSparseMap,
  type RecordSchema,
  type ScalarSchema,
  type Schema,
} from "../schema/schema.ts";
import { getVariableSchemas, type Variables } from "../schema/variables.ts";
import {
  describeUnknownField,
  describeUnknownKey,
  describeUnknownMethod,
  StateReadError,
} from "../state/read-errors.ts";
import { parseKey } from "../state/sparse-map.ts";

const isRecord = (schema: Schema): schema is RecordSchema =>
  schema.kind === "record" || schema.kind === "ghost";

const isImmutable = (schema: Schema): boolean =>
  isScalar(schema) || ["tuple", "variants", "optional"].includes(schema.kind);

/** Maps each property name of a map to its key. */
export const getKeysByName = memoizeByObject(
  (keys: ScalarSchema): ReadonlyMap<string, unknown> =>
    new Map(keys.values.map((key) => [String(key), key])),
);

/** The sparse maps that have locations for some of their keys. */
const sparseParts = new Set<Map<string, unknown>>();

/** A key must have one location throughout a step. Call this between steps, or they would pile up. */
export const forgetSparseLocations = (): void => {
  if (sparseParts.size === 0) return;
  for (const parts of sparseParts) parts.clear();
  sparseParts.clear();
};

/** A location in the state. All elements of a list have the same one. */
export class StateLocation {
  readonly schema: Schema;
  /** The schema without `optional`. */
  readonly type: Schema;
  /** The name in error messages, such as `node[server1].log`. */
  readonly path: string;
  /** The fields of a record, or the keys of a map. */
  readonly names: readonly string[] = [];
  /** Its index in the `names` of its parent. */
  readonly position: number;
  /** Whether it holds an immutable value, as does everything inside a list or another value. */
  readonly isValue: boolean;
  readonly isRecord: boolean;
  readonly isList: boolean;
  readonly isCollection: boolean;
  readonly isPartialMap: boolean;
  /** Whether it is a map with unlisted keys. Its `names` are empty. */
  readonly isSparse: boolean;
  /** Whether it is a list, or a map over the numbers 0, 1, 2 and so on. */
  readonly isArray: boolean;
  /** Whether it is a record or a map that is edited in place. */
  readonly hasNamedParts: boolean;
  /** Whether it is a list, or a map of values or lists. A draft can assign these as a whole. */
  readonly holdsOnlyValues: boolean;
  /** Whether an effect can edit its value in place: a record, a map, a list or a set. */
  readonly canBeEdited: boolean;
  readonly #parent: StateLocation | undefined;
  readonly #parts = new Map<string, StateLocation | undefined>();

  constructor(schema: Schema, path = "", parent?: StateLocation, position = 0) {
    const type = schema.kind === "optional" ? (schema.of as Schema) : schema;
    this.schema = schema;
    this.type = type;
    this.path = path;
    this.#parent = parent;
    this.position = position;
    if (isRecord(type)) this.names = Object.keys(type.fields);
    if (type.kind === "map") this.names = type.keys.values.map(String);
    this.isValue = parent?.isValue || parent?.isList || isImmutable(schema);
    this.isRecord = isRecord(type);
    this.isList = type.kind === "list";
    this.isCollection = type.kind === "set" || type.kind === "network";
    this.isPartialMap = isPartialMap(type);
    this.isSparse = isSparseMap(type);
    this.isArray = this.isList || (type.kind === "map" && !this.isSparse && isArrayMap(type));
    this.hasNamedParts = !this.isValue && (this.isRecord || type.kind === "map");
    this.holdsOnlyValues = holdsOnlyValues(schema);
    this.canBeEdited = this.isRecord || this.isList || type.kind === "set" || type.kind === "map";
  }

  isInside(other: StateLocation): boolean {
    return this.#parent === other || this.#parent?.isInside(other) === true;
  }

  /** Lists this location and those inside it, outer ones first, as far as they can be edited. */
  listEditable(): StateLocation[] {
    if (!this.canBeEdited) return [];
    const inner = (this.isList ? ["0"] : this.names).map((name) => this.at(name) as StateLocation);
    return [this, ...inner.flatMap((location) => location.listEditable())];
  }

  get isInSparseMap(): boolean {
    return this.#parent !== undefined && (this.#parent.isSparse || this.#parent.isInSparseMap);
  }

  get isInList(): boolean {
    return this.path.includes("[…]");
  }

  /** Returns the field, map entry or element with this name, if there is one. */
  at(name: string | symbol): StateLocation | undefined {
    if (typeof name === "symbol" || (this.isList && !/^\d+$/.test(name))) return undefined;
    const key = this.isList ? "" : name;
    const known = this.#parts.get(key);
    if (known !== undefined) return known;
    if (!this.#parts.has(key)) this.#parts.set(key, this.#find(name));
    return this.#parts.get(key);
  }

  #find(name: string): StateLocation | undefined {
    const { type, path } = this;
    if (type.kind === "list") return new StateLocation(type.of, `${path}[…]`, this);
    if (isRecord(type) && Object.hasOwn(type.fields, name))
      return new StateLocation(
        type.fields[name],
        path ? `${path}.${name}` : name,
        this,
        this.names.indexOf(name),
      );
    if (type.kind !== "map") return undefined;
    if (this.isSparse) sparseParts.add(this.#parts);
    const key = this.isSparse ? parseKey(type.keys, name) : getKeysByName(type.keys).get(name);
    if (key === undefined) return undefined;
    return new StateLocation(
      type.values,
      `${path}[${formatScalar(type.keys, key)}]`,
      this,
      this.isSparse ? -1 : indexInDomain(type.keys, key),
    );
  }

  createReadError(name: string): StateReadError {
    const { type, path, names } = this;
    let describe = describeUnknownField(name, names);
    if (type.kind === "map") describe = describeUnknownKey(type.keys, name);
    if (this.isCollection) describe = describeUnknownMethod(name, path);
    return new StateReadError(undefined, describe, path);
  }

  /** Creates the error for an assignment to a field or key that this location does not have. */
  createWriteError(name: string): SpecError {
    const { type, path, names } = this;
    if (type.kind === "map" && type.keys.bound !== undefined && /^\d+$/.test(name))
      return new BoundError(
        `${path} was given the key ${name}, which is far beyond ${formatSchema(type.keys)}. Raise the bound of that counter.`,
      );
    if (type.kind === "map")
      return new SpecError(
        `${path} was given the key ${name}. It has one value for each of ${formatSchema(type.keys)}: assign to its keys one by one.`,
      );
    const member = path ? "field" : "variable";
    return new SpecError(
      `${path && `${path}.`}${name} was assigned, but there is no such ${member}; the ${member}s are ${names.join(", ")}.`,
    );
  }
}

const holdsOnlyValues = (schema: Schema): boolean =>
  schema.kind === "list" ||
  (schema.kind === "map" && (isImmutable(schema.values) || schema.values.kind === "list"));

const getStateLocation = memoizeByObject(
  (variables: Variables) =>
    new StateLocation({ kind: "record", fields: getVariableSchemas(variables) }),
);

/** Returns the location of the whole state, or of the variable that a fault acts on. */
export const getRootLocation = (variables: Variables, upon?: string): StateLocation =>
  upon === undefined
    ? getStateLocation(variables)
    : (getStateLocation(variables).at(upon) as StateLocation);
