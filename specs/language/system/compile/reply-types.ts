// Tests a reply against the types that its request declares. A running node cannot send any other reply, so the check must
// fail on one, also if no property reads it.
import { mapValues } from "../../generated.ts";
import { SpecError } from "../../spec-error.ts";
import { formatTypeName } from "../../types/domain.ts";
import { isDeclaredPartial } from "../../types/map-type.ts";
import type { Named, Untyped } from "../definition.ts";

type Test = (value: Untyped) => boolean;

const isObject = (value: unknown): boolean => typeof value === "object" && value !== null;

const buildFieldsTest = (fields: Named): Test => {
  const tests = mapValues(fields, buildTest);
  return (value) => isObject(value) && Object.keys(tests).every((name) => tests[name](value[name]));
};

/** Counters, lists and sets have no limit in a running node. */
const buildTest = (type: Untyped): Test => {
  if (type.isInstant) return (value) => typeof value === "number";
  const isItem = type.of && buildTest(type.of);
  switch (type.kind) {
    case "optional":
      return (value) => value === null || isItem(value);
    case "range": {
      const { least } = type;
      const greatest = type.bound === undefined ? type.greatest : Number.MAX_SAFE_INTEGER;
      return (value) => Number.isInteger(value) && value >= least && value <= greatest;
    }
    case "list":
      return (value) => Array.isArray(value) && value.every((item) => isItem(item));
    case "set":
    case "subsets":
      return (value) => isObject(value) && value[Symbol.iterator] !== undefined && [...value].every((item) => isItem(item));
    case "record":
      return buildFieldsTest(type.fields);
    case "tuple": {
      const hasItems = buildFieldsTest(type.items);
      return (value) => Array.isArray(value) && value.length === type.items.length && hasItems(value);
    }
    case "variants": {
      const tests = mapValues(type.shapes, buildFieldsTest);
      return (value) => isObject(value) && Object.keys(tests).some((tag) => value.type === tag && tests[tag](value));
    }
    case "map": {
      const isEntry = buildTest(type.values);
      const isPartial = isDeclaredPartial(type);
      return (value) =>
        isObject(value) && type.keys.values.every((key: Untyped) => isEntry(isPartial ? (value[key] ?? null) : value[key]));
    }
    default:
      return (value) => type.values.includes(value) || isItem?.(value) === true;
  }
};

const formatValue = (value: unknown): string =>
  isObject(value) || typeof value === "string" ? JSON.stringify(value) : String(value);

const describeWrongField = (label: string, name: string, type: Untyped, value: unknown): string => {
  const problem = `the reply of ${label} has ${name}: ${formatValue(value)}, but its type is ${formatTypeName(type)}.`;
  if (value === undefined) return `${problem} Return a value for each field of reply, or null for an optional one.`;
  return value === null ? `${problem} Make that field optional(…), or refuse the request with a guard.` : problem;
};

/** Returns a function that throws unless its argument is a reply with these fields. */
export const buildReplyCheck = (label: string, fields: Named = {}): ((reply: Untyped) => void) => {
  const tests = mapValues(fields, buildTest);
  const names = Object.keys(fields);
  return (reply) => {
    for (const name of names) {
      if (!isObject(reply))
        throw new SpecError(
          `the effect of ${label} returned ${formatValue(reply)}, and no reply. Return { ${names.join(", ")} }.`,
        );
      if (!tests[name](reply[name])) throw new SpecError(describeWrongField(label, name, fields[name], reply[name]));
    }
  };
};
