// What each read concern promises after each write concern, as the checker decides it.
import { expect, test } from "vitest";
import * as concerns from "../../../specs/replication/read-concerns.instances.ts";
import type { ReadConcerns } from "../../../specs/replication/read-concerns.ts";
import { runsOfTable } from "../../table-runs.ts";
import { expectTable, markdownTable } from "../../tables.ts";
import { protocolOf } from "../protocol-of.ts";
import { type Broken, brokenPromises } from "./promises.ts";

const runs = runsOfTable("read-concerns");
const rows: string[][] = [];
const broken = new Map<string, Broken>();
for (const instance of protocolOf(concerns).instances.filter(
  ({ options }) => options.default !== false,
)) {
  const { write, read, from } = instance.constants as ReadConcerns;
  const found = await brokenPromises(runs, instance);
  broken.set(instance.name, found.broken);
  rows.push([write, read, from === "any" ? "any member" : "the leader", ...found.cells]);
}

const page = () => `# What read concerns promise

Three members hold a register, and one of them leads. One client writes and then reads, another reads twice, while a second leader may
be elected of which the first has not heard. This page is generated: the checker has decided every entry, on all runs of
[read-concerns](../../specs/replication/read-concerns.ts).

- A write at **1** is acknowledged when the leader has it, at **majority** when most members have.
- A read at **local** gives what the member has, at **majority** what it knows to be on most members, and at **linearizable** what a
  leader has after a majority has confirmed it.

What the promises mean stands with the [consistency levels](consistency-levels.md). Each "no" links to the shortest run that shows it. To see one:

\`\`\`sh
npx quorate check read-concerns/majority-majority --property readYourWrites
\`\`\`

${markdownTable(["write", "read", "from", "read your writes", "monotonic reads", "linearizable"], rows)}
A read at "majority" is never rolled back, but it may be behind: the member that answers need not have heard yet what is on most members.
`;

test("the table of read concerns", () => {
  expectTable("read-concerns", page());
  runs.expectPage();
});

test("only linearizable reads of writes at majority keep all promises", () => {
  const kept = [...broken]
    .filter(([, promises]) => Object.keys(promises).length === 0)
    .map(([name]) => name);
  expect(kept).toEqual(["majority-linearizable"]);
});
