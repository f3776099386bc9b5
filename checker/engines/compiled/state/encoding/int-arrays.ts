// Integers of which there may be many, and more to come.

/** Reserved for each, though not taken: as much as one of them can have. */
const MAX_RESERVED_BYTES = 2 ** 32;

/** More integers than this are worth reserving room for, even for one thread: to copy them would hold them twice. */
const MIN_GROWABLE_LENGTH = 2 ** 16;

/** Of one thread. */
export const allocateInts = (length: number): Int32Array => new Int32Array(length);

/** Of several. */
export const allocateSharedInts = (length: number): Int32Array =>
  new Int32Array(new SharedArrayBuffer(length * 4));

/** To be lengthened in place. The buffer is a shared one, since V8 is slow to read any other that can grow. */
export const allocateGrowableInts = (length: number): Int32Array =>
  new Int32Array(allocateGrowableBuffer(length * 4), 0, length);

const allocateGrowableBuffer = (bytes: number): SharedArrayBuffer => {
  try {
    return new SharedArrayBuffer(bytes, { maxByteLength: MAX_RESERVED_BYTES });
  } catch {
    // So much cannot be reserved everywhere; it is copied then to become longer.
    return new SharedArrayBuffer(bytes);
  }
};

/** The same integers and room for more: in place where that can be, or else copied. */
export const growInts = (some: Int32Array, length: number): Int32Array => {
  const { buffer } = some;
  const isShared = buffer instanceof SharedArrayBuffer;
  if (isShared && buffer.growable && length * 4 <= buffer.maxByteLength) {
    if (length * 4 > buffer.byteLength) buffer.grow(length * 4);
    return new Int32Array(buffer, 0, length);
  }
  const longer = (
    isShared
      ? allocateSharedInts
      : length > MIN_GROWABLE_LENGTH
        ? allocateGrowableInts
        : allocateInts
  )(length);
  longer.set(some);
  return longer;
};
