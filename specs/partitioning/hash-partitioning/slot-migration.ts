/**
 * Slot migration: a hash slot moves between nodes by messages, while clients read, write and delete its keys.
 *
 * In hash-partitioning.ts, a key moves in one step, and nodes see each other's state. Here a node acts only on its own state
 * and on messages, which may be lost, late or duplicated, so this spec can follow a real cluster. The owner offers the slot,
 * and then sends one key at a time. Nobody serves a key while it is in flight. For a key that it does not hold, the old owner
 * redirects the client to the new one. Every read returns the latest write, so each key is linearizable.
 * slot-resending.ts adds the resending that makes a migration end.
 *
 * Source:     Redis Cluster Specification, on live reconfiguration and on MOVED and ASK redirection.
 * Simplified: Slots do not affect each other, so the spec has only one. A key has a single value. A node writes each change
 *             to disk before it sends anything, so a crash only loses messages, and is not a step of its own.
 * Added:      Migrations are numbered, and every message and redirection carries the number. The nodes run a migration
 *             themselves, and count the keys that have arrived, so that they can ignore late and duplicated messages.
 */
import type { Id, Read, Write } from "../../language/index.ts";
import { ghost, ids, mapOf, oneOf, optional, range, record, sentMessages, spec } from "../../language/index.ts";

export interface SlotMigration {
  readonly nodes: number;
  readonly keys: number;
  readonly values: number;
  readonly moves: number;
}

/** The value of a key that a node does not hold. Writing it deletes the key. */
export const ABSENT = 0;

export const slotMigration = ({ nodes, keys, values, moves }: SlotMigration) => {
  const Node = ids("node", nodes);
  const Key = ids("key", keys);
  const Value = range(ABSENT, values);
  /** Migrations are numbered from 1. */
  const Move = range(0, moves);
  const Count = range(0, keys);

  const messages = sentMessages(
    {
      Import: { to: Node, move: Move },
      /** The key that follows `count` earlier ones, or null once all have arrived. */
      Key: { to: Node, move: Move, count: Count, key: optional(Key), value: Value },
      Imported: { move: Move, count: Count },
      Owner: { move: Move, owner: Node },
      /** A redirection, which a client may use at any later time. */
      Ask: { to: Node, key: Key, move: Move },
    },
    { atMost: moves * (3 * keys + 4) + 1 },
  );

  const state = {
    node: mapOf(
      Node,
      record({
        /** The owner after migration `move`, which is the last one that the node knows to have ended. */
        owner: Node,
        move: Move,
        /** The node's part in the next migration. `count` keys have arrived. */
        role: oneOf("idle", "offers", "exports", "imports"),
        peer: optional(Node),
        count: Count,
        inFlight: optional(Key),
        data: mapOf(Key, Value),
      }),
    ),
    messages,
    history: ghost({ latest: mapOf(Key, Value) }),
  };
  type State = Omit<Read<typeof state>, "history">;
  type NodeId = Id<"node">;
  /** `redirected` is the migration in which the client was redirected, or 0. */
  type Request = { n: NodeId; key: Id<"key">; redirected: number };

  const isCurrent = (s: State, { n, m }: { n: NodeId; m: { move: number } }) => m.move === s.node[n].move + 1;
  const isAddressee = (_: State, { n, m }: { n: NodeId; m: { to: NodeId } }) => m.to === n;

  const wasRedirected = (s: State, { key, redirected }: Request) =>
    redirected === 0 || Node.some((to) => s.messages.has({ type: "Ask", to, key, move: redirected }));

  const serves = (s: State, { n, key, redirected }: Request) => {
    const { owner, move, role, inFlight, data } = s.node[n];
    if (role === "imports") return redirected === move + 1;
    if (role === "exports") return data[key] !== ABSENT && key !== inFlight;
    return owner === n;
  };

  /** Whether the node would serve the key to some client. */
  const isInCharge = (s: State, n: NodeId, key: Id<"key">) => {
    const request = { n, key, redirected: s.node[n].role === "imports" ? s.node[n].move + 1 : 0 };
    return wasRedirected(s, request) && serves(s, request);
  };

  const recordOwner = (s: Write<typeof state>, n: NodeId, owner: NodeId, move: number) => {
    const node = s.node[n];
    node.owner = owner;
    node.move = move;
    node.role = "idle";
    node.peer = null;
    node.count = 0;
  };

  return spec({
    name: "slot-migration",

    state,

    symmetric: [Key],

    init: {
      node: { owner: Node.values[0], move: 0, role: "idle", peer: null, count: 0, inFlight: null, data: ABSENT },
      messages: [{ type: "Owner", move: 0, owner: Node.values[0] }],
      history: { latest: ABSENT },
    },

    boundConditions: ["room"],

    actions: {
      // The old owner.

      offer: {
        params: { n: Node, to: Node },
        by: "n",
        guard: {
          owns: (s, { n }) => s.node[n].owner === n,
          isIdle: (s, { n }) => s.node[n].role === "idle",
          isElsewhere: (_, { n, to }) => to !== n,
          room: (s, { n }) => s.node[n].move < moves,
        },
        effect: (s, { n, to }) => {
          s.node[n].role = "offers";
          s.node[n].peer = to;
          s.messages.add({ type: "Import", to, move: s.node[n].move + 1 });
        },
      },

      /** The owner drops the key that has arrived, and sends the next one. */
      sendKey: {
        params: { n: Node, m: messages.any("Imported"), key: optional(Key) },
        by: "n",
        guard: {
          isCurrent,
          isAwaited: (s, { n, m }) =>
            s.node[n].role === "offers" || (s.node[n].role === "exports" && m.count > s.node[n].count),
          isRemaining: (s, { n, key }) => {
            const remaining = Key.filter((k) => s.node[n].data[k] !== ABSENT && k !== s.node[n].inFlight);
            return key === null ? remaining.length === 0 : remaining.includes(key);
          },
        },
        effect: (s, { n, m: { move, count }, key }) => {
          const node = s.node[n];
          if (node.inFlight !== null) node.data[node.inFlight] = ABSENT;
          node.role = "exports";
          node.count = count;
          node.inFlight = key;
          s.messages.add({ type: "Key", to: node.peer!, move, count, key, value: key === null ? ABSENT : node.data[key] });
        },
      },

      // The new owner.

      beginImport: {
        params: { n: Node, m: messages.any("Import") },
        by: "n",
        guard: { isAddressee, isCurrent, isIdle: (s, { n }) => s.node[n].role === "idle" },
        effect: (s, { n, m }) => {
          s.node[n].role = "imports";
          s.node[n].peer = s.node[n].owner;
          s.messages.add({ type: "Imported", move: m.move, count: 0 });
        },
      },

      /** A duplicate is not stored, because the key may have been written here since it first arrived. */
      storeKey: {
        params: { n: Node, m: messages.any("Key") },
        by: "n",
        guard: {
          isAddressee,
          isCurrent,
          hasKey: (_, { m }) => m.key !== null,
          isNext: (s, { n, m }) => m.count === s.node[n].count,
        },
        effect: (s, { n, m }) => {
          s.node[n].data[m.key!] = m.value;
          s.node[n].count = m.count + 1;
          s.messages.add({ type: "Imported", move: m.move, count: m.count + 1 });
        },
      },

      takeOver: {
        params: { n: Node, m: messages.any("Key") },
        by: "n",
        guard: { isAddressee, isCurrent, allArrived: (_, { m }) => m.key === null },
        effect: (s, { n, m }) => {
          recordOwner(s, n, n, m.move);
          s.messages.add({ type: "Owner", move: m.move, owner: n });
        },
      },

      /** Any node learns of a newer owner. At the old owner, this ends the migration. */
      learnOwner: {
        params: { n: Node, m: messages.any("Owner") },
        by: "n",
        guard: { isNewer: (s, { n, m }) => m.move > s.node[n].move },
        effect: (s, { n, m }) => recordOwner(s, n, m.owner, m.move),
      },

      // Replies to clients.

      write: {
        params: { n: Node, key: Key, redirected: Move, value: Value },
        by: "n",
        guard: { wasRedirected, serves },
        effect: (s, { n, key, value }) => {
          s.node[n].data[key] = value;
          s.history.latest[key] = value;
        },
      },

      read: {
        params: { n: Node, key: Key, redirected: Move, value: Value },
        by: "n",
        guard: { wasRedirected, serves, isStored: (s, { n, key, value }) => s.node[n].data[key] === value },
        effect: () => {},
      },

      redirect: {
        params: { n: Node, key: Key },
        by: "n",
        guard: {
          exports: (s, { n }) => s.node[n].role === "exports",
          isAbsent: (s, { n, key }) => s.node[n].data[key] === ABSENT,
        },
        effect: (s, { n, key }) => s.messages.add({ type: "Ask", to: s.node[n].peer!, key, move: s.node[n].move + 1 }),
      },

      /** A node names the last owner that it knows of. */
      reportOwner: {
        params: { n: Node, owner: Node },
        by: "n",
        guard: { isKnownOwner: (s, { n, owner }) => s.node[n].owner === owner },
        effect: () => {},
      },

      /** A node tells the client to try again later. */
      postpone: {
        params: { n: Node },
        by: "n",
        guard: { isMigrating: (s, { n }) => s.node[n].role !== "idle" },
        effect: () => {},
      },
    },

    invariants: {
      /** A node that serves a key holds its latest value. */
      serverHasLatest: (s) =>
        Key.every((key) => Node.every((n) => !isInCharge(s, n, key) || s.node[n].data[key] === s.history.latest[key])),

      /** At most one node serves each key. */
      oneServer: (s) => Key.every((key) => Node.count((n) => isInCharge(s, n, key)) <= 1),
    },

    steps: {
      /** Every read returns the latest write. */
      readsReturnLatest: (before, _after, { name, args }) => name !== "read" || args.value === before.history.latest[args.key],
    },

    witnesses: {
      /** The last migration ends, after it has moved every key. */
      allMoved: (s) =>
        s.messages.has({ type: "Imported", move: moves, count: keys }) && Node.every((n) => s.node[n].move === moves),
    },
  });
};
