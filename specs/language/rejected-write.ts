// Reports a write to an immutable object. Freezing the object is not enough: outside strict mode the write is ignored, and a
// spec may catch the TypeError. So the error is also recorded, and the checker looks for it after each effect.
//
// While an effect runs on a working copy, the checker can lift this: it redirects fields, and lets immer copy records.

// The record is stored under a registered symbol, because a spec may be loaded with another copy of this module.
const registry = globalThis as unknown as Record<symbol, RejectedWrite | undefined>;

interface RejectedWrite {
  /** The error for the first write of the running effect that was rejected. */
  error: Error | undefined;
  /** While this is set, it may name other fields to read and write in place of those of an immutable record. */
  redirect: ((record: object) => RecordFields | undefined) | undefined;
  /** Whether immer may copy immutable records. It may while an effect runs on a working copy. */
  areRecordsDraftable: boolean;
}

/** The fields of a record that an effect may edit. */
export interface RecordFields {
  read(name: string): unknown;
  write(name: string, value: unknown): void;
}

export const REJECTED_WRITE: RejectedWrite = (registry[Symbol.for("quorate.rejectedWrite")] ??= {
  error: undefined,
  redirect: undefined,
  areRecordsDraftable: false,
});

/** Throws an error that counts even if the effect catches it. */
export const rejectWrite = (error: Error): never => {
  REJECTED_WRITE.error ??= error;
  throw error;
};

/** Creates the error that JavaScript throws in strict mode. */
export const createReadOnlyError = (name: PropertyKey): TypeError =>
  new TypeError(`Cannot assign to read only property '${String(name)}' of object '[object Object]'`);

/** Makes a write to an immutable record if it is redirected, and returns whether it was. */
export const redirectWrite = (record: object, name: string, value: unknown): boolean => {
  const fields = REJECTED_WRITE.redirect?.(record);
  fields?.write(name, value);
  return fields !== undefined;
};

const VALUES = Symbol("values");

/** Records share the accessors for each position, which lets V8 give equal shapes the same hidden class. */
const accessors: PropertyDescriptor[] = [];

const createAccessor = (position: number): PropertyDescriptor => ({
  enumerable: true,
  get(this: { [VALUES]: unknown[] }) {
    const fields = REJECTED_WRITE.redirect?.(this);
    return fields === undefined ? this[VALUES][position] : fields.read(Object.keys(this)[position]);
  },
  set(this: object, value: unknown) {
    const field = Object.keys(this)[position];
    if (!redirectWrite(this, field, value)) rejectWrite(createReadOnlyError(field));
  },
});

/** Gives a record fields that report every write. */
export const defineReadOnlyFields = (record: object, names: readonly string[], values: readonly unknown[]): void => {
  Object.defineProperty(record, VALUES, { value: Object.freeze(values.slice()) });
  for (let i = 0; i < names.length; i++) Object.defineProperty(record, names[i], (accessors[i] ??= createAccessor(i)));
};
