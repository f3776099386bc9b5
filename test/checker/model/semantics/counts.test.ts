// Checks the reference engine (the simple interpreter) against other model checkers. Each row has
// an instance, the properties to check (undefined for all), and the expected counts.

import { expect, test } from "vitest";
import * as transactionCommit from "../../../../specs/commit/transaction-commit.instances.ts";
import * as twoPhaseCommit from "../../../../specs/commit/two-phase-commit.instances.ts";
import { paxos } from "../../../../specs/consensus/paxos.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { searchWithReference } from "../../search-with-reference.ts";

const threeAcceptors = instance(paxos, { acceptors: 3, values: 2, ballots: 2 });

// These counts come from TLC, Stateright and a C program. They are repeated here so that the test
// does not depend on the counts recorded beside the specs.
test.each([
  [twoPhaseCommit.one, undefined, { states: 12, generated: 20, depth: 5 }],
  [twoPhaseCommit.two, undefined, { states: 56, generated: 154, depth: 8 }],
  [twoPhaseCommit.three, undefined, { states: 288, generated: 1_146, depth: 11 }],
  [twoPhaseCommit.four, [], { states: 1_568, generated: 8_258, depth: 14 }],
  [transactionCommit.three, undefined, { states: 34, generated: 94, depth: 7 }],
  ...(isLarge
    ? ([[threeAcceptors, [], { states: 3_921, generated: 22_995, depth: 17 }]] as const)
    : []),
] as const)(
  "%#: states, generated and depth are the published ones",
  (subject, properties, { states, generated, depth }) => {
    const { ended, counts: found, findings } = searchWithReference(subject, properties);
    expect({ target: subject.target, ended, found, findings }).toEqual({
      target: subject.target,
      ended: "exhausted",
      found: [states, generated, depth],
      findings: [],
    });
  },
);
