/**
 * Range partitioning: each node serves ranges of keys, and ranges are split, merged and moved while requests run.
 *
 * A directory keeps the table of ranges. To move a range, it assigns the range to another node under a new epoch. The old
 * owner first stops serving the range, and then sends it with its data to the new owner. A node accepts a range only under a
 * newer epoch than it had before, so a delayed or duplicated message never makes it an owner again.
 *
 * Source:     Chang et al., "Bigtable: A Distributed Storage System for Structured Data", OSDI 2006, section 5, for splits,
 *             merges and moves; TiKV's RegionEpoch for the epochs.
 * Simplified: The directory is one process that does not fail. Nodes can read its table at any time, and it knows immediately
 *             when a range has been accepted. A client may contact any node, because its copy of the table may be stale. All
 *             requests are writes; a read would return what the node has stored. Keys have no values. Nodes do not crash.
 */
import {
  ghost,
  ids,
  infinitelyOften,
  listOf,
  mapOf,
  type Read,
  range,
  record,
  sentMessages,
  setOf,
  spec,
  subsets,
} from "../../language/index.ts";
import { endOf, merge, move, rangeOf, split } from "./ranges.ts";

export const rangePartitioning = (constants: { nodes: number; keys: number; moves: number }) => {
  const Node = ids("node", constants.nodes);
  const Key = range(0, constants.keys - 1);
  const Epoch = range(0, constants.moves + 1);
  const [first] = Node.values;
  const isSplit = constants.keys > 1;

  const state = {
    /** The directory's table of ranges. */
    table: listOf(record({ from: Key, owner: Node, epoch: Epoch }), { atMost: constants.keys }),
    node: mapOf(
      Node,
      record({
        serves: setOf(Key),
        /** The keys that have been written. */
        stored: setOf(Key),
        /** The epoch under which this node last accepted each key, or 0 if it never did. */
        epoch: mapOf(Key, Epoch),
      }),
    ),
    /** The old owner sends a range and its data to the new one. */
    messages: sentMessages(
      { Range: { to: Node, keys: subsets(Key), epoch: Epoch, stored: subsets(Key) } },
      { atMost: 2 * constants.keys * constants.moves },
    ),
    history: ghost({ acknowledged: setOf(Key) }),
  };
  type State = Omit<Read<typeof state>, "history">;

  const ownerOf = (s: State, key: number) => rangeOf(s.table, key).owner;
  const isServed = (s: State, key: number) => Node.some((n) => s.node[n].serves.has(key));

  /** Whether the assigned owner serves the key. Until it does, the directory does not change the range. */
  const isSettled = (s: State, key: number) => s.node[ownerOf(s, key)].serves.has(key);
  const begins = (s: State, key: number) => s.table.some(({ from }) => from === key);

  return spec({
    name: "range-partitioning",

    state,

    init: {
      table: [{ from: 0, owner: first, epoch: 1 }],
      node: (n) => ({ serves: n === first ? Key.values : [], stored: [], epoch: n === first ? 1 : 0 }),
      messages: [],
      history: { acknowledged: [] },
    },

    boundConditions: ["bounded"],

    actions: {
      // The directory.

      split: {
        when: isSplit,
        params: { key: Key },
        guard: { inside: (s, { key }) => !begins(s, key), settled: (s, { key }) => isSettled(s, key) },
        effect: (s, { key }) => {
          s.table = [...split(s.table, key)];
        },
      },

      merge: {
        when: isSplit,
        params: { key: Key },
        guard: {
          between: (s, { key }) => key > 0 && begins(s, key),
          oneOwner: (s, { key }) => key > 0 && ownerOf(s, key - 1) === ownerOf(s, key),
          settled: (s, { key }) => key > 0 && isSettled(s, key - 1) && isSettled(s, key),
        },
        effect: (s, { key }) => {
          s.table = [...merge(s.table, key)];
        },
      },

      move: {
        params: { key: Key, to: Node },
        guard: {
          wholeRange: (s, { key }) => begins(s, key),
          elsewhere: (s, { key, to }) => ownerOf(s, key) !== to,
          settled: (s, { key }) => isSettled(s, key),
          bounded: (s, { key }) => rangeOf(s.table, key).epoch <= constants.moves,
        },
        effect: (s, { key, to }) => {
          s.table = [...move(s.table, key, to)];
        },
      },

      // The nodes.

      /** The old owner sends the range to the new owner. No node serves the range until it arrives. */
      handOver: {
        params: { n: Node, key: Key },
        by: "n",
        guard: {
          wholeRange: (s, { key }) => begins(s, key),
          serves: (s, { n, key }) => s.node[n].serves.has(key),
          moved: (s, { n, key }) => ownerOf(s, key) !== n,
        },
        effect: (s, { n, key }) => {
          const { owner, epoch } = rangeOf(s.table, key);
          const end = endOf(s.table, rangeOf(s.table, key), constants.keys);
          const keys = Key.filter((each) => key <= each && each < end);
          s.messages.add({ type: "Range", to: owner, keys, epoch, stored: keys.filter((each) => s.node[n].stored.has(each)) });
          for (const each of keys) {
            s.node[n].serves.remove(each);
            s.node[n].stored.remove(each);
          }
        },
      },

      take: {
        params: { m: state.messages.any("Range") },
        by: ({ m }) => m.to,
        guard: { newer: (s, { m }) => m.keys.every((key) => m.epoch > s.node[m.to].epoch[key]) },
        effect: (s, { m }) => {
          for (const key of m.keys) {
            s.node[m.to].serves.add(key);
            s.node[m.to].epoch[key] = m.epoch;
          }
          for (const key of m.stored) s.node[m.to].stored.add(key);
        },
      },

      /** A client writes a key at the node that its copy of the table names. */
      write: {
        params: { n: Node, key: Key },
        by: "n",
        guard: { serves: (s, { n, key }) => s.node[n].serves.has(key) },
        effect: (s, { n, key }) => {
          s.node[n].stored.add(key);
          s.history.acknowledged.add(key);
        },
      },
    },

    invariants: {
      /** No key is served by two nodes at once. */
      oneOwner: (s) => Key.every((key) => Node.count((n) => s.node[n].serves.has(key)) <= 1),

      /** A key that no node serves is in transit to a node that will accept it. */
      noKeyLost: (s) =>
        Key.every((key) => isServed(s, key) || s.node[ownerOf(s, key)].epoch[key] < rangeOf(s.table, key).epoch),

      /** If a write to a key was acknowledged, the node that serves the key stores it. */
      acknowledgedIsKept: (s) =>
        Node.every((n) => s.node[n].serves.every((key) => !s.history.acknowledged.has(key) || s.node[n].stored.has(key))),
    },

    steps: {
      /** Only the node that accepted a key most recently serves writes to it. */
      answeredByOwner: (before, _after, { name, args }) =>
        name !== "write" ||
        Node.every((n) => n === args.n || before.node[n].epoch[args.key] < before.node[args.n].epoch[args.key]),
    },

    fairness: { handOver: { weak: ["n", "key"] }, take: "weak" },

    liveness: {
      /** Every move ends with the new owner serving the range. */
      tableIsFollowed: infinitelyOften((s) => Key.every((key) => isSettled(s, key))),
    },

    witnesses: {
      spread: (s) => Node.count((n) => s.node[n].serves.size > 0) > 1,

      /** A range has moved away and back. */
      cameBack: (s) => s.node[first].serves.some((key) => s.node[first].epoch[key] > 1),

      /** A key is temporarily not served by any node, because its range is being moved. */
      onTheWay: (s) => Key.some((key) => !isServed(s, key)),
    },
  });
};
