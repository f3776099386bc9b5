/**
 * Logical clocks: nodes timestamp their events so that an event that happened before another has a smaller timestamp. Physical
 * clocks cannot guarantee this, because they disagree.
 *
 * A message carries the timestamp of its send event, and the receiver advances its clock past it. A Lamport clock is a single
 * counter, so it also orders concurrent events. A vector clock has one counter per node, and its order is exactly the
 * happened-before relation. A hybrid logical clock stays between its own physical clock and the fastest one.
 *
 * Source:     Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978; Fidge, "Timestamps in
 *             Message-Passing Systems That Preserve the Partial Ordering", 1988, and Mattern, "Virtual Time and Global States of
 *             Distributed Systems", 1989, for vectors; Kulkarni et al., "Logical Physical Clocks", OPODIS 2014, for the hybrid.
 * Simplified: Every event sends or receives a message. A local event is modeled as a send that no node receives.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import type { Id, Read, Write } from "../../language/index.ts";
import { ghost, ids, listOf, mapOf, range, record, sentMessages, setOf, spec, when } from "../../language/index.ts";
import { isAtLeast } from "../../prefixes.ts";

/** A timestamp: one counter (Lamport), one counter per node (vector), or a physical time and a counter (hybrid). */
export type Stamp = readonly number[];

export interface Stamping {
  readonly first: Stamp;
  /** Returns the timestamp of a node's next event, which is later than its last event and than the received message, if any. */
  next(last: Stamp, received: Stamp | undefined, node: number, physical: number): Stamp;
  isLess(one: Stamp, other: Stamp): boolean;
}

export const lamportClock: Stamping = {
  first: [0],
  next: ([last], received) => [Math.max(last, received?.[0] ?? 0) + 1],
  isLess: (one, other) => !isAtLeast(one, other),
};

/** Counts the known events of each node. Two timestamps may be incomparable. */
export const vectorClock = (nodes: number): Stamping => ({
  first: Array<number>(nodes).fill(0),
  next: (last, received, node) => last.map((count, i) => Math.max(count, received?.[i] ?? 0) + (i === node ? 1 : 0)),
  isLess: (one, other) => one.every((count, i) => count <= other[i]) && one.some((count, i) => count < other[i]),
});

/** Follows physical time but never goes backward. A counter orders events with the same time. */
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
  /** The number of events per node. */
  readonly events: number;
  /** The highest physical time. */
  readonly time?: number;
  /** Also checks the converse of the clock condition, even if the clock does not guarantee it. */
  readonly promised?: "converse";
}

/** Models the nodes' events, with their timestamps and the true happened-before relation. */
export const eventsOf = ({ clock, nodes, events, time = 0 }: LogicalClocks) => {
  expectOneOf("clock", clock, ["lamport", "vector", "hybrid"]);
  const Node = ids("node", nodes);
  const Event = ids("event", nodes * events);
  const stamping: Stamping = { lamport: lamportClock, vector: vectorClock(nodes), hybrid: hybridClock }[clock];
  const stamp = listOf(range(0, nodes * events + time), { atMost: stamping.first.length });

  const state = {
    node: mapOf(Node, record({ stamp, done: range(0, events), physical: range(0, time) })),
    messages: sentMessages({ Message: { event: Event, stamp } }, { atMost: nodes * events }),
    history: ghost({
      /** The events that have happened. */
      happened: setOf(Event),
      stamp: mapOf(Event, stamp),
      /** The events that happened before each event: the transitive closure of local order and send-receive order. */
      before: mapOf(Event, setOf(Event)),
    }),
  };
  type State = Read<typeof state>;
  type N = Id<"node">;
  type E = Id<"event">;

  /** Returns the i-th event of a node. */
  const eventOf = (n: N, i: number): E => Event.values[Node.values.indexOf(n) * events + i];

  return {
    Node,
    Event,
    stamping,
    state,
    eventOf,
    nextStamp: (s: Pick<State, "node">, n: N, received?: Stamp): Stamp =>
      stamping.next(s.node[n].stamp, received, Node.values.indexOf(n), s.node[n].physical),

    /** Records a node's next event. For a receive event, `cause` is the matching send event. */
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
  if (promised !== undefined) expectOneOf("promised", promised, ["converse"]);
  const { Node, Event, stamping, state, eventOf, nextStamp, happen } = eventsOf(constants);

  return spec({
    name: "logical-clocks",

    state,

    init: {
      node: { stamp: stamping.first, done: 0, physical: 0 },
      messages: [],
      history: { happened: [], stamp: [], before: [] },
    },

    boundConditions: ["left"],

    actions: {
      send: {
        params: { n: Node },
        by: "n",
        guard: (s, { n }) => s.node[n].done < events,
        withoutBound: () => true,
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

      /** Physical clocks advance independently of one another. */
      tick: {
        when: clock === "hybrid",
        environment: true,
        params: { n: Node },
        guard: (s, { n }) => s.node[n].physical < time,
        withoutBound: () => true,
        effect: (s, { n }) => {
          s.node[n].physical++;
        },
      },
    },

    invariants: {
      /** The clock condition: an event that happened before another has a smaller timestamp. */
      beforeIsLess: (s) =>
        Event.every((e) =>
          [...s.history.before[e]].every((earlier) => stamping.isLess(s.history.stamp[earlier], s.history.stamp[e])),
        ),

      /** The converse of the clock condition: an event with a smaller timestamp than another happened before it. */
      lessIsBefore: when(clock === "vector" || promised === "converse", (s) =>
        s.history.happened.every((e) =>
          s.history.happened.every(
            (other) => !stamping.isLess(s.history.stamp[other], s.history.stamp[e]) || s.history.before[e].has(other),
          ),
        ),
      ),

      /** A hybrid clock is never ahead of the fastest physical clock. */
      nearPhysicalTime: when(clock === "hybrid", (s) =>
        Node.every((n) => Node.some((other) => s.node[n].stamp[0] <= s.node[other].physical)),
      ),
    },

    steps: {
      /** A hybrid clock gives an event a time that is not behind the physical clock of its node. */
      notBehindPhysicalTime: when(clock === "hybrid", (before, after) =>
        Node.every((n) => after.node[n].done === before.node[n].done || after.node[n].stamp[0] >= before.node[n].physical),
      ),
    },

    witnesses: {
      /** Neither of two events happened before the other. */
      concurrent: (s) =>
        s.history.happened.some((e) =>
          s.history.happened.some((other) => e !== other && !s.history.before[e].has(other) && !s.history.before[other].has(e)),
        ),

      /** All other events happened before one event. */
      heardOfAll: (s) => Event.some((e) => s.history.before[e].size === Event.size - 1),
    },

    terminal: (s) => Node.every((n) => s.node[n].done === events),
  });
};
