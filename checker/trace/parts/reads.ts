/** A part of the state that was read: of which object, under which key. */
export interface PropertyRead {
  readonly object: object;
  readonly key: PropertyKey;
}

/** The value, with a note of whatever is read of it. What it gives stands for the parts of the value, which stay as they are. */
export const trackReads = (value: unknown, reads: PropertyRead[]): unknown => {
  if (typeof value !== "object" || value === null) return value;
  const of: object = value;
  // Frozen objects would not let a proxy give anything else, so that it has another target.
  return new Proxy(Array.isArray(of) ? [...of] : {}, {
    get: (_, key) => {
      const found = Reflect.get(of, key, of);
      if (typeof found === "function") return found.bind(of);
      reads.push({ object: of, key });
      return trackReads(found, reads);
    },
    has: (_, key) => Reflect.has(of, key),
  });
};
