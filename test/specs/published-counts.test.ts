// Compares the catalogue's recorded counts with those published for the same models. TLC's are in
// the manifest.json files of tlaplus/Examples. consensus/tlc.ci.test.ts explains why `generated`
// sometimes differs.
//
// TLC is the model checker of TLA+, and Stateright one for Rust.
import { expect, test } from "vitest";
import * as lamportMutex from "../../specs/clocks/lamport-mutex/lamport-mutex.instances.ts";
import * as paxosCommit from "../../specs/commit/paxos-commit/paxos-commit.instances.ts";
import * as transactionCommit from "../../specs/commit/transaction-commit.instances.ts";
import * as twoPhaseCommit from "../../specs/commit/two-phase-commit/two-phase-commit.instances.ts";
import * as consensus from "../../specs/consensus/consensus.instances.ts";
import * as paxos from "../../specs/consensus/paxos/paxos.instances.ts";
import * as voting from "../../specs/consensus/paxos/voting.instances.ts";
import { protocolOf } from "./protocol-of.ts";

const recorded = new Map(
  [transactionCommit, twoPhaseCommit, paxosCommit, consensus, voting, paxos, lamportMutex]
    .flatMap((exported) => protocolOf(exported).instances)
    .map(({ target, options }) => [target, options.expect]),
);

test.each([
  [
    "transaction-commit/3",
    { states: 34, generated: 94, depth: 7 },
    "TLC, transaction_commit/TCommit.cfg",
  ],
  [
    "two-phase-commit/3",
    { states: 288, generated: 1_146, depth: 11 },
    "TLC, transaction_commit/TwoPhase.cfg",
  ],
  ["two-phase-commit/3", { states: 288 }, "Stateright, examples/2pc.rs"],
  ["two-phase-commit/5", { states: 8_832 }, "Stateright, examples/2pc.rs"],
  ["two-phase-commit/6", { states: 50_816 }, "TLC, as the last comment of TwoPhase.tla says"],
  [
    "paxos-commit/2-3-2",
    { states: 1_321_761, depth: 28 },
    "TLC, transaction_commit/PaxosCommit.cfg",
  ],
  [
    "consensus/3",
    { states: 4, generated: 4, depth: 2 },
    "TLC, PaxosHowToWinATuringAward/MCConsensus.cfg",
  ],
  ["voting/3-2-3", { states: 6_752, depth: 16 }, "TLC, PaxosHowToWinATuringAward/MCVoting.cfg"],
  ["paxos/1-1-2", { states: 25, generated: 82, depth: 9 }, "TLC, Paxos/MCPaxos.cfg"],
  ["paxos/3-2-2", { states: 3_921, depth: 17 }, "TLC, PaxosHowToWinATuringAward/MCPaxosTiny.cfg"],
  [
    "lamport-mutex/3",
    { states: 724_274, generated: 2_729_079, depth: 61 },
    "TLC, lamport_mutex/MCLamportMutex.cfg",
  ],
] as [string, object, string][])("%s has the counts %o of %s", (target, counts) => {
  expect(recorded.get(target)).toMatchObject(counts);
});
