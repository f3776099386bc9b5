// Models the replies of the database's directory. It shares no code with ../directory.ts.
import type { MachineModel } from "../../../kit/conformance/reference-machine.mapping.ts";
import type { Isolation, ShardRange } from "../directory.ts";

interface State {
  isolation: Isolation;
  shards: number;
  ranges: ShardRange[];
  time: number;
}

/** The fields of all commands. Each has only some. */
interface Command {
  readonly isolation: Isolation;
  readonly shards: number;
  readonly key: string;
  readonly to: number;
  readonly epoch: number;
}

/** The first key of each shard's first range, by the number of shards. */
const FIRST_KEYS: Readonly<Record<number, readonly string[]>> = {
  1: [""],
  2: ["", "n"],
  3: ["", "i", "r"],
};

/** The wording of the reason is not part of the model. */
const IMPOSSIBLE = { type: "impossible" };

const describeTable = ({ isolation, shards, ranges }: State) => ({
  type: "table",
  isolation,
  shards,
  ranges,
});

/** Replaces the ranges that begin at the same key as `range`, or else inserts it. */
const store = (s: State, range: ShardRange) => {
  const others = s.ranges.filter(({ from }) => from !== range.from);
  s.ranges = [...others, range].sort((a, b) => (a.from < b.from ? -1 : 1));
  return describeTable(s);
};

const findStartingAt = (s: State, key: string) => s.ranges.find(({ from }) => from === key);

const isSettled = (range: ShardRange | undefined): range is ShardRange => range?.source === null;

export const directoryModel: MachineModel<State, Command> = {
  reads: ["table", "now"],
  initial: () => ({ isolation: "serializable", shards: 0, ranges: [], time: 0 }),
  apply: {
    found: (s, { isolation, shards }) => {
      if (s.shards > 0) return describeTable(s);
      const ranges = FIRST_KEYS[shards].map((from, i) => ({ from, owner: i, epoch: 1, source: i }));
      return describeTable(Object.assign(s, { isolation, shards, ranges }));
    },
    table: describeTable,
    now: (s) => ({ type: "time", time: s.time }),
    tick: (s) => ({ type: "time", time: ++s.time }),
    split: (s, { key }) => {
      const whole = s.ranges.findLast(({ from }) => from <= key);
      return isSettled(whole) ? store(s, { ...whole, from: key }) : IMPOSSIBLE;
    },
    merge: (s, { key }) => {
      const [left, right] = [s.ranges.findLast(({ from }) => from < key), findStartingAt(s, key)];
      if (!isSettled(left) || !isSettled(right) || left.owner !== right.owner) return IMPOSSIBLE;
      s.ranges = s.ranges.filter((range) => range !== right);
      return store(s, { ...left, epoch: Math.max(left.epoch, right.epoch) });
    },
    move: (s, { key, to }) => {
      const range = findStartingAt(s, key);
      if (range?.owner === to) return describeTable(s);
      if (!isSettled(range) || to >= s.shards) return IMPOSSIBLE;
      return store(s, { from: key, owner: to, epoch: range.epoch + 1, source: range.owner });
    },
    settled: (s, { key, epoch }) => {
      const range = findStartingAt(s, key);
      return range?.epoch === epoch ? store(s, { ...range, source: null }) : describeTable(s);
    },
  },
};
