// Derives the bounds of a search from the lists and sets in the nodes' fields. The counters bound themselves, as in any spec.
//
// `log: listOf(Entry, { atMost: 2 })` has three places in the check (model-types.ts). A state that uses the third is checked,
// but not explored. The bound that cuts it off is called `node.log.atMost`, so that a result can say what to raise.
import { mapValues } from "../../generated.ts";
import { isDeclaredPartial } from "../../types/map-type.ts";
import { getFields, listNodeIds, type Named, type SystemDefinition, type Untyped } from "../definition.ts";
import { getNodeState } from "./layout.ts";

export type SizeTest = (value: Untyped) => boolean;

/** Returns the conditions that the checker adds to an instance's `within`. */
export const buildSystemBounds = ({ kinds }: SystemDefinition): Named<SizeTest> => {
  const bounds: Record<string, SizeTest> = {};
  for (const kind of kinds) {
    const ids = listNodeIds(kind);
    for (const [field, type] of Object.entries(getFields(kind))) {
      const fits = buildSizeTest(type);
      if (fits === undefined) continue;
      bounds[`${kind.name}.${field}.atMost`] = (s) => ids.every((id) => fits(getNodeState(s, kind, id)[field]));
    }
  }
  return bounds;
};

const buildFieldsTest = (fields: Named): SizeTest | undefined => {
  const tests = Object.entries<SizeTest | undefined>(mapValues(fields, buildSizeTest)).filter(([, fits]) => fits !== undefined);
  return tests.length === 0 ? undefined : (value) => tests.every(([name, fits]) => fits!(value[name]));
};

/** Returns a test of whether every list and set in a value is within its `atMost`, or undefined if the type has none. */
export const buildSizeTest = (type: Untyped): SizeTest | undefined => {
  const inner = type.of && buildSizeTest(type.of);
  switch (type.kind) {
    case "optional":
      return inner && ((value) => value === null || inner(value));
    case "list":
      return (list) => list.length <= type.atMost && (inner === undefined || list.every(inner));
    case "set":
      if (type.atMost === undefined) return inner && ((set) => set.every(inner));
      return (set) => set.size <= type.atMost && (inner === undefined || set.every(inner));
    case "record":
      return buildFieldsTest(type.fields);
    case "tuple":
      return buildFieldsTest(type.items);
    case "variants": {
      const tests = mapValues(type.shapes, buildFieldsTest);
      return Object.values(tests).some(Boolean) ? (value) => tests[value.type]?.(value) ?? true : undefined;
    }
    case "map": {
      const fits = buildSizeTest(type.values);
      if (isDeclaredPartial(type)) return fits && ((map) => map.values().every(fits));
      return fits && ((map) => type.keys.values.every((key: Untyped) => fits(map[key])));
    }
    default:
      return undefined;
  }
};
