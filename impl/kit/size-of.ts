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
