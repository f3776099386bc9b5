/**
 * Raft goes on while a minority is down: once the faults end, a leader is elected, stays, and has its log committed everywhere.
 *
 * These are the steps of raft.ts, with what only progress needs: the election timer, the no-op, and a server that stops for
 * good. Until the faults end, servers also restart, messages get lost, and any server times out at any moment. Afterwards
 * every server that hears from no leader may time out, and no guard limits the terms.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014: section 5.2 on
 *             the timer, and section 8 on the no-op.
 * Simplified: A new leader appends one entry. In an empty log it stands for a client's command, and otherwise for the no-op.
 *             There are no clocks: a timer is held off for as long as a leader that is up sends heartbeats which the server
 *             would accept. Messages are not duplicated, but requests are sent again and again.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { boolean, crashes, eventuallyAlways, ids, mapOf, type Read, record, restarts, spec } from "../../language/index.ts";
import { initOf } from "../../variant.ts";
import { durable, plainRaft, type ServerId, volatile } from "./raft.ts";

export interface RaftProgress {
  readonly servers: number;
  /** Faults happen up to this term. The recovery may use later ones. */
  readonly faultyTerms: number;
  /** Whether any server may stop at any time, or the last one is down from the start. */
  readonly stops: "anyTime" | "atStart";
}

/** The terms beyond the faults. The check asks for more if a recovery comes near their end. */
const SPARE_TERMS = 6;

export const raftProgress = ({ servers, faultyTerms, stops }: RaftProgress) => {
  expectOneOf("stops", stops, ["anyTime", "atStart"]);
  const terms = faultyTerms + SPARE_TERMS;
  const raft = plainRaft({ servers, terms, entries: terms, inFlight: 3 });
  const { timeout, becomeLeader, clientRequest, restart, dropMessage, duplicateMessage, ...steps } = raft.actions;
  const Server = raft.state.server.keys;
  const last = Server.values[servers - 1];
  const [value] = ids("value", 1).values;

  const server = mapOf(Server, record({ ...raft.state.server.values.fields, up: boolean }));
  // Leaders and candidates send without limit, so the network needs `whenFull`. The inherited actions name the old network.
  const network = { ...raft.state.network, whenFull: "loseNewest", assumeRoom: true, standsFor: raft.state.network };
  const state = { ...raft.state, server, network };
  type State = Pick<Read<typeof state>, "server">;

  const leads = (s: State, i: ServerId) => s.server[i].up && s.server[i].role === "leader";
  /** A leader that a later term has left behind does not count. */
  const leadsAll = (s: State, i: ServerId) =>
    leads(s, i) && Server.every((j) => !s.server[j].up || s.server[j].currentTerm === s.server[i].currentTerm);
  const hasCommitted = (s: State, i: ServerId, index: number) => !s.server[i].up || s.server[i].commitIndex === index;

  return spec({
    name: "raft-progress",
    state,
    init: { ...initOf(raft), server: (i) => ({ ...durable, ...volatile, up: stops === "anyTime" || i !== last }) },
    running: { server: (one) => one.up },

    actions: {
      ...steps,

      /** A real silence is eventually noticed. */
      timeout: {
        role: "timeout",
        params: { i: Server },
        by: "i",
        guard: {
          follows: (s, { i }) => s.server[i].role !== "leader",
          silence: (s, { i }) => !Server.some((j) => leads(s, j) && s.server[j].currentTerm >= s.server[i].currentTerm),
        },
        effect: timeout.effect,
      },

      /** A new leader appends an entry of its own term, since only that lets it commit the earlier ones (section 8). */
      becomeLeader: {
        ...becomeLeader,
        effect: (s, { i }) => {
          becomeLeader.effect(s, { i });
          clientRequest.effect(s, { i, value });
        },
      },

      // Faults. They happen any number of times, and then end.

      /** Heartbeats are late or lost, so a server times out although its leader is up. */
      suspect: {
        role: "fault",
        environment: true,
        evenIfDown: false,
        params: { i: Server },
        by: "i",
        guard: (s, { i }) => s.server[i].role !== "leader",
        effect: timeout.effect,
      },
      /** Nobody reads the state of a stopped server again, so erasing it only saves states. */
      stop: {
        ...crashes(server, (one) => one.up, { ...durable, ...volatile, up: false }, { atMost: Math.ceil(servers / 2) - 1 }),
        when: stops === "anyTime",
      },
      restart: restarts(server, volatile),
      dropMessage,
    },

    assumeProgress: true,

    liveness: {
      /** From some point on, a server leads, and all that are up are in its term. */
      elected: eventuallyAlways((s) => Server.some((i) => leadsAll(s, i))),

      /** From some point on, every server that is up knows that the leader's whole log is committed. */
      commits: eventuallyAlways((s) =>
        Server.some((i) => leadsAll(s, i) && Server.every((j) => hasCommitted(s, j, s.server[i].log.length))),
      ),
    },

    witnesses: {
      /** An entry is committed while a server is down. */
      committedWithoutOne: (s) => Server.some((i) => !s.server[i].up) && Server.some((i) => s.server[i].commitIndex > 0),
    },
  });
};
