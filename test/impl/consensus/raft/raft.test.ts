// Checks that a key-value store on Raft is linearizable, that no term has two leaders, and that
// nodes agree on committed entries. `conformance` declares a test for each exhaustive, random or
// scripted run in raft.table.ts, and one for each seeded bug in raft.mutants.ts, which those runs
// must detect.

import { test } from "vitest";
import { expectResultPage, markdownTable } from "../../../tables.ts";
import { conformance } from "../../kit/conformance.ts";
import { bugs, correctRaft } from "./raft.mutants.ts";
import { table } from "./raft.table.ts";

conformance(correctRaft, { ...table, mutants: bugs });

/** The call to `conformance` above tests that each bug is found in the listed way. */
test("the manual's table of Raft bugs is up to date", () => {
  const describeFinder = (foundBy: string): string => {
    if (foundBy in (table.explored ?? {})) return `every interleaving of ${foundBy}`;
    return foundBy in (table.scripted ?? {})
      ? `a scripted run: ${foundBy}`
      : "random runs with faults";
  };
  const rows = Object.entries(bugs).map(([name, { source, foundBy }]) => [
    name,
    source,
    describeFinder(foundBy),
  ]);
  expectResultPage(
    "raft-bugs",
    `${INTRODUCTION}\n${markdownTable(["bug", "source", "found by"], rows)}`,
  );
});

const INTRODUCTION = `# Known Raft bugs that the tests catch

Other implementations of Raft had these bugs, or its authors warn of them. The tests seed each bug into the implementation behind
\`quorate run raft\` by replacing some of its handlers, and must then find it. They check that clients' responses are linearizable, that
no term has two leaders, that committed entries never change, and that healthy nodes respond. This page is generated from the tests.

Two of the bugs cannot occur in this design, so the tests use the closest equivalent. The implementation changes one member at a time,
so the first row miscounts non-voting nodes instead of two configurations. Its disk acknowledges writes in order, so the late
acknowledgement comes from a follower instead of the disk.
`;
