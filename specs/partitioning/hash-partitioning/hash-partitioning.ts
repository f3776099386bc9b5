/**
 * Hash partitioning: the hash of a key selects a slot, and a table assigns slots to nodes. A slot moves from one node to
 * another key by key, while requests are being served.
 *
 * During a migration, the old owner serves the keys that it still holds. For any other key it redirects the client to the new
 * owner, for that request only. The new owner serves only redirected clients until all keys have arrived, and then owns the
 * slot. So each key has exactly one owner, although the slot has two.
 *
 * Source:     Redis Cluster Specification, on live reconfiguration and on MOVED and ASK redirection.
 * Simplified: Slots do not affect each other, so the spec has only one. A key moves in one step, as with Redis's MIGRATE
 *             command. All requests are writes. A request that a node rejects changes nothing, and is left out. Nodes do not
 *             crash.
 * Added:      A redirection carries the number of its migration. Without that number, a client that was redirected long ago can
 *             create a key at the new owner while the old owner still holds it.
 */
import type { Id, Read, Write } from "../../language/index.ts";
import { boolean, ghost, ids, infinitelyOften, mapOf, range, record, sentMessages, setOf, spec } from "../../language/index.ts";

export interface HashPartitioning {
  readonly nodes: number;
  readonly keys: number;
  readonly moves: number;
  /** Whether the new owner ignores the number in a redirection. Redis Cluster's redirections have none. */
  readonly unnumbered?: boolean;
}

export const hashPartitioning = (constants: HashPartitioning) => {
  const Node = ids("node", constants.nodes);
  const Key = ids("key", constants.keys);
  const Move = range(0, constants.moves);
  const [first] = Node.values;

  const state = {
    node: mapOf(
      Node,
      record({
        owns: boolean,
        /** Whether the slot is migrating away from this node, or being imported by it. */
        exports: boolean,
        imports: boolean,
        /** The number of the latest migration that the node took part in. */
        move: Move,
        holds: setOf(Key),
      }),
    ),
    /** ASK redirections, with which the old owner sends a client to the new one. */
    messages: sentMessages({ Ask: { to: Node, key: Key, move: Move } }),
    history: ghost({ written: setOf(Key) }),
  };
  type State = Omit<Read<typeof state>, "history">;
  type At = { readonly n: Id<"node">; readonly key: Id<"key"> };

  /** Whether the node serves the key to any client. */
  const answers = (s: State, { n, key }: At) => s.node[n].owns && (!s.node[n].exports || s.node[n].holds.has(key));
  /** Whether the node serves clients that were redirected to it during the given migration. */
  const answersRedirected = (s: State, { n }: At, move: number) =>
    s.node[n].imports && (constants.unnumbered === true || s.node[n].move === move);
  const exporter = (s: State) => Node.filter((n) => s.node[n].exports)[0];
  const importer = (s: State) => Node.filter((n) => s.node[n].imports)[0];
  /** Whether a request for the key ends up at this node, whichever node the client contacts first. */
  const isInCharge = (s: State, n: Id<"node">, key: Id<"key">) => {
    const sender = exporter(s);
    const isSentTo =
      sender !== undefined && !s.node[sender].holds.has(key) && answersRedirected(s, { n, key }, s.node[sender].move);
    return isSentTo || answers(s, { n, key });
  };
  const isMoving = (s: State) => Node.some((n) => s.node[n].exports || s.node[n].imports);

  const store = (s: Write<typeof state>, { n, key }: At) => {
    s.node[n].holds.add(key);
    s.history.written.add(key);
  };

  return spec({
    name: "hash-partitioning",

    state,

    symmetric: [Key],

    init: {
      node: (n) => ({ owns: n === first, exports: false, imports: false, move: 0, holds: [] }),
      messages: [],
      history: { written: [] },
    },

    boundConditions: ["bounded"],

    actions: {
      // An operator migrates the slot.

      beginImport: {
        params: { to: Node },
        guard: {
          oneAtATime: (s) => !isMoving(s),
          elsewhere: (s, { to }) => !s.node[to].owns,
          bounded: (s) => Node.every((n) => s.node[n].move < constants.moves),
        },
        effect: (s, { to }) => {
          s.node[to].imports = true;
          s.node[to].move = Math.max(...Node.values.map((n) => s.node[n].move)) + 1;
        },
      },

      beginExport: {
        params: { from: Node },
        guard: {
          owner: (s, { from }) => s.node[from].owns && !s.node[from].exports,
          awaited: (s) => importer(s) !== undefined,
        },
        effect: (s, { from }) => {
          s.node[from].exports = true;
          s.node[from].move = s.node[importer(s)].move;
        },
      },

      moveKey: {
        params: { from: Node, key: Key },
        by: "from",
        guard: (s, { from, key }) => s.node[from].exports && s.node[from].holds.has(key) && importer(s) !== undefined,
        effect: (s, { from, key }) => {
          s.node[from].holds.remove(key);
          s.node[importer(s)].holds.add(key);
        },
      },

      /** The new owner takes over the slot before the old owner releases it, so that one of them always serves requests. */
      endImport: {
        params: { to: Node },
        guard: {
          imports: (s, { to }) => s.node[to].imports,
          exporting: (s) => exporter(s) !== undefined,
          allMoved: (s) => exporter(s) === undefined || s.node[exporter(s)].holds.size === 0,
        },
        effect: (s, { to }) => {
          s.node[to].imports = false;
          s.node[to].owns = true;
        },
      },

      endExport: {
        params: { from: Node },
        guard: { exports: (s, { from }) => s.node[from].exports, taken: (s) => importer(s) === undefined },
        effect: (s, { from }) => {
          s.node[from].exports = false;
          s.node[from].owns = false;
        },
      },

      // Nodes serve client requests.

      write: { params: { n: Node, key: Key }, by: "n", guard: answers, effect: store },

      redirect: {
        params: { n: Node, key: Key },
        by: "n",
        guard: (s, { n, key }) => s.node[n].exports && !s.node[n].holds.has(key) && importer(s) !== undefined,
        effect: (s, { n, key }) => s.messages.add({ type: "Ask", to: importer(s), key, move: s.node[n].move }),
      },

      writeRedirected: {
        params: { m: state.messages.any("Ask") },
        by: ({ m }) => m.to,
        guard: (s, { m }) => answersRedirected(s, { n: m.to, key: m.key }, m.move),
        effect: (s, { m }) => store(s, { n: m.to, key: m.key }),
      },
    },

    invariants: {
      /** Exactly one node serves each key, taking redirections into account. */
      oneOwner: (s) => Key.every((key) => Node.count((n) => isInCharge(s, n, key)) === 1),

      /** A key is never stored on two nodes. */
      onePlace: (s) => Key.every((key) => Node.count((n) => s.node[n].holds.has(key)) <= 1),

      /** Every key that was written is still stored on a node that owns or imports the slot. */
      writtenIsFound: (s) =>
        Key.every(
          (key) =>
            !s.history.written.has(key) || Node.some((n) => s.node[n].holds.has(key) && (s.node[n].owns || s.node[n].imports)),
        ),
    },

    steps: {
      /** A node never accepts a write to a key that another node holds. */
      answeredByOwner: (before, _after, { name, args }) => {
        if (name === "write") return Node.every((n) => n === args.n || !before.node[n].holds.has(args.key));
        return name !== "writeRedirected" || Node.every((n) => n === args.m.to || !before.node[n].holds.has(args.m.key));
      },
    },

    // An operator need not start a migration, but one that has started makes progress.
    fairness: { beginExport: "weak", moveKey: { weak: ["key"] }, endImport: "weak", endExport: "weak" },

    liveness: {
      /** Every migration eventually completes. */
      movesEnd: infinitelyOften((s) => !isMoving(s)),
    },

    witnesses: {
      /** The keys of the slot are spread over two nodes. */
      halfMoved: (s) => Node.count((n) => s.node[n].holds.size > 0) > 1,

      /** The slot has moved away and back. */
      cameBack: (s) => s.node[first].owns && !isMoving(s) && s.node[first].move > 1,
    },
  });
};
