// Follows short runs of Raft code that commits in other ways than Figure 2 of the paper.
import { expect, test } from "vitest";
import { follow } from "../../../../checker/index.ts";
import { raftDisk } from "../../../../specs/consensus/raft/raft-disk.ts";

const three = ["a", "b", "c"];

const followRaft = (servers: string[], constants: object = {}) =>
  follow(
    raftDisk,
    { servers, terms: 3, entries: 3, reads: 0, ...constants },
    { onFailure: () => {} },
  );

type Run = ReturnType<typeof followRaft>;

const elect = (run: Run, term: number, [leader, ...voters]: readonly string[]) => {
  run.timeout({ i: leader });
  for (const i of voters) {
    run.updateTerm({ i, term });
    run.grantVote({ i, j: leader });
  }
  run.becomeLeader({ i: leader });
};

const acknowledge = (run: Run, followers: readonly string[], count = 1) => {
  for (const i of followers) run.acceptEntries({ i, prevLogIndex: 0, count, commitIndex: 0 });
};

/** All servers store an entry of term 1. The first leads term 2, where the voters acknowledge it. */
const inheritEntry = (servers: string[], voters: string[], constants?: object): Run => {
  const run = followRaft(servers, constants);
  elect(run, 1, servers);
  run.appendEntry({ i: "a", value: 5 });
  acknowledge(run, servers.slice(1));
  run.stepDown({ i: "a" });
  elect(run, 2, ["a", ...voters]);
  acknowledge(run, voters);
  return run;
};

test.each([1, 2, 3])("a leader may commit an old entry that all %i servers store", (size) => {
  const run = inheritEntry(three.slice(0, size), three.slice(1, size));
  run.advanceCommitIndex({ i: "a", index: 1 });
  expect(() => run.$finish()).not.toThrow();
});

test("an old entry is not committed while a server has acknowledged it only in an earlier term", () => {
  const run = inheritEntry(three, ["b"]);
  expect(() => run.advanceCommitIndex({ i: "a", index: 1 })).toThrow("ownTerm");
});

test("without freedoms, an old entry is never committed by counting", () => {
  const run = inheritEntry(three, ["b", "c"], { freedoms: false });
  expect(() => run.advanceCommitIndex({ i: "a", index: 1 })).toThrow("ownTerm");
});

test("a server learns of a commit made before its own term, but not of one made after it", () => {
  const run = inheritEntry(three, ["b"]);
  run.appendEntry({ i: "a", value: 6 });
  acknowledge(run, ["b"], 2);
  run.advanceCommitIndex({ i: "a", index: 2 });
  run.timeout({ i: "b" });
  // Server a committed in term 2. Now b is in term 3, and c is still in term 1.
  run.learnCommitIndex({ i: "b", index: 2 });
  expect(() => run.learnCommitIndex({ i: "c", index: 1 })).toThrow("later term is not supported");
});

test("a request for votes that overtakes the candidate's disk is refused with its reason", () => {
  const run = followRaft(three, { lag: 1 });
  run.timeout({ i: "a" });
  expect(() => run.updateTerm({ i: "b", term: 1 })).toThrow(
    "a asked for votes before term 1 was on its disk.",
  );
});

test("a change of two voters says that joint consensus is not supported", () => {
  const run = followRaft(three, { voters: 2 });
  elect(run, 1, three);
  expect(() => run.changeVoters({ i: "a", value: 0, voters: ["c", "a"] })).toThrow(
    "Joint consensus is not supported",
  );
});

/** The first server leads the founders, and has appended the entry that adds the next server. */
const addVoter = (founders: number, constants?: object): Run => {
  const run = followRaft(three, { voters: founders, ...constants });
  elect(run, 1, three.slice(0, founders));
  run.appendEntry({ i: "a", value: 0 });
  acknowledge(run, three.slice(1, founders));
  run.advanceCommitIndex({ i: "a", index: 1 });
  run.changeVoters({ i: "a", value: 0, voters: three.slice(0, founders + 1) });
  return run;
};

test("the only voter may commit the entry that adds a second by itself, but no later entry", () => {
  const run = addVoter(1);
  run.appendEntry({ i: "a", value: 1 });
  run.advanceCommitIndex({ i: "a", index: 2 });
  expect(() => run.advanceCommitIndex({ i: "a", index: 3 })).toThrow("acknowledged");
});

test.each([
  ["as one of two voters", 2, {}],
  ["without soleVoterCommits", 1, { soleVoterCommits: false }],
])("a leader may not commit a new voter by itself %s", (_, founders, constants) => {
  const run = addVoter(founders, constants);
  expect(() => run.advanceCommitIndex({ i: "a", index: 2 })).toThrow("acknowledged");
});
