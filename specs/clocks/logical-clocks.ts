/**
 * Logical clocks: nodes stamp their events so that whatever could have influenced an event has a lesser stamp. Physical clocks do
 * not promise that, since they disagree.
 *
 * A message carries the stamp of its sending, and the receiver's clock goes beyond it. Lamport's clock is one counter; two events
 * that know nothing of each other are ordered all the same. A vector clock has a counter for each node, and its order is exactly
 * that of influence. A hybrid clock stays near the physical time.
 *
 * Source:     Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978; Fidge, "Timestamps in
 *             Message-Passing Systems That Preserve the Partial Ordering", 1988, and Mattern, "Virtual Time and Global States of
 *             Distributed Systems", 1989, for vectors; Kulkarni et al., "Logical Physical Clocks", OPODIS 2014, for the hybrid.
 * Simplified: Every event is the sending or the receipt of a message. An event without a message is a sending that nobody hears.
 */
import type { Id, Read, Write } from "../language/index.ts";
import { ghost, ids, listOf, mapOf, range, record, sentMessages, setOf, spec, when } from "../language/index.ts";
import { isAtLeast } from "../prefixes.ts";

/** One number (Lamport), one for each node (vector), or a physical time and a counter (hybrid). */
export type Stamp = readonly number[];

export interface Stamping {
  readonly first: Stamp;
  /** The stamp of a node's next event: after its last one, and after that of the message received, if there is one. */
  next(last: Stamp, received: Stamp | undefined, node: number, physical: number): Stamp;
  isLess(one: Stamp, other: Stamp): boolean;
}

export const lamportClock: Stamping = {
  first: [0],
  next: ([last], received) => [Math.max(last, received?.[0] ?? 0) + 1],
  isLess: (one, other) => !isAtLeast(one, other),
};

/** Counts the events of each node that are known. Of two stamps neither may be less. */
export const vectorClock = (nodes: number): Stamping => ({
  first: Array<number>(nodes).fill(0),
  next: (last, received, node) => last.map((count, i) => Math.max(count, received?.[i] ?? 0) + (i === node ? 1 : 0)),
  isLess: (one, other) => one.every((count, i) => count <= other[i]) && one.some((count, i) => count < other[i]),
});

/** Shows the physical time, as far as that does not go back; events with the same time are counted. */
export const hybridClock: Stamping = {
  first: [0, 0],
  next: (last, received = [0, 0], _node, physical) => {
    const time = Math.max(last[0], received[0], physical);
    const counts = [last, received].flatMap(([other, count]) => (other === time ? [count] : []));
    return [time, counts.length === 0 ? 0 : Math.max(...counts) + 1];
  },
  isLess: (one, other) => !isAtLeast(one, other),
};

export interface LogicalClocks {
  readonly clock: "lamport" | "vector" | "hybrid";
  readonly nodes: number;
  /** The events of each node. */
  readonly events: number;
  /** The greatest physical time. */
  readonly time?: number;
  /** What was promised, if it is more than the clock gives. */
  readonly promised?: "converse";
}

/** The events of a few nodes, with their stamps, and what truly happened before each. */
export const eventsOf = ({ clock, nodes, events, time = 0 }: LogicalClocks) => {
  const Node = ids("node", nodes);
  const Event = ids("event", nodes * events);
  const stamping: Stamping = { lamport: lamportClock, vector: vectorClock(nodes), hybrid: hybridClock }[clock];
  const stamp = listOf(range(0, nodes * events + time), { atMost: stamping.first.length });

  const state = {
    node: mapOf(Node, record({ stamp, done: range(0, events), physical: range(0, time) })),
    messages: sentMessages({ Message: { event: Event, stamp } }, { atMost: nodes * events }),
    history: ghost({
      /** Those that have happened. */
      happened: setOf(Event),
      stamp: mapOf(Event, stamp),
      /** What happened before each event: on the same node, before a message that it received was sent, and so on. */
      before: mapOf(Event, setOf(Event)),
    }),
  };
  type State = Read<typeof state>;
  type N = Id<"node">;
  type E = Id<"event">;

  /** The i-th event of a node. */
  const eventOf = (n: N, i: number): E => Event.values[Node.values.indexOf(n) * events + i];

  return {
    Node,
    Event,
    stamping,
    state,
    eventOf,
    nextStamp: (s: Pick<State, "node">, n: N, received?: Stamp): Stamp =>
      stamping.next(s.node[n].stamp, received, Node.values.indexOf(n), s.node[n].physical),

    /** A node's next event happens, after the event that a message told of, if there was one. */
    happen: (s: Write<typeof state>, n: N, stamped: Stamp, cause?: E): E => {
      const { done } = s.node[n];
      const event = eventOf(n, done);
      for (const earlier of [...(done > 0 ? [eventOf(n, done - 1)] : []), ...(cause === undefined ? [] : [cause])]) {
        s.history.before[event].add(earlier);
        for (const other of s.history.before[earlier]) s.history.before[event].add(other);
      }
      s.history.happened.add(event);
      s.history.stamp[event] = [...stamped];
      s.node[n].stamp = [...stamped];
      s.node[n].done++;
      return event;
    },
  };
};

export const logicalClocks = (constants: LogicalClocks) => {
  const { clock, events, time = 0, promised } = constants;
  const { Node, Event, stamping, state, eventOf, nextStamp, happen } = eventsOf(constants);

  return spec({
    name: "logical-clocks",

    state,

    init: {
      node: { stamp: stamping.first, done: 0, physical: 0 },
      messages: [],
      history: { happened: [], stamp: [], before: [] },
    },

    actions: {
      send: {
        params: { n: Node },
        by: "n",
        guard: (s, { n }) => s.node[n].done < events,
        effect: (s, { n }) => {
          const stamp = nextStamp(s, n);
          const event = happen(s, n, stamp);
          s.messages.add({ type: "Message", event, stamp });
        },
      },

      receive: {
        params: { n: Node, m: state.messages.any("Message") },
        by: "n",
        guard: {
          left: (s, { n }) => s.node[n].done < events,
          fromAnother: (_s, { n, m }) => !Array.from({ length: events }, (_, i) => eventOf(n, i)).includes(m.event),
        },
        effect: (s, { n, m }) => {
          happen(s, n, nextStamp(s, n, m.stamp), m.event);
        },
      },

      /** Physical clocks go on as they like. */
      tick: {
        when: clock === "hybrid",
        environment: true,
        params: { n: Node },
        guard: (s, { n }) => s.node[n].physical < time,
        effect: (s, { n }) => {
          s.node[n].physical++;
        },
      },
    },

    invariants: {
      /** The clock condition: what happened before an event has a lesser stamp. */
      beforeIsLess: (s) =>
        Event.every((e) =>
          [...s.history.before[e]].every((earlier) => stamping.isLess(s.history.stamp[earlier], s.history.stamp[e])),
        ),

      /** Its converse: an event with a lesser stamp happened before. */
      lessIsBefore: when(clock === "vector" || promised === "converse", (s) =>
        s.history.happened.every((e) =>
          s.history.happened.every(
            (other) => !stamping.isLess(s.history.stamp[other], s.history.stamp[e]) || s.history.before[e].has(other),
          ),
        ),
      ),

      /** A hybrid clock is never ahead of every physical clock. */
      nearPhysicalTime: when(clock === "hybrid", (s) =>
        Node.every((n) => Node.some((other) => s.node[n].stamp[0] <= s.node[other].physical)),
      ),
    },

    witnesses: {
      /** Neither of two events happened before the other. */
      concurrent: (s) =>
        s.history.happened.some((e) =>
          s.history.happened.some((other) => e !== other && !s.history.before[e].has(other) && !s.history.before[other].has(e)),
        ),

      /** An event was influenced by all others. */
      heardOfAll: (s) => Event.some((e) => s.history.before[e].size === Event.size - 1),
    },

    terminal: (s) => Node.every((n) => s.node[n].done === events),
  });
};
