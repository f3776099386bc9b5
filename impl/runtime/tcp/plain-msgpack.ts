import { decodePayload } from "./payload.ts";

/** Throws `Malformed` unless the bytes are one value of plain JSON as MessagePack. */
export const validatePayload = (bytes: Uint8Array, depth: number): void =>
  void decodePayload(bytes, depth);
