// The tests that the parts of a declaration share. A system may run without a type check, so each of them is also a rule of
// system-types.ts. `location` starts the message, as in `shop.bank.durable`.
import { SpecError } from "../../spec-error.ts";
import { isDeclaredPartial } from "../../types/map-type.ts";
import type { Named, Untyped } from "../definition.ts";
import { isOpaque } from "../opaque.ts";

/** A value under one of these names would be lost, because every JavaScript object gives it a meaning. */
const SPECIAL_NAMES = ["__proto__", "constructor", "then"];

export const requireObject = (location: string, value: unknown, example: string): Named => {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Named;
  throw new SpecError(`${location}: expected an object, such as ${example}.`);
};

/** Accepts a function, or nothing. */
export const validateFunction = (location: string, value: unknown, example: string): void => {
  if (value !== undefined && typeof value !== "function") throw new SpecError(`${location}: expected a function: ${example}.`);
};

export const validateName = (location: string, name: string): void => {
  if (SPECIAL_NAMES.includes(name))
    throw new SpecError(`${location}: "${name}" has a meaning in JavaScript. Choose another name.`);
  if (name === "" || /[.\s]/.test(name))
    throw new SpecError(`${location}: "${name}" cannot be a name. Use letters and digits.`);
};

/** Lists a type, and all the types inside it. */
export const listNestedTypes = (type: Untyped): Untyped[] => {
  const inner = [
    ...(type?.kind === "map" ? [type.keys, type.values] : []),
    ...(type?.of === undefined ? [] : [type.of]),
    ...(type?.items ?? []),
    ...Object.values(type?.fields ?? {}),
    ...Object.values<object>(type?.shapes ?? {}).flatMap((fields) => Object.values(fields ?? {})),
  ];
  return [type, ...inner.flatMap(listNestedTypes)];
};

const describeNonType = (value: unknown): string => {
  if (typeof value === "function") return "a function. Call it, as in counter(2)";
  if (Array.isArray(value)) return 'an array. For a choice of names, write oneOf("a", "b")';
  if (typeof value === "object" && value !== null) return "an object. Wrap its fields in record({ … })";
  return `${typeof value === "string" ? `"${value}"` : String(value)}. Write a type such as boolean, counter(2) or oneOf("a", "b")`;
};

const validateType = (location: string, declared: Untyped): void => {
  for (const type of listNestedTypes(declared)) {
    if (typeof type?.kind !== "string") throw new SpecError(`${location}: expected a type, but got ${describeNonType(type)}.`);
    if (type.kind === "ghost")
      throw new SpecError(`${location}: a system has no ghosts. Let a property read history: .spec({ history: ["put"] }).`);
    if (type.kind === "network" || type.kind === "drawn")
      throw new SpecError(`${location}: a system has its own network. Declare the messages in system({ messages }).`);
  }
};

const isEndless = (type: Untyped): boolean => isOpaque(type) || type.bound !== undefined;

/** Lists the types in a node's field that are stored as a whole. Its records and maps are stored by their parts. */
const listWholeTypes = (type: Untyped): Untyped[] => {
  if (type.kind === "record") return Object.values(type.fields).flatMap(listWholeTypes);
  return type.kind === "map" ? listWholeTypes(type.values) : [type];
};

/** The check can list all keys of an `opaque` or a `counter`, so it would pass a value that no running node can hold. */
const rejectEndlessValues = (location: string, whole: Untyped): void => {
  for (const type of listNestedTypes(whole)) {
    if (type.kind === "map" && !isDeclaredPartial(type) && isEndless(type.keys))
      throw new SpecError(
        `${location}: ${type.keys.title} has no end in a running node, so a row or a message cannot have all its keys. Use partialMapOf.`,
      );
    if (type.kind === "subsets" && isEndless(type.of))
      throw new SpecError(
        `${location}: ${type.of.title} has no end in a running node, so its subsets cannot be listed. Use setOf.`,
      );
  }
};

/** Validates an object of types. `reserved` says for some names what already has them. */
export const validateTypes = (location: string, types: unknown, reserved: Named<string> = {}, areNodeFields = false): void => {
  for (const [name, type] of Object.entries(requireObject(location, types, "{ count: counter(2) }"))) {
    validateName(location, name);
    if (Object.hasOwn(reserved, name))
      throw new SpecError(`${location}: the name "${name}" is taken by ${reserved[name]}. Choose another one.`);
    validateType(`${location}.${name}`, type);
    for (const whole of areNodeFields ? listWholeTypes(type) : [type]) rejectEndlessValues(`${location}.${name}`, whole);
  }
};
