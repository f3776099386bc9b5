// Derives the bounds of a search from the lists of a system. Its counters bound themselves, as in any spec.
import { mapValues } from "../../generated.ts";
import { isDeclaredPartial } from "../../types/map-type.ts";
import { getFields, listNodeIds, type Named, type SystemDefinition, type Untyped } from "../definition.ts";
import { getNodeState } from "./layout.ts";

type Test = (value: Untyped) => boolean;

/** Returns the conditions that the checker adds to an instance's `within`. */
export const buildSystemBounds = ({ kinds }: SystemDefinition): Named<Test> => {
  const tests = kinds.flatMap((kind) => {
    const fits = buildFieldsTest(getFields(kind));
    return fits ? [(s: Untyped) => listNodeIds(kind).every((id) => fits(getNodeState(s, kind, id)))] : [];
  });
  return tests.length === 0 ? {} : { lists: (s) => tests.every((fits) => fits(s)) };
};

const buildFieldsTest = (fields: Named): Test | undefined => {
  const tests = Object.entries<Test | undefined>(mapValues(fields, buildTest)).filter(([, fits]) => fits !== undefined);
  return tests.length === 0 ? undefined : (value) => tests.every(([name, fits]) => fits!(value[name]));
};

/** Returns a test of whether every list in a value is within its bound, or undefined if the type has no list. */
const buildTest = (type: Untyped): Test | undefined => {
  const inner = type.of && buildTest(type.of);
  switch (type.kind) {
    case "optional":
      return inner && ((value) => value === null || inner(value));
    case "list":
      return (list) => list.length <= type.atMost && (inner === undefined || list.every(inner));
    case "set":
      return inner && ((set) => set.every(inner));
    case "record":
      return buildFieldsTest(type.fields);
    case "tuple":
      return buildFieldsTest(type.items);
    case "variants": {
      const tests = mapValues(type.shapes, buildFieldsTest);
      return Object.values(tests).some(Boolean) ? (value) => tests[value.type]?.(value) ?? true : undefined;
    }
    case "map": {
      const fits = buildTest(type.values);
      if (isDeclaredPartial(type)) return fits && ((map) => map.values().every(fits));
      return fits && ((map) => type.keys.values.every((key: Untyped) => fits(map[key])));
    }
    default:
      return undefined;
  }
};
