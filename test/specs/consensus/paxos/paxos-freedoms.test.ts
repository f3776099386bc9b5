// Follows short runs of correct Paxos code that the ports in docs/ports/ do not produce.
import { expect, test } from "vitest";
import { follow } from "../../../../checker/index.ts";
import { multiPaxosNodes } from "../../../../specs/consensus/multi-paxos/multi-paxos-nodes.ts";
import { paxos, paxosWithLearners } from "../../../../specs/consensus/paxos/paxos-learners.ts";
import { paxosRoles } from "../../../../specs/consensus/paxos/paxos-roles.ts";

const acceptors = ["a", "b", "c"];
const values = ["x", "y"];
/** These tests expect failures, which would otherwise also fail the test file. */
const expectingFailure = { onFailure: () => {} };

test("paxos follows more ballots than a search could cover, without further constants", () => {
  const run = follow(paxos, { acceptors, values, ballots: 50 });
  run.phase1a({ bal: 12 });
  run.phase1b({ acc: "a", m: { type: "1a", bal: 12 } });
  expect(run.$finish().steps).toBe(2);
});

test("paxos accepts a promise whose request was overtaken, and a vote below an earlier one", () => {
  const run = follow(paxosWithLearners, { acceptors, values, ballots: 2, learners: 1 });
  for (const bal of [0, 1]) {
    run.phase1a({ bal });
    for (const acc of ["a", "b"]) run.phase1b({ acc, m: { type: "1a", bal } });
    run.phase2a({ bal, val: values[bal] });
  }
  run.phase2bWithoutPromise({ acc: "c", m: { type: "2a", bal: 1, val: "y" } });
  run.phase2b({ acc: "c", m: { type: "2a", bal: 0, val: "x" } });
  run.phase1b({ acc: "c", m: { type: "1a", bal: 1 } });
  run.phase1b({ acc: "c", m: { type: "1a", bal: 1 } });
  run.$observe({ acceptor: { c: { maxBal: 1, maxVBal: 1, maxVal: "y" } } });
  expect(run.$finish().steps).toBeGreaterThanOrEqual(12);
});

test("paxos-roles accepts a resent prepare request, but not after its proposer restarts", () => {
  const constants = { proposers: 2, acceptors, learners: 1, ballots: 2, crashes: true };
  const run = follow(paxosRoles, constants, expectingFailure);
  for (let copy = 0; copy < 2; copy++) {
    run.ask({ p: 0, bal: 0 });
    run.promise({ acc: "a", m: { type: "1a", bal: 0 } });
  }
  run.restart({ process: 0 });
  expect(() => run.ask({ p: 0, bal: 0 })).toThrow("later");
});

test("multi-paxos lets a leader learn a later slot first, but no node apply it first", () => {
  const constants = { nodes: acceptors, commands: 2, slots: 2, ballots: 1 };
  const run = follow(multiPaxosNodes, constants, expectingFailure);
  const proposal = { bal: 0, slot: 2, cmd: 1 };
  for (const n of ["a", "b"]) run.promise({ n, bal: 0 });
  run.propose(proposal);
  run.accept({ n: "a", ...proposal });
  run.acceptWithoutPromise({ n: "c", ...proposal });
  run.learn(proposal);
  expect(() => run.apply({ n: "a", slot: 2, cmd: 1 })).toThrow("next");
});
