import { EncodeError, pack } from "../pack.ts";
import { unpackAll } from "../unpack.ts";
import { LogError } from "./log-error.ts";

/** Of lists and objects in one another. */
const MAX_RECORD_DEPTH = 64;

/** The bytes of a record. What would come back as something else is refused: a log that returns what was not written is worse than none. */
export const encodeRecord = (record: unknown): Uint8Array => {
  try {
    return pack(record, MAX_RECORD_DEPTH);
  } catch (error) {
    throw error instanceof EncodeError
      ? new LogError("misuse", `the record${error.where} ${error.message}. ${PLAIN_JSON_ADVICE}`)
      : error;
  }
};

/** The records of a frame. Throws if the bytes are none, which a right checksum makes impossible but for a mistake in here. */
export const decodeRecords = (bytes: Uint8Array): unknown[] => unpackAll(bytes, MAX_RECORD_DEPTH);

const PLAIN_JSON_ADVICE =
  "A record is plain JSON: null, booleans, finite numbers, text, lists and objects of these.";
