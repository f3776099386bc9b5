/** Plain data of its own, to be edited or kept, whatever becomes of the original. What is frozen never changes, and stays. */
export const copyUnlessFrozen = <T>(value: T): T =>
  typeof value !== "object" || value === null || Object.isFrozen(value)
    ? value
    : copyContainer(value);

/** The same, but of frozen data, too. */
export const deepCopy = <T>(value: T): T => {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(deepCopy) as T;
  const copy = { ...value };
  for (const name in copy) if (typeof copy[name] === "object") copy[name] = deepCopy(copy[name]);
  return copy;
};

/** Whether it comes back from JSON as it is. */
export const isJson = (value: unknown): boolean => {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== "object") return typeof value === "string" || typeof value === "boolean";
  if (value === null) return true;
  if (Array.isArray(value))
    return (
      value.findIndex((item) => !isJson(item)) < 0 && Object.keys(value).length === value.length
    );
  if (value.constructor !== Object) return false;
  for (const name in value) if (!isJson((value as Record<string, unknown>)[name])) return false;
  return true;
};

/** Plain data that never changes from here on, all the way down. Nobody need copy it any more: for what passes through many hands. */
export const freezeDeeply = <T>(value: T): T => {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  if (Array.isArray(value)) value.forEach(freezeDeeply);
  else for (const name in value) if (typeof value[name] === "object") freezeDeeply(value[name]);
  return Object.freeze(value);
};

/** In place of a copy, for what nobody edits. */
export const noCopy = <T>(value: T): T => value;

const copyContainer = <T extends object>(value: T): T => {
  if (Array.isArray(value)) return value.map(copyUnlessFrozen) as unknown as T;
  // Most fields are no objects: they are copied at once.
  const copy = { ...value };
  for (const name in copy)
    if (typeof copy[name] === "object") copy[name] = copyUnlessFrozen(copy[name]);
  return copy;
};

/** Roughly the bytes of plain data; up to three times as many for text that is not ASCII. Nothing is encoded for it. */
export const estimateSize = (value: unknown): number => {
  if (typeof value === "string") return value.length + 2;
  if (typeof value !== "object" || value === null) return 8;
  let size = 2;
  if (Array.isArray(value))
    for (let i = 0; i < value.length; i++) size += estimateSize(value[i]) + 1;
  else
    for (const name in value)
      size += name.length + estimateSize((value as Record<string, unknown>)[name]);
  return size;
};
