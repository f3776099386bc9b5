import { fnv1aUtf8 } from "../runtime/fnv1a.ts";

/**
 * A 32-bit hash of a text, the same on every machine. It spreads keys; it does not withstand somebody who looks for collisions.
 *
 * Source: FNV-1a (Fowler, Noll and Vo) over the UTF-8 bytes, with the finalizer of MurmurHash3 (Appleby), since similar keys have similar
 *         FNV-1a hashes.
 */
export const hashText = (text: string): number => {
  let hash = fnv1aUtf8(text);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
};
