// Generates the manual's table of consistency levels. The checker decides every entry.
import { expect, test } from "vitest";
import { instance as createInstance } from "../../../../specs/language/index.ts";
import * as levels from "../../../../specs/replication/consistency-levels/consistency-levels.instances.ts";
import type {
  ConsistencyLevels,
  Level,
} from "../../../../specs/replication/consistency-levels/consistency-levels.ts";
import { openConsistencyLevels } from "../../../../specs/replication/consistency-levels/consistency-levels-open.ts";
import { expectTable, markdownTable } from "../../../tables.ts";
import type { AnyInstance } from "../../protocol-of.ts";
import {
  checkGuarantees,
  findViolations,
  GUARANTEES,
  type GuaranteeResults,
  listTableRows,
} from "./guarantees.ts";

interface Row extends ConsistencyLevels, GuaranteeResults {
  readonly instance: AnyInstance;
}

const rows: Row[] = [];
for (const instance of listTableRows(levels)) {
  rows.push({
    ...(instance.constants as ConsistencyLevels),
    instance,
    ...(await checkGuarantees(instance)),
  });
}

const skewed = await checkGuarantees(levels.skewedClocks);

const LEVELS: readonly Level[] = ["ONE", "LOCAL_QUORUM", "QUORUM", "ALL"];
const queriedRows: string[][] = [];
for (const write of LEVELS)
  for (const read of LEVELS) {
    const constants = { write, read, repair: true, writes: 2, timestamps: "queried" } as const;
    const broken = await findViolations(createInstance(openConsistencyLevels, constants));
    queriedRows.push([write, read, ...GUARANTEES.map((one) => (broken.has(one) ? "no" : "yes"))]);
  }

const HEADINGS = ["write", "read", "read your writes", "monotonic reads", "linearizable"];

const tableOf = (repair: boolean) =>
  markdownTable(
    HEADINGS,
    rows
      .filter((row) => (row.repair ?? false) === repair)
      .map(({ write, read, cells }) => [write, read, ...cells]),
  );

const page = () => `# Consistency levels

A register is stored on six replicas, three in each of two data centers. The level of a write or a read says how many replicas must
respond: ONE is any replica, LOCAL_QUORUM is two of the three in the client's data center, QUORUM is four of the six, and ALL is all six.

This page is generated. The checker decided every entry by exploring all traces of
[consistency-levels](../../../specs/replication/consistency-levels/consistency-levels.ts). Each "yes" holds for any number of clients that read any number
of times and write twice in all, provided that each client stays in its data center. In the model, a read gets all its answers in one step.

- **Read your writes**: after its write, a client never reads a value that was written earlier, or that has a lower timestamp.
- **Monotonic reads**: a client never reads an older value than it has read before.
- **Linearizable**: each operation appears to all clients to take effect at one instant between its start and its end.

## With perfect clocks

A replica keeps the write with the highest timestamp. These two tables assume that a write that begins later has a higher one.

Each "no" gives the length of the shortest trace that shows it. This command prints the first one:

\`\`\`sh
npx quorate check consistency-levels/one-one --property readYourWrites
\`\`\`

\`npx quorate list consistency-levels\` names the instances and properties of the other entries.

${tableOf(false)}
Most of these pairs violate monotonic reads for the same reason. A read that overlaps a write returns the new value, and the next read
asks replicas that do not have it yet. Read repair fixes this: before a read returns, it writes its result to all replicas that it
asked. These are the results with read repair:

${tableOf(true)}
## With clocks that disagree

Cassandra takes a write's timestamp from the clock of the client or of the coordinator. If those clocks disagree, a write can get a lower
timestamp than one that was acknowledged before it began. It is then acknowledged, but never read. Not even QUORUM with read repair
prevents that:

${markdownTable(HEADINGS, [["QUORUM", "QUORUM", ...skewed.cells]])}
Reads are monotonic in the order of timestamps, which here is not the order in which the writes were made.

## With timestamps from a query

A write can do without clocks if it first reads at its own level, and takes a timestamp above the highest that it finds.
[\`sloppy-quorum\`](../../reference/services/replication.md#sloppy-quorums-sloppy-quorum) does that, and always repairs. These are the
results for such a store, if no other node stands in for a replica:

${markdownTable(HEADINGS, queriedRows)}
This command prints the trace for one "no":

\`\`\`sh
npx quorate check consistency-levels --property linearizable --constants write=ONE,read=ALL,repair=true,writes=2,timestamps=queried
\`\`\`
`;

const rowOf = (write: Level, read: Level, repair = false) =>
  rows.find((row) => row.write === write && row.read === read && (row.repair ?? false) === repair)!;

test("the manual's table of consistency levels is up to date", () => {
  expectTable("consistency-levels", page());
});

test("read-your-writes holds exactly if every write quorum intersects every read quorum", () => {
  // The read levels that intersect each write level. A global quorum may include only one local
  // replica.
  const intersecting: Readonly<Record<Level, readonly Level[]>> = {
    ONE: ["ALL"],
    LOCAL_QUORUM: ["LOCAL_QUORUM", "ALL"],
    QUORUM: ["QUORUM", "ALL"],
    ALL: ["ONE", "LOCAL_QUORUM", "QUORUM", "ALL"],
  };
  for (const { write, read, instance, broken } of rows) {
    expect([instance.name, broken.readYourWrites === undefined]).toEqual([
      instance.name,
      intersecting[write].includes(read),
    ]);
  }
});

test("ALL and LOCAL_QUORUM with read repair keep only the guarantees of a session", () => {
  expect(rowOf("ALL", "LOCAL_QUORUM", true).broken).toEqual({ linearizable: 4 });
});

test("QUORUM reads and writes are linearizable only with read repair", () => {
  // `broken` has the length of the shortest counterexample for each violated guarantee.
  expect(rowOf("QUORUM", "QUORUM").broken).toEqual({ monotonicReads: 4, linearizable: 4 });
  expect(rowOf("QUORUM", "QUORUM", true).broken).toEqual({});
});
