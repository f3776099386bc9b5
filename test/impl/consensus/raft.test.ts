import { test } from "vitest";
import { expectTable, markdownTable } from "../../tables.ts";
import { conformance } from "../kit/conformance.ts";
import { bugs, right } from "./raft.mutants.ts";
import { table } from "./raft.table.ts";

conformance(right, { ...table, mutants: bugs });

/** Each is found in this way by a test of its own, above. */
test("the table of bugs", () => {
  const wayOf = (foundBy: string): string => {
    if (foundBy in (table.explored ?? {})) return `every interleaving of ${foundBy}`;
    return foundBy in (table.scripted ?? {})
      ? `a run by script: ${foundBy}`
      : "random runs with faults";
  };
  const rows = Object.entries(bugs).map(([name, { source, foundBy }]) => [
    name,
    source,
    wayOf(foundBy),
  ]);
  expectTable(
    "raft-bugs",
    `${INTRODUCTION}\n${markdownTable(["mistake", "where it was", "found by"], rows)}`,
  );
});

const INTRODUCTION = `# Bugs of Raft, made anew

Other implementations of Raft had these bugs, or its authors warn of them. Each is put into the implementation of \`quorate run raft\` by
replacing some of its handlers, and a test has to find it: what a client is told must be linearizable, no two leaders may have the same
term, nothing committed may change, and healthy nodes must answer.

Two are the nearest mistakes that this design allows. It changes one member at a time, so the first row counts nodes without a vote, not
two configurations. And its disk acknowledges in order, so the late acknowledgement is a follower's.
`;
