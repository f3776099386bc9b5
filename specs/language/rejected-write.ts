// Reports a write to an immutable object. Freezing the object is not enough: outside strict mode the write is ignored, and a
// spec may catch the TypeError. So the error is also recorded, and the checker looks for it after each effect.

// The record is stored under a registered symbol, because a spec may be loaded with another copy of this module.
const registry = globalThis as unknown as Record<symbol, RejectedWrite | undefined>;

interface RejectedWrite {
  /** The error for the first write of the running effect that was rejected. */
  error: Error | undefined;
  /** While this is set, a write to a field of an immutable record calls it and is otherwise ignored. */
  onIgnored: ((field: string, value: unknown) => void) | undefined;
}

export const REJECTED_WRITE: RejectedWrite = (registry[Symbol.for("quorate.rejectedWrite")] ??= {
  error: undefined,
  onIgnored: undefined,
});

/** Throws an error that counts even if the effect catches it. */
export const rejectWrite = (error: Error): never => {
  REJECTED_WRITE.error ??= error;
  throw error;
};

/** Creates the error that JavaScript throws in strict mode. */
export const createReadOnlyError = (name: PropertyKey): TypeError =>
  new TypeError(`Cannot assign to read only property '${String(name)}' of object '[object Object]'`);

const VALUES = Symbol("values");

/** Records share the accessors for each position, which lets V8 give equal shapes the same hidden class. */
const accessors: PropertyDescriptor[] = [];

const createAccessor = (position: number): PropertyDescriptor => ({
  enumerable: true,
  get(this: { [VALUES]: unknown[] }) {
    return this[VALUES][position];
  },
  set(this: object, value: unknown) {
    const field = Object.keys(this)[position];
    if (REJECTED_WRITE.onIgnored === undefined) rejectWrite(createReadOnlyError(field));
    else REJECTED_WRITE.onIgnored(field, value);
  },
});

/** Gives a record fields that report every write. */
export const defineReadOnlyFields = (record: object, names: readonly string[], values: readonly unknown[]): void => {
  Object.defineProperty(record, VALUES, { value: Object.freeze(values.slice()) });
  for (let i = 0; i < names.length; i++) Object.defineProperty(record, names[i], (accessors[i] ??= createAccessor(i)));
};
