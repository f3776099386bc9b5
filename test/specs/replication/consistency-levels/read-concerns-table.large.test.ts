// Generates the manual's table of read and write concerns. The checker decides every entry.
import { expect, test } from "vitest";
import * as concerns from "../../../../specs/replication/consistency-levels/read-concerns.instances.ts";
import type { ReadConcerns } from "../../../../specs/replication/consistency-levels/read-concerns.ts";
import { expectTable, markdownTable } from "../../../tables.ts";
import { checkGuarantees, listTableRows, type Violations } from "./guarantees.ts";

const rows: string[][] = [];
const broken = new Map<string, Violations>();
for (const instance of listTableRows(concerns)) {
  const { write, read, from } = instance.constants as ReadConcerns;
  const found = await checkGuarantees(instance);
  broken.set(instance.name, found.broken);
  rows.push([write, read, from === "any" ? "any member" : "the leader", ...found.cells]);
}

const page = () => `# Read and write concerns

A register is stored on three members, one of which is the leader. A second leader may be elected without the first one knowing.

This page is generated. The checker decided every entry by exploring all traces of
[read-concerns](../../../specs/replication/consistency-levels/read-concerns.ts). Each "yes" holds for any number of clients that read any number of times
and write twice in all, provided that the leader changes at most once. In the model, a read takes one step.

- A write at **1** is acknowledged when the leader has it.
- A write at **majority** is acknowledged when a majority of the members has it.
- A read at **local** returns the member's own value.
- A read at **majority** returns the value that the member knows to be on a majority.
- A read at **linearizable** returns the leader's value, after a majority has confirmed that it follows this leader and has that value.

[Consistency levels](consistency-levels.md) defines the three guarantees. Each "no" gives the length of the shortest trace that shows it. This command prints one:

\`\`\`sh
npx quorate check read-concerns/majority-majority --property readYourWrites
\`\`\`

\`npx quorate list read-concerns\` names the instances and properties of the other entries.

${markdownTable(["write", "read", "from", "read your writes", "monotonic reads", "linearizable"], rows)}
A read at "majority" is never rolled back, but it can be stale, because the member that answers may not know yet what a majority has.

The clients here have no sessions. MongoDB's manual, under "Causal Consistency and Read and Write Concerns", promises read your writes
and monotonic reads for "majority" reads and writes in a causally consistent session. The spec does not model such sessions.
`;

test("the manual's table of read concerns is up to date", () => {
  expectTable("read-concerns", page());
});

test("only majority writes with linearizable reads give all guarantees", () => {
  const kept = [...broken]
    .filter(([, violations]) => Object.keys(violations).length === 0)
    .map(([name]) => name);
  expect(kept).toEqual(["majority-linearizable"]);
});
