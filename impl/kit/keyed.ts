import { type Buckets, copyWithValue, setValueInPlace } from "../runtime/buckets.ts";

/** The map with this value. It is edited in place, unless it is frozen: then an earlier state shares it, and what changes is copied. */
export const setValueCopyOnWrite = <V>(buckets: Buckets<V>, name: string, value: V): Buckets<V> =>
  Object.isFrozen(buckets)
    ? Object.freeze(copyWithValue(buckets, name, value))
    : setValueInPlace(buckets, name, value);
