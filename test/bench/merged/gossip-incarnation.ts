// Gossip with incarnation numbers. A restarted node counts from 0 again. In the broken design, a peer that
// holds it dead at a higher number drops its messages in silence, so it is never seen alive.
// Source: issue 311 of hashicorp/memberlist.

import type { Write } from "../../../specs/language/index.ts";
import {
  boolean,
  eventuallyAlways,
  ids,
  instance,
  loses,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

type Constants = {
  nodes: number;
  maxIncarnation: number;
  restarts: number;
  suspicions: number;
  fixed: boolean;
};

export const gossip = ({ nodes, maxIncarnation, restarts, suspicions, fixed }: Constants) => {
  const Node = ids("node", nodes);
  type N = (typeof Node.values)[number];
  const Incarnation = range(0, maxIncarnation);
  const Status = oneOf("alive", "suspect", "dead");

  const network = unordered({
    between: Node,
    messages: {
      Alive: { about: Node, incarnation: Incarnation },
      Suspect: { about: Node, incarnation: Incarnation },
      Dead: { about: Node, incarnation: Incarnation },
    },
    atMost: 4,
    whenFull: "loseNewest",
    assumeRoom: true,
  });

  const state = {
    node: mapOf(
      Node,
      record({
        up: boolean,
        incarnation: Incarnation,
        view: mapOf(Node, optional(record({ status: Status, incarnation: Incarnation }))),
      }),
    ),
    crashesLeft: range(0, restarts),
    suspicionsLeft: range(0, suspicions),
    network,
  };

  const broadcast = (
    s: Write<typeof state>,
    from: N,
    type: "Alive" | "Suspect" | "Dead",
    about: N,
    incarnation: number,
  ) => {
    for (const to of Node.values) {
      if (to !== from && s.node[from].view[to]?.status !== "dead")
        s.network.send({ type, from, to, about, incarnation });
    }
  };

  const refute = (s: Write<typeof state>, n: N, accused: number) => {
    if (accused < s.node[n].incarnation) return;
    s.node[n].incarnation = accused + 1;
    broadcast(s, n, "Alive", n, accused + 1);
  };

  return spec({
    name: "gossip",
    state,
    init: {
      node: { up: true, incarnation: 0, view: { status: "alive", incarnation: 0 } },
      crashesLeft: restarts,
      suspicionsLeft: suspicions,
      network: [],
    },
    actions: {
      /** The periodic ping, which carries the sender's own incarnation. */
      announce: {
        params: { n: Node, to: Node },
        guard: (s, { n, to }) =>
          n !== to &&
          s.node[n].up &&
          !s.network.some(
            (m) => m.type === "Alive" && m.from === n && m.to === to && m.about === n,
          ),
        effect: (s, { n, to }) => {
          s.network.send({
            type: "Alive",
            from: n,
            to,
            about: n,
            incarnation: s.node[n].incarnation,
          });
        },
      },
      suspect: {
        role: "fault",
        params: { n: Node, about: Node },
        guard: (s, { n, about }) =>
          s.suspicionsLeft > 0 &&
          n !== about &&
          s.node[n].up &&
          s.node[n].view[about]?.status === "alive",
        effect: (s, { n, about }) => {
          const seen = s.node[n].view[about]!;
          s.suspicionsLeft--;
          seen.status = "suspect";
          broadcast(s, n, "Suspect", about, seen.incarnation);
        },
      },
      declareDead: {
        role: "timeout",
        params: { n: Node, about: Node },
        guard: (s, { n, about }) => s.node[n].up && s.node[n].view[about]?.status === "suspect",
        effect: (s, { n, about }) => {
          const seen = s.node[n].view[about]!;
          seen.status = "dead";
          broadcast(s, n, "Dead", about, seen.incarnation);
        },
      },
      onAlive: {
        params: { m: network.any("Alive") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          if (!me.up || m.about === m.to) return;
          const seen = me.view[m.about];
          if (seen === null || m.incarnation > seen.incarnation) {
            me.view[m.about] = { status: "alive", incarnation: m.incarnation };
            broadcast(s, m.to, "Alive", m.about, m.incarnation);
          } else if (fixed && seen.status !== "alive") {
            s.network.send({
              type: seen.status === "dead" ? "Dead" : "Suspect",
              from: m.to,
              to: m.about,
              about: m.about,
              incarnation: seen.incarnation,
            });
          }
        },
      },
      onAccusation: {
        params: { m: network.any("Suspect", "Dead") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          if (!me.up) return;
          if (m.about === m.to) return refute(s, m.to, m.incarnation);
          const seen = me.view[m.about];
          if (seen === null || m.incarnation < seen.incarnation || seen.status === "dead") return;
          if (m.type === "Suspect" && seen.status === "suspect") return;
          me.view[m.about] = {
            status: m.type === "Dead" ? "dead" : "suspect",
            incarnation: m.incarnation,
          };
          broadcast(s, m.to, m.type, m.about, m.incarnation);
        },
      },
      crash: {
        role: "fault",
        environment: true,
        params: { n: Node },
        guard: (s, { n }) => s.node[n].up && s.crashesLeft > 0,
        effect: (s, { n }) => {
          s.crashesLeft--;
          s.node[n].up = false;
          s.node[n].incarnation = 0;
          for (const other of Node.values) if (other !== n) s.node[n].view[other] = null;
        },
      },
      restart: {
        role: "recovery",
        params: { n: Node },
        guard: (s, { n }) => !s.node[n].up,
        effect: (s, { n }) => {
          s.node[n].up = true;
        },
      },
      lose: loses(network),
    },
    assumeProgress: true,
    invariants: {
      neverAccusesItself: (s) => Node.every((n) => s.node[n].view[n]?.status === "alive"),
    },
    liveness: {
      everyoneSeenAlive: eventuallyAlways((s) =>
        Node.every((a) => Node.every((b) => s.node[a].view[b]?.status === "alive")),
      ),
    },
    witnesses: { refuted: (s) => Node.some((n) => s.node[n].incarnation > 0) },
  });
};

export const bug = instance(gossip, {
  nodes: 3,
  maxIncarnation: 2,
  restarts: 1,
  suspicions: 1,
  fixed: false,
});
export const fix = instance(gossip, {
  nodes: 3,
  maxIncarnation: 2,
  restarts: 1,
  suspicions: 1,
  fixed: true,
});
