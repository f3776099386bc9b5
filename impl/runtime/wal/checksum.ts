import { crc32c, toDataView } from "../crc32c.ts";

/** CRC-32C (Castagnoli) as a number from 0 to 2^32 - 1. The seed is the checksum of what goes before, or a salt. */
export const checksum = (bytes: Uint8Array, seed = 0): number =>
  crc32c(toDataView(bytes), 0, bytes.length, seed) >>> 0;

export const formatChecksum = (sum: number): string => sum.toString(16).padStart(8, "0");
