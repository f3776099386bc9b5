// Zab's names of transactions (zxids), and how its histories are compared.
import { listOf, range, record } from "../language/index.ts";
import { agree, isPrefix } from "../prefixes.ts";

export interface Zxid {
  readonly epoch: number;
  readonly number: number;
}
type History = readonly Zxid[];

/** The types of a spec in which the leader of each epoch proposes at most so many transactions. */
export const typesFor = (proposals: readonly number[]) => {
  const most = Math.max(...proposals);
  const Epoch = range(0, proposals.length - 1);
  const Counter = range(1, most);
  return {
    Epoch,
    NewEpoch: range(1, proposals.length - 1),
    Counter,
    /** The last zxid of a history. That of the empty one has the number 0. */
    Last: record({ epoch: Epoch, number: range(0, most) }),
    History: listOf(record({ epoch: Epoch, number: Counter }), { atMost: proposals.reduce((sum, each) => sum + each) }),
  };
};

const isSame = (one: Zxid, other: Zxid) => one.epoch === other.epoch && one.number === other.number;
const isNewer = (one: Zxid, other: Zxid) => one.epoch > other.epoch || (one.epoch === other.epoch && one.number > other.number);

export const lastOf = (history: History): Zxid => history.at(-1) ?? { epoch: 0, number: 0 };
export const countIn = (history: History, epoch: number) => history.filter((txn) => txn.epoch === epoch).length;
export const contains = (history: History, txn: Zxid) => history.some((other) => isSame(txn, other));

export const areEqual = (one: History, other: History) => one.length === other.length && isPrefix(one, other, isSame);

/** The history with which an epoch begins starts with all that the other one has of older epochs. */
export const carriesOn = (start: { readonly epoch: number; readonly history: History }, other: History) => {
  const older = other.filter((txn) => txn.epoch < start.epoch);
  return isPrefix(older, start.history, isSame);
};

/** One of the histories starts with the other. */
export const areInLine = (one: History, other: History) => agree(one, other, isSame);

/** What another reports is no more recent than this server: by the epoch of its latest leader, and then by its last zxid. */
export const isNotAheadOf =
  ({ currentEpoch, history }: { readonly currentEpoch: number; readonly history: History }) =>
  (other: { readonly currentEpoch: number; readonly last: Zxid }) =>
    other.currentEpoch < currentEpoch || (other.currentEpoch === currentEpoch && !isNewer(other.last, lastOf(history)));

/** Epochs increase, and the numbers of each count up from 1. */
export const isGapless = (history: History) =>
  history.every(({ epoch, number }, i) => {
    const previous = history[i - 1] ?? { epoch: -1, number: 0 };
    return previous.epoch === epoch ? number === previous.number + 1 : previous.epoch < epoch && number === 1;
  });
