// One test for each rule in Figure 2 of the Raft paper (Ongaro and Ousterhout, 2014). Each test
// gives inputs to server a of the cluster a, b, c, and checks its state and what it sends.
import { describe, expect, test } from "vitest";
import { isUpToDate } from "../../../../impl/consensus/raft/election.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import type { RaftState } from "../../../../impl/consensus/raft/state.ts";
import { resolveConfig } from "../../../../impl/kit/config.ts";
import { createPureCore, type RuntimeTypes } from "../../../../impl/kit/create-core.ts";
import type { Protocol } from "../../../../impl/kit/protocol.ts";
import type { Schema } from "../../../../impl/kit/schema.ts";
import type { Effect, Input } from "../../../../impl/runtime/core.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";

type Types = RuntimeTypes<Schema, RaftState>;

const protocol = raft(keyValue) as unknown as Protocol<Schema, RaftState>;
const core = createPureCore(protocol);
const config = resolveConfig(protocol, { nodes: ["a", "b", "c"] });

/** Server a, with a disk that syncs after each input. */
class Server {
  #memory: Types["state"];
  readonly #disk: Types["record"][];
  #seq = 0;
  /** The effects of the latest input. */
  #effects: Effect<Types>[] = [];

  constructor(records: readonly Types["record"][] = []) {
    this.#disk = [...records];
    const { state, effects } = core.boot(config, "a", { lsn: records.length, records });
    this.#memory = state;
    this.#perform(effects);
  }

  get state() {
    return this.#memory.state;
  }
  get logTerms() {
    return this.state.log.entries.map(({ term }) => term);
  }
  get replies() {
    return this.#effects.filter((effect) => effect.kind === "reply").map(({ result }) => result);
  }
  get timersSet() {
    return this.#effects
      .filter((effect) => effect.kind === "setTimer")
      .map(({ timer }) => JSON.parse(timer).type);
  }
  sentTo(id: string) {
    return this.#effects.flatMap((effect) =>
      effect.kind === "send" && effect.to === id ? [effect.message] : [],
    );
  }

  receive(from: string, message: Types["message"]) {
    return this.#handle({ kind: "message", from, message });
  }
  request(command: Types["command"]) {
    return this.#handle({ kind: "request", session: "client", seq: ++this.#seq, command });
  }
  fireTimer(type: "election" | "heartbeat") {
    return this.#handle({ kind: "timer", timer: JSON.stringify({ type }) });
  }

  /** Restarts with only the records that had to be on disk before the latest response could leave. */
  crashAfterResponse() {
    const response = this.#effects.findLast((effect) => effect.kind === "send");
    return new Server(this.#disk.slice(0, response?.after ?? 0));
  }

  #handle(input: Input<Types>) {
    this.#effects = [];
    this.#step(input);
    return this;
  }
  #step(input: Input<Types>) {
    const { state, effects } = core.step(this.#memory, input);
    this.#memory = state;
    this.#perform(effects);
  }
  #perform(effects: readonly Effect<Types>[]) {
    this.#effects.push(...effects);
    for (const effect of effects) if (effect.kind === "append") this.#disk.push(...effect.records);
    if (this.#memory.durable < this.#disk.length)
      this.#step({ kind: "durable", lsn: this.#disk.length });
  }
}

const entriesWithTerms = (...terms: number[]) => terms.map((term) => ({ term }));
const put = (value: string) => ({ type: "put", key: "k", value });
// The first argument of each message builder is the sender's term.
const appendEntries = (term: number, fields = {}) => ({
  type: "AppendEntriesRequest",
  term,
  round: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  commitIndex: 0,
  ...fields,
});
const appendResponse = (term: number, { matchIndex = 0, success = true }) => ({
  type: "AppendEntriesResponse",
  term,
  round: 1,
  success,
  matchIndex,
});
const requestVote = (term: number, fields = {}) => ({
  type: "RequestVoteRequest",
  term,
  lastLogTerm: 2,
  lastLogIndex: 2,
  ...fields,
});
const vote = (term: number, { granted = true } = {}) => ({
  type: "RequestVoteResponse",
  term,
  granted,
});

/** This implementation holds a pre-vote before each election. Server b grants it. */
const startElection = (server: Server) =>
  server
    .fireTimer("election")
    .receive("b", { type: "PreVoteResponse", term: server.state.currentTerm + 1, granted: true });

/** Follows b in term 2. Its log has the terms [1, 2], and nothing is committed. */
const createFollower = () =>
  new Server().receive("b", appendEntries(2, { entries: entriesWithTerms(1, 2) }));
/** Campaigns in term 3, with the same log. */
const createCandidate = () => startElection(createFollower());
/** Leads term 3. Its log has the terms [1, 2, 3], because a new leader appends an empty entry. */
const createLeader = () => createCandidate().receive("b", vote(3));

describe("Raft's state", () => {
  test("starts with term 0, no vote, an empty log and commitIndex 0", () => {
    expect(new Server().state).toMatchObject({
      role: "follower",
      currentTerm: 0,
      votedFor: null,
      log: { entries: [] },
      commitIndex: 0,
    });
  });

  test("has currentTerm and votedFor on disk before a vote is sent", () => {
    const restarted = createFollower().receive("c", requestVote(3)).crashAfterResponse();
    expect(restarted.state).toMatchObject({ currentTerm: 3, votedFor: "c" });
  });

  test("has log entries on disk before they are acknowledged", () => {
    expect(createFollower().crashAfterResponse().logTerms).toEqual([1, 2]);
  });

  test("resets nextIndex to the end of the log and matchIndex to 0 after an election", () => {
    // a replicates its log to b in term 3, is deposed in term 4, and wins term 5.
    const server = createLeader()
      .receive("b", appendResponse(3, { matchIndex: 3 }))
      .receive("c", appendEntries(4));
    startElection(server).receive("b", vote(5));
    expect(server.sentTo("b")).toMatchObject([{ prevLogIndex: 3 }]);
    expect(server.state.peers.b.matchIndex).toBe(0);
  });
});

describe("the receiver of AppendEntries", () => {
  test("1. rejects a request from an earlier term", () => {
    const server = createFollower().receive(
      "c",
      appendEntries(1, { entries: entriesWithTerms(1, 1) }),
    );
    expect(server.sentTo("c")).toMatchObject([{ term: 2, success: false }]);
    expect(server.logTerms).toEqual([1, 2]);
  });

  test.each([
    ["is missing", { prevLogIndex: 3, prevLogTerm: 2 }],
    ["has another term", { prevLogIndex: 2, prevLogTerm: 1 }],
  ])("2. rejects a request if the entry at prevLogIndex %s", (_, previous) => {
    const server = createFollower().receive(
      "c",
      appendEntries(3, { ...previous, entries: entriesWithTerms(3) }),
    );
    expect(server.sentTo("c")).toMatchObject([{ success: false }]);
    expect(server.logTerms).toEqual([1, 2]);
  });

  test("3. deletes a conflicting entry and all that follow it", () => {
    const server = createFollower().receive(
      "c",
      appendEntries(3, { entries: entriesWithTerms(3) }),
    );
    expect(server.logTerms).toEqual([3]);
  });

  test("3. deletes nothing if a late request has no conflict", () => {
    const server = createFollower().receive(
      "b",
      appendEntries(2, { entries: entriesWithTerms(1) }),
    );
    expect(server.logTerms).toEqual([1, 2]);
  });

  test("4. appends only the entries that it does not have", () => {
    const server = createFollower().receive(
      "b",
      appendEntries(2, { entries: entriesWithTerms(1, 2, 2) }),
    );
    expect(server.logTerms).toEqual([1, 2, 2]);
    expect(server.sentTo("b")).toMatchObject([{ success: true, matchIndex: 3 }]);
  });

  test.each([
    ["the leader's commitIndex", { commitIndex: 1, entries: entriesWithTerms(1, 2) }],
    ["the last entry of the request", { commitIndex: 2, entries: entriesWithTerms(1) }],
  ])("5. commits up to %s, if that is the lower one", (_, fields) => {
    expect(createFollower().receive("b", appendEntries(2, fields)).state.commitIndex).toBe(1);
  });
});

describe("the receiver of RequestVote", () => {
  test("1. rejects a candidate from an earlier term", () => {
    expect(createFollower().receive("c", requestVote(1)).sentTo("c")).toEqual([
      vote(2, { granted: false }),
    ]);
  });

  test("2. votes for only one candidate in a term, and repeats that vote", () => {
    const server = createFollower();
    expect(server.receive("c", requestVote(3)).sentTo("c")).toEqual([vote(3)]);
    expect(server.receive("b", requestVote(3)).sentTo("b")).toEqual([vote(3, { granted: false })]);
    expect(server.receive("c", requestVote(3)).sentTo("c")).toEqual([vote(3)]);
  });

  // The columns are the candidate's last term and index, and the vote. The voter has 2 and 2.
  test.each([
    ["votes for a shorter log with a later last term", 3, 1, true],
    ["votes for a longer log with the same last term", 2, 3, true],
    ["votes for an equal log", 2, 2, true],
    ["rejects a shorter log with the same last term", 2, 1, false],
    ["rejects a longer log with an earlier last term", 1, 3, false],
  ])("2. %s", (_, lastLogTerm, lastLogIndex, granted) => {
    const server = createFollower();
    expect(isUpToDate(server.state, { lastLogTerm, lastLogIndex })).toBe(granted);
    server.receive("c", requestVote(4, { lastLogTerm, lastLogIndex }));
    expect(server.sentTo("c")).toEqual([vote(4, { granted })]);
  });
});

describe.each(["PreVoteRequest", "RequestVoteRequest"])(
  "a joining server's reply to %s",
  (type) => {
    const members = ["b", "c"].map((id) => ({ id, address: null, votes: true }));
    const joining = { type: "Members", members };
    const ask = (server: Server) => server.receive("c", requestVote(3, { type })).sentTo("c");

    test("is a refusal while it has no entries, unlike that of a first member", () => {
      expect(ask(new Server([joining]))).toMatchObject([{ granted: false }]);
      expect(ask(new Server())).toMatchObject([{ granted: true }]);
    });

    test("is a vote once it has entries, even if they call it a learner", () => {
      const learner = { id: "a", address: null, votes: false, learner: true };
      const entries = [{ term: 1, members: [...members, learner] }];
      const added = { type: "Entries", prevLogIndex: 0, entries };
      expect(ask(new Server([joining, added]))).toMatchObject([{ granted: true }]);
    });
  },
);

describe("every server", () => {
  test("applies the committed entries in order, and no others", () => {
    const entries = ["x", "y", "z"].map((value, i) => ({
      term: 1,
      request: { session: "writer", seq: i + 1 },
      command: put(value),
    }));
    const server = new Server().receive("b", appendEntries(1, { entries, commitIndex: 2 }));
    expect(server.request({ type: "get", key: "k", stale: true }).replies).toMatchObject([
      { value: "y" },
    ]);
  });

  test.each([
    appendEntries(9),
    appendResponse(9, { matchIndex: 0, success: false }),
    requestVote(9, { lastLogTerm: 0 }),
    vote(9, { granted: false }),
  ])("adopts a higher term from $type, and becomes a follower", (message) => {
    for (const server of [createFollower(), createCandidate(), createLeader()])
      expect(server.receive("c", message).state).toMatchObject({
        role: "follower",
        currentTerm: 9,
        votedFor: null,
      });
  });
});

describe("a follower", () => {
  test("responds to leaders and candidates", () => {
    const server = createFollower();
    expect(server.sentTo("b")).toEqual([appendResponse(2, { matchIndex: 2 })]);
    expect(server.receive("c", requestVote(3)).sentTo("c")).toEqual([vote(3)]);
  });

  test("becomes a candidate after an election timeout and a successful pre-vote", () => {
    expect(createFollower().fireTimer("election").sentTo("b")).toMatchObject([
      { type: "PreVoteRequest", term: 3 },
    ]);
    expect(startElection(createFollower()).state.role).toBe("candidate");
  });

  test("resets its election timer only for the current leader or a granted vote", () => {
    const server = createFollower();
    expect(server.receive("b", appendEntries(2)).timersSet).toEqual(["election"]);
    expect(server.receive("c", appendEntries(1)).timersSet).toEqual([]);
    expect(server.receive("c", requestVote(3)).timersSet).toEqual(["election"]);
    expect(server.receive("b", requestVote(3)).timersSet).toEqual([]);
  });
});

describe("a candidate", () => {
  test("increments its term, votes for itself, resets its timer and requests votes", () => {
    const server = createCandidate();
    expect(server.state).toMatchObject({ currentTerm: 3, votedFor: "a" });
    expect(server.timersSet).toContain("election");
    for (const id of ["b", "c"]) expect(server.sentTo(id)).toEqual([requestVote(3)]);
  });

  test("becomes the leader only with a majority of votes from its term", () => {
    const server = createCandidate();
    expect(server.receive("b", vote(3, { granted: false })).state.role).toBe("candidate");
    expect(server.receive("c", vote(2)).state.role).toBe("candidate");
    expect(server.receive("c", vote(3)).state.role).toBe("leader");
  });

  test("becomes a follower on AppendEntries from the leader of its term", () => {
    expect(createCandidate().receive("c", appendEntries(3)).state).toMatchObject({
      role: "follower",
      leader: "c",
    });
  });

  test("starts a new election after another timeout", () => {
    expect(startElection(createCandidate()).sentTo("c")).toEqual([requestVote(4)]);
  });
});

describe("a leader", () => {
  test("sends AppendEntries to all servers when elected, and heartbeats while idle", () => {
    const server = createLeader();
    const expectBroadcast = (entries: object[]) => {
      for (const id of ["b", "c"])
        expect(server.sentTo(id)).toMatchObject([
          { type: "AppendEntriesRequest", term: 3, entries },
        ]);
      expect(server.timersSet).toContain("heartbeat");
    };
    expectBroadcast(entriesWithTerms(3));
    server.fireTimer("heartbeat");
    expectBroadcast([]);
  });

  test("appends a client's command, and replies only after applying it", () => {
    const server = createLeader().request(put("x"));
    expect(server.state.log.entries[3]).toMatchObject({ term: 3, command: put("x") });
    expect(server.replies).toEqual([]);

    // The command is at index 4.
    expect(server.receive("b", appendResponse(3, { matchIndex: 3 })).replies).toEqual([]);
    expect(server.receive("b", appendResponse(3, { matchIndex: 4 })).replies).toMatchObject([
      { value: "x" },
    ]);
  });

  test("sends a follower the entries from its nextIndex", () => {
    const server = createLeader()
      .receive("b", appendResponse(3, { matchIndex: 3 }))
      .request(put("x"));
    expect(server.sentTo("b")).toMatchObject([
      { prevLogIndex: 3, prevLogTerm: 3, entries: [{ command: put("x") }] },
    ]);
  });

  test("updates nextIndex and matchIndex after a success", () => {
    expect(
      createLeader().receive("b", appendResponse(3, { matchIndex: 3 })).state.peers.b,
    ).toMatchObject({
      nextIndex: 4,
      matchIndex: 3,
    });
  });

  test("lowers nextIndex and retries after a rejection", () => {
    const server = createLeader().receive(
      "b",
      appendResponse(3, { matchIndex: 1, success: false }),
    );
    expect(server.sentTo("b")).toMatchObject([
      { prevLogIndex: 1, prevLogTerm: 1, entries: entriesWithTerms(2, 3) },
    ]);
  });

  test("commits an entry of its term once a majority has it", () => {
    const server = createLeader();
    expect(server.state.commitIndex).toBe(0);
    expect(server.receive("b", appendResponse(3, { matchIndex: 3 })).state.commitIndex).toBe(3);
  });

  test("does not commit an entry of an earlier term by counting replicas", () => {
    expect(
      createLeader().receive("b", appendResponse(3, { matchIndex: 2 })).state.commitIndex,
    ).toBe(0);
  });
});
