import { SpecError } from "../../../specs/language/spec-error.ts";
import { MAX_BITSET_SIZE } from "../../../specs/language/state.ts";
import {
  countValues,
  isScalar,
  type ListSchema,
  type NetworkSchema,
  type Schema,
  type SetSchema,
} from "./schema.ts";

type Fields = Readonly<Record<string, Schema>>;

const KINDS = [
  "ids",
  "oneOf",
  "range",
  "boolean",
  "optional",
  "subsets",
  "tuple",
  "variants",
  "record",
  "ghost",
  "list",
  "set",
  "map",
  "network",
];

/** Refuses what the types of the language let through: sizes that are missing or absurd, and what can hold no value at all. */
export const validateSchema = (schema: Schema, place: string): void => {
  if (!KINDS.includes(schema?.kind)) {
    throw new SpecError(
      `${place}: expected a type. Declare it with oneOf, boolean, range, ids, record, mapOf, setOf, listOf or a network.`,
    );
  }
  if (isScalar(schema)) {
    if (schema.values.length === 0) throw new SpecError(`${place}: ${schema.title} has no values.`);
    return;
  }
  switch (schema.kind) {
    case "record":
    case "ghost":
      return validateFields(schema.fields, place);
    case "map":
      return validateMap(schema.keys, schema.values, place);
    case "set":
      return validateSet(schema, place);
    case "list":
      return validateList(schema, place);
    case "network":
      return validateNetwork(schema, place);
    default:
      return validateValue(schema, place);
  }
};

/** These mean something else to every object of JavaScript, so that what stands under them would be lost. */
const RESERVED_NAMES: readonly unknown[] = ["__proto__", "constructor"];

export const rejectReservedName = (name: unknown, place: string): void => {
  if (RESERVED_NAMES.includes(name))
    throw new SpecError(
      `${place}: "${String(name)}" is reserved by JavaScript. Choose another name.`,
    );
};

const validateFields = (fields: Fields, place: string): void => {
  const names = Object.keys(fields);
  for (const name of names) rejectReservedName(name, place);
  if (names.length === 0)
    throw new SpecError(`${place} is a record without fields. Give it one, or leave it out.`);
  for (const name of names) validateSchema(fields[name], `${place}.${name}`);
};

const validateMap = (keys: Schema, values: Schema, place: string): void => {
  if (
    typeof keys !== "object" ||
    keys === null ||
    !isScalar(keys) ||
    !keys.values.every((key) => typeof key === "number" || typeof key === "string")
  ) {
    throw new SpecError(`${place}: expected ids, strings or numbers as the keys of the map.`);
  }
  for (const key of keys.values) rejectReservedName(key, `${place}: a key`);
  if (keys.values.length > 0) validateSchema(values, `${place}[]`);
};

const validateSet = (schema: SetSchema, place: string): void => {
  validateElement(schema.of, `${place}: a member`);
  const members = countValues(schema.of);
  if (schema.atMost !== undefined)
    return validateCapacity(schema.atMost, `${place}: atMost of ${schema.title}`);
  if (members > MAX_BITSET_SIZE) {
    throw new SpecError(
      `${place}: ${schema.title} has ${members} possible members, more than ${MAX_BITSET_SIZE}. Say how many it holds: { atMost }.`,
    );
  }
};

const validateList = (schema: ListSchema, place: string): void => {
  validateCapacity(schema.atMost, `${place}: atMost of a list`);
  validateElement(schema.of, `${place}: an element`);
};

const WHEN_FULL: readonly unknown[] = [undefined, "error", "loseNewest"];
const isDomain = (schema: Schema | undefined): boolean =>
  typeof schema === "object" && schema !== null && isScalar(schema);

const validateNetwork = (network: NetworkSchema, place: string): void => {
  if (network.discipline !== "sent" && !isDomain(network.between))
    throw new SpecError(
      `${place}: between: expected a domain of processes, for example ids("node", 3).`,
    );
  if (!WHEN_FULL.includes(network.whenFull))
    throw new SpecError(
      `${place}: whenFull: expected "error" or "loseNewest", got ${String(network.whenFull)}.`,
    );
  validateShapes(network.shapes, place);
  if (network.discipline !== "sent" || network.atMost !== undefined)
    return validateCapacity(network.atMost, `${place}: atMost of the network`);
  const messages = countValues(network);
  if (messages > MAX_BITSET_SIZE) {
    throw new SpecError(
      `${place}: the network has ${messages} possible messages, more than ${MAX_BITSET_SIZE}. Say how many it holds: { atMost }.`,
    );
  }
};

const validateShapes = (shapes: Readonly<Record<string, Fields>>, place: string): void => {
  if (Object.keys(shapes).length === 0)
    throw new SpecError(`${place} has no message types. Declare one: { Ping: {} }.`);
  for (const [type, fields] of Object.entries(shapes)) {
    if (typeof fields !== "object" || fields === null)
      throw new SpecError(
        `${place}.${type}: expected the fields of the message: { ${type}: { ... } }.`,
      );
    if ("type" in fields)
      throw new SpecError(
        `${place}.${type}: the field "type" is reserved for the message type. Choose another name.`,
      );
    for (const name of Object.keys(fields))
      rejectReservedName(name, `${place}: a field of ${type}`);
    for (const [name, field] of Object.entries(fields))
      validateElement(field, `${place}: the field ${type}.${name}`);
  }
};

/** What stands in a list, a set or a message is one immutable value. */
const validateElement = (schema: Schema, place: string): void => {
  if (["set", "map", "network", "ghost"].includes(schema?.kind)) {
    throw new SpecError(
      `${place} is a ${schema.kind}. It is edited in place, so a list, a set or a message cannot hold it. Use a list or subsets.`,
    );
  }
  if (!KINDS.includes(schema?.kind) || isScalar(schema)) return validateSchema(schema, place);
  validateValue(schema, place);
};

const validateValue = (schema: Schema, place: string): void => {
  if (schema.kind === "tuple")
    schema.items.forEach((item, i) => validateElement(item, `${place}[${i}]`));
  else if (schema.kind === "variants") validateShapes(schema.shapes, place);
  else if (schema.kind === "list") validateList(schema, place);
  else if (schema.kind === "record") validateElements(schema.fields, place);
  else validateSchema(schema, place);
};

/** The fields of a record that is itself an element. */
const validateElements = (fields: Fields, place: string): void => {
  validateFields(fields, place);
  for (const [name, field] of Object.entries(fields))
    validateElement(field, `${place}: the field ${name}`);
};

const MAX_CAPACITY = 65_536;

const validateCapacity = (atMost: unknown, what: string): void => {
  if (Number.isInteger(atMost) && (atMost as number) > MAX_CAPACITY)
    throw new SpecError(
      `${what}: expected at most ${MAX_CAPACITY}, because every state has room for that many, got ${String(atMost)}.`,
    );
  if (Number.isInteger(atMost) && (atMost as number) > 0) return;
  throw new SpecError(`${what}: expected a whole number of at least 1, got ${String(atMost)}.`);
};
