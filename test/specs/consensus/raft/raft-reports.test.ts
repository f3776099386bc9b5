// What a report tells someone who checks a Raft library against raft-disk.
import { expect, test } from "vitest";
import { follow } from "../../../../checker/index.ts";
import { raftDisk } from "../../../../specs/consensus/raft/raft-disk.ts";

const followRaft = (lag: number, servers = ["a", "b", "c"]) =>
  follow(raftDisk, { servers, lag, terms: 6, entries: 5, reads: 0 }, { onFailure: () => {} });

type Run = ReturnType<typeof followRaft>;

/** Server b has synced the new term, but not its vote for a. */
const startElection = (): Run => {
  const run = followRaft(4);
  run.timeout({ i: "a" });
  run.sync({ i: "a" });
  run.updateTerm({ i: "b", term: 1 });
  run.grantVote({ i: "b", j: "a" });
  run.sync({ i: "b" });
  return run;
};

const electLeader = (): Run => {
  const run = startElection();
  run.sync({ i: "b" });
  run.becomeLeader({ i: "a" });
  return run;
};

test("a sole voter is told to log its election after the sync of its vote", () => {
  const elect = (isSynced: boolean) => () => {
    const run = followRaft(4, ["a"]);
    run.timeout({ i: "a" });
    if (isSynced) run.sync({ i: "a" });
    run.becomeLeader({ i: "a" });
  };
  expect(elect(false)).toThrow(/own vote is not on disk yet.*after the vote's `sync`/s);
  expect(elect(true)).not.toThrow();
});

test("a refused election names the vote that is not synced", () => {
  expect(() => startElection().becomeLeader({ i: "a" })).toThrow(
    /b cast its vote but has not synced it.*one `sync` for each step/s,
  );
});

test("a refused commit names the copy that is not synced", () => {
  const run = electLeader();
  run.appendEntry({ i: "a", value: 0 });
  run.sync({ i: "a" });
  run.acceptEntries({ i: "b", prevLogIndex: 0, count: 1, commitIndex: 0 });
  expect(() => run.advanceCommitIndex({ i: "a", index: 1 })).toThrow(
    /in this term\.\s+b accepted entry 1 but has not synced it/,
  );
});

test("a commit with too few copies is blamed neither on disks nor on the spec's limits", () => {
  const run = electLeader();
  run.appendEntry({ i: "a", value: 0 });
  run.acceptEntries({ i: "b", prevLogIndex: 0, count: 0, commitIndex: 0 });
  expect(() => run.advanceCommitIndex({ i: "a", index: 1 })).toThrow("No majority");
  expect(run.$report().text).not.toMatch(/not synced|not supported/);
});

test("sync without lag asks for the constant, and does not suggest a stutter", () => {
  expect(() => followRaft(0).sync({ i: "a" })).toThrow(/^(?!.*stutter).*`lag` to be above 0/s);
});

test.each([
  ["the first step", () => followRaft(0), true],
  ["a later step", startElection, false],
])("only a run that starts too high is told to subtract: %s", (_, start, hasHint) => {
  const run = start();
  expect(() => run.timeout({ i: "c" }, { server: { c: { currentTerm: 6 } } })).toThrow("differs");
  expect(run.$report().text.includes("subtract the initial values")).toBe(hasHint);
});

test("a report says that only the last entry was compared, until a longer list is given whole", () => {
  const run = electLeader();
  const last = { term: 1, value: 0 };
  const step = { i: "a", value: 0 };
  const note = "server[].log: only the last entry was compared";
  run.appendEntry(step, { server: { a: { log: { length: 1, last } }, b: { log: [] } } });
  expect(run.$report().text).not.toContain(note);
  run.appendEntry(step, { server: { a: { log: { length: 2, last } } } });
  expect(run.$report().text).toContain(note);
  run.appendEntry(step, { server: { a: { log: [last, last, last] } } });
  expect(run.$report().text).not.toContain(note);
});
