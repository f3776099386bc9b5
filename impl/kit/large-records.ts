// A record that holds a whole state or the tail of a log has no size limit, but the write-ahead log has one. So the kit writes such a
// record as a run of fragments. The run counts only if it is complete, which keeps the record atomic across a crash.
import { type Fragment, joinFragments, splitValue } from "./fragments.ts";
import type { Tagged } from "./schema.ts";

const FRAGMENT_TYPE = "$fragment";

interface FragmentRecord extends Fragment {
  readonly type: typeof FRAGMENT_TYPE;
  /** Position in the run, from 0. */
  readonly index: number;
  /** Length of the run. */
  readonly count: number;
}

/** The records to write in place of one that is larger than `maxSize`. */
export const splitRecord = (record: Tagged, maxSize: number): Tagged[] =>
  [...splitValue(record, maxSize)].map(
    ({ path, value }, index, all): FragmentRecord => ({
      type: FRAGMENT_TYPE,
      index,
      count: all.length,
      path,
      value,
    }),
  );

/**
 * The records of a log as the protocol appended them. An incomplete run is skipped: either a crash cut off its end, so it was never
 * durable, or its start was discarded, so a later checkpoint replaces it.
 */
export function* joinRecords<R extends Tagged>(records: Iterable<R>): Iterable<R> {
  let run: FragmentRecord[] = [];
  for (const record of records) {
    if (record.type !== FRAGMENT_TYPE) {
      yield record;
      continue;
    }
    const fragment = record as Tagged as FragmentRecord;
    if (fragment.index === 0) run = [];
    if (fragment.index !== run.length) continue;
    if (run.push(fragment) < fragment.count) continue;
    yield joinFragments(run) as R;
    run = [];
  }
}
