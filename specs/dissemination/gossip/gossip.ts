/**
 * Gossip: updates spread because nodes exchange them in random pairs, and no node tracks which nodes have received them.
 *
 * In anti-entropy, two nodes compare their versions: one pushes its newer version to the other, pulls the other's, or does
 * both. Nodes repeat this forever, so every update eventually reaches all of them. Rumour mongering is cheaper. A node spreads
 * only updates that are new to it, and loses interest after contacting too many nodes that already have them. A rumour can
 * therefore die out before it reaches all nodes, so systems back it up with less frequent anti-entropy.
 *
 * Source:     Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987, sections 1.3 and 1.4.
 * Simplified: There is one item with numbered versions. An exchange is one step; a failed exchange changes nothing and is
 *             omitted. Any two nodes can communicate at any time, whereas the paper chooses them at random.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import {
  eventuallyAlways,
  type Id,
  ids,
  mapOf,
  type Read,
  range,
  record,
  spec,
  type Write,
  when,
} from "../../language/index.ts";

export interface Gossip {
  readonly nodes: number;
  readonly updates: number;
  /** The kind of anti-entropy. If omitted, updates spread only by rumour mongering. */
  readonly antiEntropy?: "push" | "pull" | "push-pull";
  /** A node loses interest after contacting this many nodes that already have the update. */
  readonly rumour?: number;
}

export const gossip = ({ nodes, updates, antiEntropy, rumour = 0 }: Gossip) => {
  if (antiEntropy !== undefined) expectOneOf("antiEntropy", antiEntropy, ["push", "pull", "push-pull"]);
  const Node = ids("node", nodes);
  const Version = range(0, updates);
  type N = Id<"node">;

  const state = {
    node: mapOf(
      Node,
      record({
        version: Version,
        /** The node spreads its version until this is 0. */
        interest: range(0, rumour),
      }),
    ),
    latest: Version,
  };
  type State = Read<typeof state>;

  const isInformed = (s: State, n: N) => s.node[n].version === s.latest;
  const tell = (s: Write<typeof state>, from: N, to: N) => {
    if (s.node[from].version <= s.node[to].version) return;
    s.node[to].version = s.node[from].version;
    s.node[to].interest = rumour;
  };

  return spec({
    name: "gossip",

    state,

    symmetric: [Node],

    init: { node: { version: 0, interest: 0 }, latest: 0 },

    actions: {
      /** A client updates the item at one node. */
      update: {
        environment: true,
        params: { n: Node },
        guard: (s) => s.latest < updates,
        withoutBound: () => true,
        effect: (s, { n }) => {
          s.latest++;
          s.node[n].version = s.latest;
          s.node[n].interest = rumour;
        },
      },

      compare: {
        when: antiEntropy !== undefined,
        params: { n: Node, other: Node },
        by: "n",
        guard: { differ: (s, { n, other }) => s.node[n].version !== s.node[other].version },
        effect: (s, { n, other }) => {
          if (antiEntropy !== "pull") tell(s, n, other);
          if (antiEntropy !== "push") tell(s, other, n);
        },
      },

      spreadRumour: {
        when: rumour > 0,
        params: { n: Node, other: Node },
        by: "n",
        guard: { interested: (s, { n, other }) => n !== other && s.node[n].interest > 0 },
        effect: (s, { n, other }) => {
          if (s.node[other].version >= s.node[n].version) s.node[n].interest--;
          tell(s, n, other);
        },
      },
    },

    /** Any state may be final. The liveness property checks that all nodes receive the update. */
    terminal: () => true,

    invariants: {
      /** No node has a version that was never written. */
      nothingInvented: (s) => Node.every((n) => s.node[n].version <= s.latest),
    },

    steps: {
      /** A node never goes back to an older version. */
      neverOlder: (before, after) => Node.every((n) => before.node[n].version <= after.node[n].version),
    },

    // Nodes keep gossiping as long as an exchange would change something.
    fairness: { compare: "weak", spreadRumour: "weak" },

    liveness: {
      /** Eventually, every node has the latest version. */
      everyoneInformed: eventuallyAlways((s) => Node.every((n) => isInformed(s, n))),
    },

    witnesses: {
      /** Every node has the last update. */
      allKnow: (s) => s.latest === updates && Node.every((n) => isInformed(s, n)),

      /** A rumour dies out before it reaches all nodes. */
      rumourStops: when(rumour > 0, (s) => Node.every((n) => s.node[n].interest === 0) && Node.some((n) => !isInformed(s, n))),
    },
  });
};
