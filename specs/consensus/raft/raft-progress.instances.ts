// Three servers, of which one may stop for good, and mutants that keep them from electing a leader or from committing.
import { instancesOf, mutant } from "../../language/index.ts";
import { type RaftProgress, raftProgress } from "./raft-progress.ts";

export { raftProgress };

const instanceOf = instancesOf(import.meta.url);

const instance = (name: string, constants: RaftProgress) =>
  instanceOf(raftProgress, constants, {
    name,
    engine: "merged",
    bounds: ({ faultyTerms }) => ({
      faultsWithin: (s) => Object.values(s.server).every(({ currentTerm }) => currentTerm <= faultyTerms),
      deadlockAllowed: "the liveness properties find a cluster that is stuck",
    }),
  });

/** One server is down from the start, and only the first election meets faults. */
export const oneTerm = instance("one-term", { servers: 3, faultyTerms: 1, stops: "atStart" });
/** Any server stops at any time, even the leader. */
export const oneStops = instance("one-stops", { servers: 3, faultyTerms: 1, stops: "anyTime" });
/** Two servers are left, and both are needed. Faults go on through two elections. */
export const oneIsDown = instance("one-is-down", { servers: 3, faultyTerms: 2, stops: "atStart" });

const { actions, state } = oneIsDown.spec;
const Server = state.server.keys;

export const standsOnce = mutant(oneIsDown, "a candidate never stands again", {
  actions: { timeout: { guard: { follows: (s, { i }) => s.server[i].role === "follower" } } },
  breaks: "elected",
  also: ["commits"],
});

export const refusalResetsTimer = mutant(oneIsDown, "a request for a vote resets the timer, even if it is refused", {
  actions: {
    timeout: {
      guard: {
        silence: (s, { i }) =>
          Server.every((j) => j === i || s.server[j].role === "follower" || s.server[j].currentTerm < s.server[i].currentTerm),
      },
    },
  },
  breaks: "elected",
  also: ["commits"],
});

export const noNoOp = mutant(oneIsDown, "a new leader appends no no-op", {
  actions: {
    becomeLeader: {
      effect: (s, args) => {
        actions.becomeLeader.effect(s, args);
        if (s.server[args.i].log.length > 1) s.server[args.i].log.pop();
      },
    },
  },
  breaks: "commits",
});

export const neverBacksUp = mutant(oneIsDown, "a leader never lowers nextIndex", {
  actions: { handleAppendEntriesRefusal: { effect: (s, { m }) => s.network.consume(m) } },
  breaks: "commits",
});

export const waitsForAll = mutant(oneTerm, "a leader commits only what every server stores", {
  actions: {
    advanceCommitIndex: {
      guard: { stored: (s, { i, index }) => Server.every((j) => j === i || s.server[i].matchIndex[j] >= index) },
    },
  },
  breaks: "commits",
  also: ["committedWithoutOne"],
});

export const keepsItsVote = mutant(oneIsDown, "a server keeps its vote in a later term", {
  actions: {
    updateTerm: {
      effect: (s, args) => {
        const { votedFor } = s.server[args.m.to];
        actions.updateTerm.effect(s, args);
        s.server[args.m.to].votedFor = votedFor;
      },
    },
  },
  breaks: "elected",
  also: ["commits"],
});

/** With faults in only one term, no server gets ahead of the leader, so this needs the second. */
export const ignoresLaterTerms = mutant(oneIsDown, "a leader ignores later terms", {
  actions: {
    updateTerm: {
      effect: (s, args) => {
        if (s.server[args.m.to].role === "leader") s.network.consume(args.m);
        else actions.updateTerm.effect(s, args);
      },
    },
  },
  breaks: "elected",
  also: ["commits"],
});

export const needsEveryVote = mutant(oneIsDown, "a candidate waits for the votes of all servers", {
  actions: { becomeLeader: { guard: (s, { i }) => s.server[i].role === "candidate" && s.server[i].votesGranted.size === 3 } },
  breaks: "committedWithoutOne",
  also: ["elected", "commits"],
});

/** The logs of two servers never conflict, so this needs all three. */
export const neverOverwrites = mutant(oneStops, "a follower refuses an entry that conflicts with its own", {
  actions: {
    acceptAppendEntriesRequest: {
      effect: (s, args) => {
        const { m } = args;
        const own = s.server[m.to].log.at(m.prevLogIndex);
        if (own === undefined || m.entries.every(({ term }) => term === own.term))
          oneStops.spec.actions.acceptAppendEntriesRequest.effect(s, args);
        else s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: false, matchIndex: 0 });
      },
    },
  },
  breaks: "commits",
});
