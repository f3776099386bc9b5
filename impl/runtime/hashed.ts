import { fnv1a } from "./fnv1a.ts";

/**
 * What tells texts apart in little room, in 16 hexadecimal digits: equal texts have the same, and different ones hardly ever, as who
 * has mistaken one for the other finds out. Against malice it is nothing.
 */
export const fingerprintText = (text: string): string =>
  `${mixToHex(fnv1a(text))}${mixToHex(fnv1a(text, 0x5bd1e995))}`;

/** Spreads the bits of the last characters, which FNV-1a mixes poorly, and returns eight hexadecimal digits. */
const mixToHex = (hash: number): string => {
  const bits = Math.imul(hash ^ (hash >>> 15), 0x735a2d97);
  return ((bits ^ (bits >>> 15)) >>> 0).toString(16).padStart(8, "0");
};
