/**
 * Mutual exclusion by Lamport's clocks: processes enter a critical section one at a time, in the order of their
 * timestamps, without a coordinator.
 *
 * A process that wants to enter sends a timestamped request to all others, which record and acknowledge it. It enters when all
 * have acknowledged and its request is older than every other request it knows of. Ties go to the process with the lower id.
 * When it leaves, it sends a release message to the others. Channels must be FIFO, so that an acknowledgement proves that no
 * older request from its sender is still in flight.
 *
 * In the paper, every message carries a clock, so a request that happened before another is granted first (condition II). By
 * default, as in LamportMutex.tla and in our implementation, only requests do. A process can then hear of a request through a
 * third process, ask later, and still enter first. The constant `stamps` selects either rule.
 *
 * Source:     Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978. The actions and
 *             messages are those of LamportMutex.tla by Merz, in tlaplus/Examples.
 * Simplified: As in LamportMutex.tla, a process acknowledges every request, and its clock ticks only when it receives one.
 *             With `stamps: "all"`, other messages raise the receiver's clock to the sender's.
 * Verified:   724,274 states, 2,729,079 generated and depth 61 with 3 processes and clocks up to 6, which matches TLC
 *             (manifest.json of tlaplus/Examples).
 */
import { expectOneOf } from "../../expect-one-of.ts";
import type { Domain, Id, Read, Write } from "../../language/index.ts";
import {
  boolean,
  forEach,
  leadsTo,
  listOf,
  mapOf,
  ordered,
  orderedIds,
  range,
  record,
  setOf,
  spec,
  subsets,
  when,
} from "../../language/index.ts";
import { observeClients } from "../../observe-clients.ts";

type P = Id<"process">;

export interface LamportMutex {
  readonly processes: number;
  /** The highest clock value. An instance must stay within it. */
  readonly maxClock: number;
  /** The number of requests that each process makes (default: unlimited). */
  readonly requests?: number;
  /** The messages that carry a clock (default: "requests"). In Lamport's paper, all do. */
  readonly stamps?: "requests" | "all";
  /** Also records which requests happened before which, and checks `causalOrder`. */
  readonly causality?: boolean;
}

export const lamportMutex = ({ processes, maxClock, requests = 0, stamps = "requests", causality = false }: LamportMutex) => {
  expectOneOf("stamps", stamps, ["requests", "all"]);
  const Process = orderedIds("process", processes);
  const Clock = range(0, maxClock + 1);

  const Stamp: Record<never, never> = stamps === "all" ? { clock: Clock } : {};
  // A queue never holds more than three messages. When requests are limited, there is extra capacity for what mutants send.
  const capacity = 3 * Math.max(requests, 1);

  const network = ordered({
    between: Process,
    messages: { Request: { clock: Clock }, Acknowledge: Stamp, Release: Stamp },
    atMost: capacity,
  });

  const state = {
    process: mapOf(
      Process,
      record({
        clock: Clock,
        /** The timestamp of each process's known request, including this process's own, or 0 if there is none. */
        request: mapOf(Process, Clock),
        /** The processes that have acknowledged this process's request. */
        acknowledged: setOf(Process),
        critical: boolean,
        /** The number of requests made so far. It is counted only when requests are limited. */
        asked: range(0, requests),
      }),
    ),
    network,
  };
  type State = Read<typeof state>;

  const others = (p: P) => Process.values.filter((q) => q !== p);

  /** Orders requests by timestamp, then by process id. */
  const isOlder = (clock: number, p: P, other: number, q: P) => clock < other || (clock === other && Process.precedes(p, q));

  const isFirst = (s: Pick<State, "process">, p: P) => {
    const { request } = s.process[p];
    return Process.every((q) => q === p || request[q] === 0 || isOlder(request[p], p, request[q], q));
  };

  /** Returns the fields that an acknowledgement or a release has beside its addresses. */
  const getStamp = (s: Pick<State, "process">, p: P) => (stamps === "all" ? { clock: s.process[p].clock } : {});

  const observeStamp = (s: Write<typeof state>, m: { readonly to: P; readonly clock?: number }) => {
    if (stamps === "all") s.process[m.to].clock = Math.max(s.process[m.to].clock, m.clock ?? 0);
  };

  const protocol = spec({
    name: "lamport-mutex",

    state,

    init: { process: { clock: 1, request: 0, acknowledged: [], critical: false, asked: 0 }, network: [] },

    boundConditions: ["allowed"],

    actions: {
      ask: {
        params: { p: Process },
        by: "p",
        guard: {
          idle: (s, { p }) => s.process[p].request[p] === 0,
          allowed: (s, { p }) => requests === 0 || s.process[p].asked < requests,
        },
        effect: (s, { p }) => {
          const { clock } = s.process[p];
          s.process[p].request[p] = clock;
          s.process[p].acknowledged.assign([p]);
          if (requests > 0) s.process[p].asked++;
          for (const q of others(p)) s.network.send({ type: "Request", from: p, to: q, clock });
        },
      },

      acknowledge: {
        params: { m: network.any("Request") },
        by: ({ m }) => m.to,
        effect: (s, { m }) => {
          const { clock } = s.process[m.to];
          s.process[m.to].request[m.from] = m.clock;
          s.process[m.to].clock = Math.max(clock, m.clock) + 1;
          s.network.reply(m, { type: "Acknowledge", ...getStamp(s, m.to) });
        },
      },

      receiveAcknowledgement: {
        params: { m: network.any("Acknowledge") },
        by: ({ m }) => m.to,
        effect: (s, { m }) => {
          s.process[m.to].acknowledged.add(m.from);
          observeStamp(s, m);
          s.network.consume(m);
        },
      },

      enter: {
        params: { p: Process },
        by: "p",
        guard: {
          acknowledgedByAll: (s, { p }) => s.process[p].acknowledged.size === processes,
          first: (s, { p }) => isFirst(s, p),
        },
        effect: (s, { p }) => {
          s.process[p].critical = true;
        },
      },

      leave: {
        params: { p: Process },
        by: "p",
        guard: (s, { p }) => s.process[p].critical,
        effect: (s, { p }) => {
          s.process[p].critical = false;
          s.process[p].request[p] = 0;
          s.process[p].acknowledged.clear();
          for (const q of others(p)) s.network.send({ type: "Release", from: p, to: q, ...getStamp(s, p) });
        },
      },

      forget: {
        params: { m: network.any("Release") },
        by: ({ m }) => m.to,
        effect: (s, { m }) => {
          s.process[m.to].request[m.from] = 0;
          observeStamp(s, m);
          s.network.consume(m);
        },
      },
    },

    invariants: {
      /** At most one process is in the critical section. */
      mutualExclusion: (s) => Process.count((p) => s.process[p].critical) <= 1,
    },

    steps: {
      /** A process that enters has the lowest timestamp of all requests, including those that it has not received. */
      oldestEnters: (before, _after, { name, args }) =>
        name !== "enter" ||
        others(args.p).every((q) => {
          const [own, other] = [before.process[args.p].request[args.p], before.process[q].request[q]];
          return other === 0 || isOlder(own, args.p, other, q);
        }),
    },

    // No process has to make a request. Messages are eventually delivered, and a process that can enter or leave eventually
    // does.
    fairness: {
      acknowledge: { weak: ["m"] },
      receiveAcknowledgement: { weak: ["m"] },
      forget: { weak: ["m"] },
      enter: { weak: ["p"] },
      leave: { weak: ["p"] },
    },

    liveness: {
      /** Every process that requests the critical section eventually enters it. */
      enters: when(
        requests > 0,
        forEach(Process, (p) =>
          leadsTo(
            (s: State) => s.process[p].request[p] > 0,
            (s: State) => s.process[p].critical,
          ),
        ),
      ),
    },

    witnesses: {
      /** A process enters the critical section. */
      entered: (s) => Process.some((p) => s.process[p].critical),
      /** Two processes have requests with the same timestamp. */
      tied: (s) =>
        Process.some(
          (p) => s.process[p].request[p] > 0 && others(p).some((q) => s.process[q].request[q] === s.process[p].request[p]),
        ),
    },

    /** Every process has made all its requests and has left the critical section. */
    terminal: (s) => requests > 0 && Process.every((p) => s.process[p].asked === requests && s.process[p].request[p] === 0),
  });

  const order = observeRequests(Process, capacity);

  return observeClients(causality, protocol, {
    state: order.state,
    init: order.init,
    on: {
      ask: (observed, _s, { p }) => {
        order.recordRequest(observed, p);
        for (const q of others(p)) order.recordSend(observed, p, q);
      },
      acknowledge: (observed, _s, { m }) => {
        order.recordReceive(observed, m);
        order.recordSend(observed, m.to, m.from);
      },
      receiveAcknowledgement: (observed, _s, { m }) => order.recordReceive(observed, m),
      enter: (observed, _s, { p }) => order.recordGrant(observed, p),
      leave: (observed, _s, { p }) => {
        for (const q of others(p)) order.recordSend(observed, p, q);
      },
      forget: (observed, _s, { m }) => order.recordReceive(observed, m),
    },
    invariants: {
      /** Lamport's condition II: a process enters only after every request that happened before its own has been granted. */
      causalOrder: (s) => Process.every((p) => !s.process[p].critical || s.observed.precededBy[p].size === 0),
    },
    refines: {},
  });
};

/**
 * Tracks which waiting requests happened before which, without the protocol's clocks. A process has at most one waiting
 * request, so the process stands for it. Returns the ghost state and its updates, for channels of up to `capacity` messages.
 */
const observeRequests = (Process: Domain<P>, capacity: number) => {
  const state = {
    /** The waiting requests that happened before each process's next step. */
    heardOf: mapOf(Process, setOf(Process)),
    /** The same for each message in flight, by sender and receiver. */
    carried: mapOf(Process, mapOf(Process, listOf(subsets(Process), { atMost: capacity }))),
    /** The waiting requests that happened before each process's own. */
    precededBy: mapOf(Process, setOf(Process)),
  };
  type Observed = Write<typeof state>;

  return {
    state,
    init: { heardOf: () => [], carried: () => () => [], precededBy: () => [] },

    recordRequest: (observed: Observed, p: P): void => {
      observed.precededBy[p].assign([...observed.heardOf[p]]);
      observed.heardOf[p].add(p);
    },

    recordSend: (observed: Observed, from: P, to: P): void => {
      observed.carried[from][to].push([...observed.heardOf[from]]);
    },

    recordReceive: (observed: Observed, { from, to }: { readonly from: P; readonly to: P }): void => {
      const [requests, ...later] = observed.carried[from][to];
      for (const p of requests) observed.heardOf[to].add(p);
      observed.carried[from][to] = later;
    },

    /** Forgets a request everywhere, since it no longer waits. */
    recordGrant: (observed: Observed, granted: P): void => {
      for (const p of Process) {
        observed.heardOf[p].remove(granted);
        observed.precededBy[p].remove(granted);
        for (const to of Process)
          observed.carried[p][to] = observed.carried[p][to].map((requests) => requests.filter((q) => q !== granted));
      }
    },
  };
};
