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
      /** The writes from 1 to this one were sent. */
      sent: Length,
      acknowledged: setOf(Write),
    }),
  };
};

export const holds = (log: Log, write: number) => log.some((entry) => entry.write === write);

/** How many entries two logs share: up to there the epochs are the same. */
export const shared = (one: Log, other: Log) => sharedLength(one, other, (a, b) => a.epoch === b.epoch);

const lastEpoch = (log: Log) => (log.length === 0 ? 0 : log[log.length - 1].epoch);

/** A log is at least as advanced as another: by the epoch of its last entry, and then by its length. */
export const isAtLeast = (log: Log, other: Log) =>
  lastEpoch(log) > lastEpoch(other) || (lastEpoch(log) === lastEpoch(other) && log.length >= other.length);

/** Two logs are equal up to the last place at which they have the same epoch. */
export const match = (one: Log, other: Log) => {
  const last = one.findLastIndex((entry, i) => i < other.length && entry.epoch === other[i].epoch);
  return one.every((entry, i) => i > last || (entry.epoch === other[i].epoch && entry.write === other[i].write));
};
