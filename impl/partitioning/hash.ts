// The hash function that spreads keys over partitions.
import { fnv1aUtf8 } from "../runtime/fnv1a.ts";

/**
 * Returns a 32-bit hash that is the same on every machine. It is not collision-resistant.
 *
 * Source: FNV-1a (Fowler, Noll and Vo) over the UTF-8 bytes, followed by the finalizer of
 *         MurmurHash3 (Appleby), because similar keys have similar FNV-1a hashes.
 */
export const hashText = (text: string): number => {
  let hash = fnv1aUtf8(text);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
};
