/**
 * Consistent hashing: nodes and keys have positions on a ring. A key belongs to the first node clockwise from it, and its
 * replicas to the nodes after that. When a node joins or leaves, only keys next to it move.
 *
 * Before the ring changes, each node copies the keys that it will be responsible for, and writes already reach these copies.
 * Then clients switch to the new ring, and nodes delete the keys that they no longer own. A leftover key would miss later
 * writes, and a failure could make its node responsible for it again. A node that fails leaves the ring immediately. The next
 * node clockwise has a replica and serves requests while a new replica is created.
 *
 * Source:     Karger et al., "Consistent Hashing and Random Trees", STOC 1997; DeCandia et al., "Dynamo: Amazon's Highly
 *             Available Key-value Store", SOSP 2007, sections 4.2 and 4.3, for virtual nodes and replicas on distinct nodes.
 * Simplified: All nodes agree on the members of the ring and detect a failure immediately. A write reaches all replicas in one
 *             step. No node fails before the previous failure is repaired. A failed node loses its data, and rejoins as a new
 *             node.
 */
import { boolean, mapOf, oneOf, type Read, record, setOf, spec, typed, when } from "../../language/index.ts";
import { isInArc, ownerOf, replicasOf, ringOf } from "./ring.ts";

export interface ConsistentHashing {
  /** The positions of each node on the ring: one for each of its virtual nodes. */
  readonly positions: Readonly<Record<string, readonly number[]>>;
  readonly keys: readonly number[];
  /** The number of replicas of each key. */
  readonly copies: number;
  /** The initial members of the ring, and the nodes that may join, leave or fail. */
  readonly members: readonly string[];
  readonly joining?: readonly string[];
  readonly leaving?: readonly string[];
  readonly failing?: readonly string[];
}

export const consistentHashing = (constants: ConsistentHashing) => {
  const { positions, copies, members, joining = [], leaving = [], failing = [] } = constants;
  const Node = oneOf(...Object.keys(positions));
  /** Keys are named after their position on the ring. */
  const Key = oneOf(...constants.keys.map(String));

  const state = {
    /** The ring that clients use, and the one that is being prepared. */
    ring: setOf(Node),
    next: setOf(Node),
    /** A node has failed, and replicas are missing. */
    repairing: boolean,
    node: mapOf(
      Node,
      record({
        holds: setOf(Key),
        /** The keys whose latest write this node has missed. */
        stale: setOf(Key),
      }),
    ),
  };
  type State = Read<typeof state>;
  type Nodes = Iterable<string>;

  const holders = (nodes: Nodes, key: string) => replicasOf(ringOf(positions, nodes), Number(key), copies);
  const isChanging = (s: State) => s.repairing || Node.some((n) => s.ring.has(n) !== s.next.has(n));

  return spec({
    name: "consistent-hashing",

    state,

    init: {
      ring: members,
      next: members,
      repairing: false,
      node: (n) => ({ holds: Key.filter((key) => holders(members, key).includes(n)), stale: [] }),
    },

    actions: {
      join: {
        when: joining.length > 0,
        params: { n: Node },
        guard: {
          may: (s, { n }) => joining.includes(n) && !s.ring.has(n),
          oneAtATime: (s) => !isChanging(s),
        },
        effect: (s, { n }) => {
          s.next.add(n);
        },
      },

      leave: {
        when: leaving.length > 0,
        params: { n: Node },
        guard: {
          may: (s, { n }) => leaving.includes(n) && s.ring.has(n) && s.ring.size > copies,
          oneAtATime: (s) => !isChanging(s),
        },
        effect: (s, { n }) => {
          s.next.remove(n);
        },
      },

      /** A node copies a key that it will be responsible for. */
      copy: {
        params: { key: Key, from: Node, to: Node },
        by: "to",
        guard: {
          wanted: (s, { key, to }) => holders(s.next, key).includes(to) && !s.node[to].holds.has(key),
          current: (s, { key, from }) => holders(s.ring, key).includes(from) && s.node[from].holds.has(key),
        },
        effect: (s, { key, from, to }) => {
          s.node[to].holds.add(key);
          if (s.node[from].stale.has(key)) s.node[to].stale.add(key);
        },
      },

      /** Clients switch to the new ring, and nodes delete the keys that they are no longer responsible for. */
      settle: {
        guard: {
          changing: isChanging,
          complete: (s) => Key.every((key) => holders(s.next, key).every((n) => s.node[n].holds.has(key))),
        },
        effect: (s) => {
          s.ring.assign(s.next);
          s.repairing = false;
          for (const n of Node) s.node[n].holds.assign(s.node[n].holds.filter((key) => holders(s.next, key).includes(n)));
        },
      },

      /** A client's write reaches the replicas on the current ring and on the next one. */
      write: {
        params: { key: Key },
        effect: (s, { key }) => {
          const reached = [...holders(s.ring, key), ...holders(s.next, key)];
          for (const n of Node) if (s.node[n].holds.has(key) && !reached.includes(n)) s.node[n].stale.add(key);
        },
      },

      // The environment.

      fail: {
        when: failing.length > 0,
        role: "fault",
        environment: true,
        params: { n: Node },
        guard: {
          may: (s, { n }) => failing.includes(n) && s.ring.has(n) && s.ring.size > copies && s.next.size > copies,
          oneAtATime: (s) => !s.repairing,
        },
        effect: (s, { n }) => {
          s.ring.remove(n);
          s.next.remove(n);
          s.node[n].holds.clear();
          s.node[n].stale.clear();
          s.repairing = true;
        },
      },
    },

    derived: {
      /** The node to which clients send each key. */
      ownerOfKey: typed(mapOf(Key, Node), (s) => (key) => ownerOf(ringOf(positions, s.ring), Number(key))),
    },

    invariants: {
      /** Every key is stored on some node. */
      noKeyLost: (s) => Key.every((key) => Node.some((n) => s.node[n].holds.has(key))),

      /** The owner of each key has its latest value. */
      ownerAnswers: (s) =>
        Key.every((key) => {
          const { holds, stale } = s.node[ownerOf(ringOf(positions, s.ring), Number(key))];
          return holds.has(key) && !stale.has(key);
        }),

      /** Each key has all of its replicas, on different nodes, except after a failure that is still being repaired. */
      enoughCopies: (s) => s.repairing || Key.every((key) => Node.count((n) => s.node[n].holds.has(key)) >= copies),
    },

    steps: {
      /** When a node joins, only the keys between its predecessor and itself move, and they move only to the new node. */
      onlyNeighboursMove: when(copies === 1 && joining.length > 0, (before, _after, { name, args }) => {
        if (name !== "copy" || before.next.size <= before.ring.size) return true;
        const ring = ringOf(positions, before.next);
        const isNew = !before.ring.has(args.to);
        return isNew && ring.some((token) => token.node === args.to && isInArc(ring, token, Number(args.key)));
      }),
    },

    witnesses: {
      /** A node has joined or left, and its keys have moved. */
      moved: (s) => !isChanging(s) && Node.some((n) => s.ring.has(n) !== members.includes(n)),
    },
  });
};
