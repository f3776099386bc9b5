// What each pair of consistency levels promises, as the checker decides it: not one entry is calculated.
import { expect, test } from "vitest";
import * as levels from "../../../specs/replication/consistency-levels.instances.ts";
import type { ConsistencyLevels, Level } from "../../../specs/replication/consistency-levels.ts";
import { runsOfTable } from "../../table-runs.ts";
import { expectTable, markdownTable } from "../../tables.ts";
import { type AnyInstance, protocolOf } from "../protocol-of.ts";
import { brokenPromises, type Decided } from "./promises.ts";

interface Row extends ConsistencyLevels, Decided {
  readonly instance: AnyInstance;
}

const runs = runsOfTable("consistency-levels");
const rows: Row[] = [];
for (const instance of protocolOf(levels).instances.filter(
  ({ options }) => options.default !== false,
)) {
  rows.push({
    ...(instance.constants as ConsistencyLevels),
    instance,
    ...(await brokenPromises(runs, instance)),
  });
}

const tableOf = (repair: boolean) =>
  markdownTable(
    ["write", "read", "read your writes", "monotonic reads", "linearizable"],
    rows
      .filter((row) => (row.repair ?? false) === repair)
      .map(({ write, read, cells }) => [write, read, ...cells]),
  );

const page = () => `# What consistency levels promise

Three replicas in each of two data centres hold a register. One client writes and then reads in its own data centre; another reads
twice in the other one. Each write and each read has a level: ONE is any replica, LOCAL_QUORUM two of the three in the client's data
centre, QUORUM four of all six, ALL all six. This page is generated: the checker has decided every entry, on all runs of
[consistency-levels](../../specs/replication/consistency-levels.ts).

- **Read your writes**: a client's read shows what it has written before.
- **Monotonic reads**: a client's read never shows less than its read before.
- **Linearizable**: each operation takes effect at one moment between its beginning and its end, for all clients.

Each "no" links to the shortest run that shows it. To see the first:

\`\`\`sh
npx quorate check consistency-levels/one-one --property readYourWrites
\`\`\`

${tableOf(false)}
Most of these pairs miss monotonic reads for one reason: a read that meets a write under way returns the new value, and the next one
asks other replicas. Read repair is the remedy: before a read returns, all replicas that it has asked hold what it returns.

${tableOf(true)}`;

const rowOf = (write: Level, read: Level, repair = false) =>
  rows.find((row) => row.write === write && row.read === read && (row.repair ?? false) === repair)!;

test("the table of consistency levels", () => {
  expectTable("consistency-levels", page());
  runs.expectPage();
});

test("a client reads its own writes exactly where each W of the replicas meet each R that it may ask", () => {
  // In its own data centre, of which a quorum of all six holds one replica at least.
  const meet: Readonly<Record<Level, readonly Level[]>> = {
    ONE: ["ALL"],
    LOCAL_QUORUM: ["LOCAL_QUORUM", "ALL"],
    QUORUM: ["QUORUM", "ALL"],
    ALL: ["ONE", "LOCAL_QUORUM", "QUORUM", "ALL"],
  };
  for (const { write, read, instance, broken } of rows) {
    expect([instance.name, broken.readYourWrites === undefined]).toEqual([
      instance.name,
      meet[write].includes(read),
    ]);
  }
});

test("QUORUM for both is linearizable with read repair alone", () => {
  expect(rowOf("QUORUM", "QUORUM").broken).toEqual({ monotonicReads: 4, linearizable: 4 });
  expect(rowOf("QUORUM", "QUORUM", true).broken).toEqual({});
});
