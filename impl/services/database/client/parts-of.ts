import type { KeyValue } from "../words.ts";

/** UTF-16 units in a request at most: a node takes 1 MB. */
const MAX_REQUEST_LENGTH = 300_000;

/** A list of writes, in parts that fit into a request each. At least one, which may be empty. */
export const splitWrites = (writes: readonly KeyValue[]): KeyValue[][] => {
  const parts: KeyValue[][] = [[]];
  let length = 0;
  for (const write of writes) {
    const own = write.key.length + (write.value?.length ?? 0);
    if (length + own > MAX_REQUEST_LENGTH) {
      parts.push([]);
      length = 0;
    }
    parts[parts.length - 1].push(write);
    length += own;
  }
  return parts;
};
