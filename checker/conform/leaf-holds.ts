import { getMessageSchema } from "../model/definition/message-schema.ts";
import type { Untyped } from "../model/definition/model.ts";
import { isScalar, type NetworkSchema, type SetSchema } from "../model/definition/schema.ts";
import { getValueKey } from "../model/semantics/key-of.ts";
import type { ObservedPart, ObservedValues } from "./seen.ts";

/** Whether a state, or an action's arguments, are as they were seen. */
export const matchesObservation = ({ leaves }: ObservedValues, whole: Untyped): boolean => {
  for (let i = 0; i < leaves.length; i++) if (!matchesPart(leaves[i], whole)) return false;
  return true;
};

/** What of them is not. */
export const listMismatches = (
  { leaves }: ObservedValues,
  whole: Untyped,
): readonly ObservedPart[] => leaves.filter((leaf) => !matchesPart(leaf, whole));

/** What stands there; undefined of a field that a tagged value of another type does not have. */
export const readActualValue = ({ part: { at } }: ObservedPart, whole: Untyped): Untyped => {
  let value = whole;
  for (let i = 0; i < at.length && value !== undefined; i++) value = value[at[i]];
  return value;
};

const matchesPart = (leaf: ObservedPart, whole: Untyped): boolean => {
  if (leaf.foreign !== undefined) return false;
  const actual = readActualValue(leaf, whole);
  if (actual === undefined) return false;
  const { schema } = leaf.part;
  switch (leaf.asked) {
    case "is":
      return (
        actual === leaf.value || (!isScalar(schema) && getValueKey(schema, actual) === leaf.key)
      );
    case "size":
      return (schema.kind === "list" ? actual.length : actual.size) === leaf.value;
    case "has":
      return leaf.value.every(
        (member: unknown) =>
          countCopies(actual, member) >=
          countRequiredCopies(schema as SetSchema, leaf.value, member),
      );
    case "lacks":
      return !leaf.value.some((member: unknown) => actual.has(member));
  }
};

const countCopies = (actual: Untyped, member: unknown): number =>
  "copies" in actual ? actual.copies(member) : actual.has(member) ? 1 : 0;

/** How often the member is asked for, which in a set is once. */
const countRequiredCopies = (
  schema: SetSchema | NetworkSchema,
  members: readonly unknown[],
  member: unknown,
): number => {
  if (schema.kind === "set" || schema.discipline === "sent") return 1;
  const of = getMessageSchema(schema);
  const key = getValueKey(of, member);
  return members.filter((other) => getValueKey(of, other) === key).length;
};
