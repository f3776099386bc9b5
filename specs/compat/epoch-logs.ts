// A client's numbered writes, and logs in which each write is stamped with the epoch of its leader.
import { listOf, range, record, setOf } from "../language/index.ts";
import { sharedLength } from "../prefixes.ts";

type Log = readonly { readonly epoch: number; readonly write: number }[];

export const epochLogs = ({ epochs, writes }: { readonly epochs: number; readonly writes: number }) => {
  const Epoch = range(1, epochs);
  const Write = range(1, writes);
  const Length = range(0, writes);
  return {
    Epoch,
    Write,
    Length,
    Log: listOf(record({ epoch: Epoch, write: Write }), { atMost: writes }),
    client: record({
      /** The number of the last write sent. Writes are numbered from 1. */
      sent: Length,
      acknowledged: setOf(Write),
    }),
  };
};

export const holds = (log: Log, write: number) => log.some((entry) => entry.write === write);

/** The length of the common prefix of two logs, comparing entries by epoch. */
export const shared = (one: Log, other: Log) => sharedLength(one, other, (a, b) => a.epoch === b.epoch);

const lastEpoch = (log: Log) => (log.length === 0 ? 0 : log[log.length - 1].epoch);

/** Whether a log is at least as up to date as another, comparing the epoch of the last entry and then the length. */
export const isAtLeast = (log: Log, other: Log) =>
  lastEpoch(log) > lastEpoch(other) || (lastEpoch(log) === lastEpoch(other) && log.length >= other.length);

/** Log matching: whether two logs are identical up to the last index at which their entries have the same epoch. */
export const match = (one: Log, other: Log) => {
  const last = one.findLastIndex((entry, i) => i < other.length && entry.epoch === other[i].epoch);
  return one.every((entry, i) => i > last || (entry.epoch === other[i].epoch && entry.write === other[i].write));
};
