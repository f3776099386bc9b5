import { unpacked } from "./payload.ts";

/** Throws `Malformed` unless the bytes are one value of plain JSON as MessagePack. */
export const refuseUnlessPlain = (bytes: Uint8Array, depth: number): void =>
  void unpacked(bytes, depth);
