// A checkpoint that is written gradually, between the records of later steps.
//
// Its records describe the state at the moment when it began, and each is wrapped in a `$checkpoint`
// record. A replay starts from the last checkpoint that is complete, and continues with the ordinary
// records since its beginning. So protocols need not know that the two were interleaved.
import type { Lsn } from "../runtime/core.ts";
import type { CheckpointStream, PagedRecord } from "./protocol.ts";
import type { Tagged } from "./schema.ts";
import { estimateSize, reiterable } from "./values.ts";

const TYPE = "$checkpoint";

type CheckpointRecord =
  | { readonly type: typeof TYPE; readonly step: "begin" | "end" }
  | { readonly type: typeof TYPE; readonly step: "record"; readonly record: Tagged };

/** The checkpoint grows this much faster than the rest of the log, so that it ends under any load. */
export const SPEEDUP = 4;

/** Takes the place of a record of an interrupted checkpoint. No `begin` precedes it, so it is ignored. */
export const ABANDONED_RECORD = { type: TYPE, step: "record", record: null } as Tagged;

export class StreamedCheckpoint {
  readonly #records: Iterator<Tagged>;
  /** The characters that are written whenever the disk has caught up. */
  readonly #portionSize: number;
  /** The characters that may be written now. */
  #budget = 0;
  #logSize = 0;
  #lastLsn: Lsn = 0;
  /** Once the checkpoint is complete, the records up to here are obsolete. */
  readonly upTo: Lsn;
  /** The characters written so far. */
  size = 0;
  /** Whether it may be in the middle of a run of fragments, which another run would cut off. */
  isInRun = false;

  constructor(upTo: Lsn, sources: readonly CheckpointStream<Tagged>[], portionSize: number) {
    this.upTo = upTo;
    this.#portionSize = portionSize;
    this.#records = wrapCheckpoint(sources);
  }

  /**
   * Writes as much as the pace allows, and returns whether the checkpoint is complete. `logSize` is
   * the size of the log since the checkpoint began.
   */
  advance(durable: Lsn, logSize: number, write: (record: Tagged) => Lsn): boolean {
    this.#budget += SPEEDUP * (logSize - this.#logSize);
    if (durable >= this.#lastLsn) this.#budget = Math.max(this.#budget, this.#portionSize);
    this.#logSize = logSize;
    while (this.#budget > 0) {
      const record: Tagged = this.#records.next().value;
      const size = estimateSize(record);
      this.isInRun = !isWrapper(record);
      this.#lastLsn = write(record);
      this.#budget -= size;
      this.#logSize += size;
      this.size += size;
      if (isWrapper(record) && record.step === "end") return true;
    }
    return false;
  }
}

export function* wrapCheckpoint(
  sources: readonly CheckpointStream<Tagged>[],
): Generator<CheckpointRecord | Tagged> {
  yield { type: TYPE, step: "begin" };
  for (const source of sources)
    for (const record of source) {
      if ("type" in record) yield { type: TYPE, step: "record", record };
      else yield* wrapPages(record);
    }
  yield { type: TYPE, step: "end" };
}

/** Writes one wrapped record as a run of fragments (fragments.ts), with a page in each. */
function* wrapPages({ record, field, pageCount, readPage }: PagedRecord<Tagged>): Iterable<Tagged> {
  let index = 0;
  const createFragment = (path: string[], value: unknown) => ({
    type: "$fragment",
    index: index++,
    count: pageCount + 2,
    path,
    value,
  });
  yield createFragment([], { type: TYPE, step: "record", record: null });
  yield createFragment(["record"], { ...record, [field]: null });
  for (let page = 0; page < pageCount; page++)
    yield createFragment(["record", field], readPage(page));
}

interface CheckpointHandlers<S> {
  readonly checkpoint: (state: S, stream?: (records: Iterable<Tagged>) => void) => Iterable<Tagged>;
  readonly replicas?: unknown;
}

/** Yields the records of a checkpoint without interruption. The state must not change meanwhile. */
export function* takeCheckpoint<S>(
  { checkpoint, replicas }: CheckpointHandlers<S>,
  state: S,
): Iterable<Tagged> {
  if (replicas === undefined) return yield* checkpoint(state);
  const streams: Iterable<Tagged>[] = [];
  const records = [...checkpoint(state, (stream) => void streams.push(stream))];
  yield* streams.length === 0 ? records : wrapCheckpoint([...streams, records]);
}

/** Splits a log into its last complete streamed checkpoint, if any, and the records that follow. */
export const separateCheckpoint = <R extends Tagged>(
  records: Iterable<R>,
): { readonly checkpoint: R[]; readonly later: R[] } => {
  let checkpoint: R[] = [];
  let later: R[] = [];
  let open: { readonly records: R[]; readonly laterFrom: number } | undefined;
  for (const record of records) {
    const wrapper = record as Tagged as CheckpointRecord;
    if (record.type !== TYPE) later.push(record);
    else if (wrapper.step === "begin") open = { records: [], laterFrom: later.length };
    else if (wrapper.step === "record") open?.records.push(wrapper.record as R);
    else if (open !== undefined) {
      checkpoint = open.records;
      later = later.slice(open.laterFrom);
      open = undefined;
    }
  }
  return { checkpoint, later };
};

/** Like `separateCheckpoint`, but it reads the log several times instead of holding it in memory. */
export const orderForReplay = (records: Iterable<Tagged>): Iterable<Tagged> => {
  let [begin, end, open] = [-1, -1, -1];
  for (const [at, record] of numberRecords(records)) {
    if (!isWrapper(record)) continue;
    if (record.step === "begin") open = at;
    else if (record.step === "end" && open > end) [begin, end] = [open, at];
  }
  return reiterable(function* () {
    for (const [at, record] of numberRecords(records)) {
      if (at >= end) break;
      if (at > begin && isWrapper(record) && record.step === "record") yield record.record;
    }
    for (const [at, record] of numberRecords(records))
      if (at > begin && !isWrapper(record)) yield record;
  });
};

export const isWrapper = (record: Tagged): record is CheckpointRecord => record.type === TYPE;

function* numberRecords(records: Iterable<Tagged>): Iterable<[at: number, record: Tagged]> {
  let at = 0;
  for (const record of records) yield [at++, record];
}
