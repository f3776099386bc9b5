// Zab's transaction identifiers (zxids), and functions that compare histories.
import { listOf, range, record } from "../language/index.ts";
import { agree, isPrefix } from "../prefixes.ts";

export interface Zxid {
  readonly epoch: number;
  readonly number: number;
}
type History = readonly Zxid[];

/** The types for a spec in which the leader of epoch `e` proposes at most `proposals[e]` transactions. */
export const typesFor = (proposals: readonly number[]) => {
  const most = Math.max(...proposals);
  const Epoch = range(0, proposals.length - 1);
  const Counter = range(1, most);
  return {
    Epoch,
    NewEpoch: range(1, proposals.length - 1),
    Counter,
    /** The last zxid of a history. For the empty history, its number is 0. */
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

/** Whether the initial history of an epoch starts with all transactions of earlier epochs in `other`. */
export const carriesOn = (start: { readonly epoch: number; readonly history: History }, other: History) => {
  const older = other.filter((txn) => txn.epoch < start.epoch);
  return isPrefix(older, start.history, isSame);
};

/** Whether one history is a prefix of the other. */
export const areInLine = (one: History, other: History) => agree(one, other, isSame);

/** Whether another server's report is no more recent than this server, comparing the current epoch and then the last zxid. */
export const isNotAheadOf =
  ({ currentEpoch, history }: { readonly currentEpoch: number; readonly history: History }) =>
  (other: { readonly currentEpoch: number; readonly last: Zxid }) =>
    other.currentEpoch < currentEpoch || (other.currentEpoch === currentEpoch && !isNewer(other.last, lastOf(history)));

/** Whether epochs increase along the history, and the numbers within each epoch count up from 1 without gaps. */
export const isGapless = (history: History) =>
  history.every(({ epoch, number }, i) => {
    const previous = history[i - 1] ?? { epoch: -1, number: 0 };
    return previous.epoch === epoch ? number === previous.number + 1 : previous.epoch < epoch && number === 1;
  });
