// The 32-bit FNV-1a hash (Fowler, Noll and Vo). Nodes store and exchange these hashes, so the
// results must never change.

const OFFSET_BASIS = 0x811c9dc5;
const PRIME = 0x01000193;

/**
 * Hashes the UTF-16 units of a string. Another odd multiplier gives a second hash of the same
 * string.
 */
export const fnv1a = (text: string, multiplier: number = PRIME): number => {
  let hash = OFFSET_BASIS;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), multiplier);
  return hash >>> 0;
};

/** Hashes the UTF-8 bytes of a string. */
export const fnv1aUtf8 = (text: string): number => {
  let hash = OFFSET_BASIS;
  for (const byte of new TextEncoder().encode(text)) hash = Math.imul(hash ^ byte, PRIME);
  return hash >>> 0;
};

/**
 * Returns a fingerprint of 16 hexadecimal digits. Accidental collisions are rare enough to catch a
 * mix-up of two texts, but the hash is not cryptographic.
 */
export const fingerprintText = (text: string): string =>
  `${mixToHex(fnv1a(text))}${mixToHex(fnv1a(text, 0x5bd1e995))}`;

/**
 * Spreads the bits of the last characters, which FNV-1a mixes poorly, and returns eight hexadecimal
 * digits.
 */
const mixToHex = (hash: number): string => {
  const bits = Math.imul(hash ^ (hash >>> 15), 0x735a2d97);
  const mixed = bits ^ (bits >>> 15);
  return (
    HEX[mixed >>> 24] + HEX[(mixed >>> 16) & 255] + HEX[(mixed >>> 8) & 255] + HEX[mixed & 255]
  );
};

/** The two digits of each byte. `toString(16)` is slow for large numbers. */
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
