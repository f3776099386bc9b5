// Tells a mapping which records of a step belong to a checkpoint, and so only repeat the state.
//
// A checkpoint is the last thing that a step writes. A whole one is written in one step. A streamed
// one (streamed-checkpoint.ts) takes many, and has no effect until its last record is durable.
import type { ClusterEvent } from "../../runtime/cluster.ts";
import type { Lsn, Protocol } from "../../runtime/core.ts";
import { checkpointStarts } from "../create-core.ts";
import type { Tagged } from "../schema.ts";
import { isWrapper, separateCheckpoint } from "../streamed-checkpoint.ts";

export interface NumberedRecord<P extends Protocol> {
  readonly record: P["record"];
  readonly lsn: Lsn;
}

export const listAppended = <P extends Protocol>({
  effects,
}: ClusterEvent<P>): NumberedRecord<P>[] => {
  const appended: NumberedRecord<P>[] = [];
  for (const effect of effects) {
    if (effect.kind !== "append") continue;
    let { lsn } = effect;
    for (const record of effect.records) appended.push({ record, lsn: lsn++ });
  }
  return appended;
};

/** Returns the last record before those of a checkpoint that the step appends, or Infinity. */
export const findCheckpointStart = <P extends Protocol>({ effects }: ClusterEvent<P>): Lsn => {
  const start = checkpointStarts.get(effects);
  if (start !== undefined) return start;
  for (const effect of effects) {
    if (effect.kind === "discard") return effect.upTo;
    if (effect.kind !== "append") continue;
    const offset = effect.records.findIndex(isWrapper);
    if (offset >= 0) return effect.lsn + offset - 1;
  }
  return Number.POSITIVE_INFINITY;
};

/** Lists the records that a step appends, except for those of a checkpoint. */
export const listOwnRecords = <P extends Protocol>(event: ClusterEvent<P>): NumberedRecord<P>[] => {
  const end = findCheckpointStart(event);
  return listAppended(event).filter(({ lsn }) => lsn <= end);
};

export const endsStreamedCheckpoint = (record: Tagged): boolean =>
  isWrapper(record) && record.step === "end";

/** Lists the records that a restart replays, of a log whose last record ends a streamed checkpoint. */
export const listReplayed = <R extends Tagged>(log: readonly R[]): R[] => {
  const begin = log.findLastIndex((record: Tagged) => isWrapper(record) && record.step === "begin");
  const { checkpoint, later } = separateCheckpoint(log.slice(begin));
  return [...checkpoint, ...later];
};
