// A snapshot loses the prototypes of its objects when it is serialized. This restores them.

/** Where the state machine began with objects that inherit nothing, it goes on with such: a key may be called `constructor`. */
export const restorePrototypes = (first: unknown, value: unknown): unknown => {
  if (!isObject(first) || !isObject(value) || Array.isArray(value)) return value;
  if (Object.getPrototypeOf(first) === null) Object.setPrototypeOf(value, null);
  for (const name of Object.keys(first)) restorePrototypes(first[name], value[name]);
  return value;
};

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;
