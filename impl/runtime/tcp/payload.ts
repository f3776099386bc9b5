import { DecodeError, EncodeError, type HeaderWriter, pack, unpack } from "../msgpack.ts";
import { Malformed } from "./frame.ts";

/**
 * How deep lists and maps may nest. What a client asks for is wrapped in messages and in records, and a log takes records 64
 * deep: nobody outside can make a node write what its log refuses.
 */
export const MAX_DEPTH = { request: 16, message: 48 } as const;

/**
 * A value of plain JSON as MessagePack, after `spare` bytes; a field that is undefined is left out. Throws for what the other side would
 * refuse.
 */
export const encodePayload = (
  value: unknown,
  depth: number = MAX_DEPTH.message,
  spare = 0,
  seal?: HeaderWriter,
): Buffer => {
  try {
    return pack(value, depth, spare, seal);
  } catch (error) {
    throw error instanceof EncodeError
      ? new Malformed(`the payload${error.where} ${error.message}`)
      : error;
  }
};

/** The value back. Throws `Malformed` for anything that is not one whole value of plain JSON. */
export const decodePayload = (bytes: Uint8Array, depth: number = MAX_DEPTH.message): unknown => {
  try {
    return unpack(bytes, depth);
  } catch (error) {
    throw error instanceof DecodeError ? new Malformed(`a payload ${error.message}`) : error;
  }
};

/** A client's request or its reply as it is sent: `[seq, command]` or `[seq, result]`. */
export const parseNumbered = (said: unknown): { readonly seq: number; readonly value: unknown } => {
  if (!Array.isArray(said) || said.length !== 2 || !Number.isSafeInteger(said[0]) || said[0] < 0)
    throw new Malformed("a request or reply is not a number and what goes with it");
  return { seq: said[0] as number, value: said[1] as unknown };
};

/** Throws `Malformed` unless the bytes are one value of plain JSON as MessagePack. */
export const validatePayload = (bytes: Uint8Array, depth: number): void =>
  void decodePayload(bytes, depth);
