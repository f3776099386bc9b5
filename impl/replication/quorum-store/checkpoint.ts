// The store's checkpoint: the remembered writes, followed by the copies in chunks.
import type { Pages } from "../../kit/protocol.ts";
import { getStored, listKeysAfter } from "./copies.ts";
import type { QuorumRules } from "./rules.ts";
import type { StoreRecord } from "./schema.ts";
import type { Replica } from "./state.ts";
import { listWrites, toWriteRecord } from "./writes.ts";

/**
 * A checkpoint is due once the log is over its limit and twice the size of the checkpoint. So a
 * checkpoint never writes more records than were appended since the last one.
 */
export const needsCheckpoint = (
  { config, keys, writes: { sizes } }: Replica,
  records: number,
): boolean => records > config.limits.log && records > 2 * (keys + sizes.old + sizes.young + 1);

export const createCheckpointPages = (rules: QuorumRules): Pages<Replica, StoreRecord> => ({
  *first({ start, joining, writes }) {
    if (start > 0) yield { type: "Started", start };
    if (joining !== null) yield { type: "Joining", start };
    yield* rules.rewritten(listWrites(writes)).map(toWriteRecord);
  },
  page: ({ copies, config }, after) => {
    const { chunk } = config.limits;
    const keys = listKeysAfter(copies, after, chunk.keys);
    const records: StoreRecord[] = [];
    let units = 0;
    for (const key of keys) {
      const { copy, promised } = getStored(copies, key)!;
      units += copy.value.length;
      if (records.length > 0 && units > chunk.units) break;
      records.push(promised ? { type: "Copy", key, copy, promised } : { type: "Copy", key, copy });
    }
    const isFull = records.length === chunk.keys || records.length < keys.length;
    return { records, next: isFull ? keys[records.length - 1] : null };
  },
});
