// Checks the reference engine (the simple interpreter) against other model checkers. Each row has
// an instance, the properties to check (undefined for all), and [states, generated, depth].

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
  [twoPhaseCommit.one, undefined, [12, 20, 5]],
  [twoPhaseCommit.two, undefined, [56, 154, 8]],
  [twoPhaseCommit.three, undefined, [288, 1_146, 11]],
  [twoPhaseCommit.four, [], [1_568, 8_258, 14]],
  [transactionCommit.three, undefined, [34, 94, 7]],
  ...(isLarge ? ([[threeAcceptors, [], [3_921, 22_995, 17]]] as const) : []),
] as const)(
  "%#: states, generated and depth are the published ones",
  (subject, properties, counts) => {
    const { ended, counts: found, findings } = searchWithReference(subject, properties);
    expect({ target: subject.target, ended, found, findings }).toEqual({
      target: subject.target,
      ended: "exhausted",
      found: counts,
      findings: [],
    });
  },
);
