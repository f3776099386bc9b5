// Generates the manual's table of consistency levels. The checker decides every entry.
import { expect, test } from "vitest";
import * as levels from "../../../specs/replication/consistency-levels.instances.ts";
import type { ConsistencyLevels, Level } from "../../../specs/replication/consistency-levels.ts";
import { runsOfTable } from "../../table-runs.ts";
import { expectTable, markdownTable } from "../../tables.ts";
import { type AnyInstance, protocolOf } from "../protocol-of.ts";
import { checkGuarantees, type GuaranteeResults } from "./guarantees.ts";

interface Row extends ConsistencyLevels, GuaranteeResults {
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
    ...(await checkGuarantees(runs, instance)),
  });
}

const tableOf = (repair: boolean) =>
  markdownTable(
    ["write", "read", "read your writes", "monotonic reads", "linearizable"],
    rows
      .filter((row) => (row.repair ?? false) === repair)
      .map(({ write, read, cells }) => [write, read, ...cells]),
  );

const page = () => `# Consistency levels

A register is stored on six replicas, three in each of two data centers. One client writes and then reads in its own data center.
Another client reads twice in the other one. The level of a write or a read says how many replicas must respond: ONE is any replica,
LOCAL_QUORUM is two of the three in the client's data center, QUORUM is four of the six, and ALL is all six.

This page is generated. The checker decided every entry by exploring all traces of
[consistency-levels](../../../specs/replication/consistency-levels.ts).

- **Read your writes**: a client's reads reflect its own earlier writes.
- **Monotonic reads**: a client never reads an older value than it has read before.
- **Linearizable**: each operation appears to all clients to take effect at one instant between its start and its end.

Each "no" links to the shortest trace that shows it. This command prints the first one:

\`\`\`sh
npx quorate check consistency-levels/one-one --property readYourWrites
\`\`\`

${tableOf(false)}
Most of these pairs violate monotonic reads for the same reason. A read that overlaps a write returns the new value, and the next read
asks replicas that do not have it yet. Read repair fixes this: before a read returns, it writes its result to all replicas that it
asked. These are the results with read repair:

${tableOf(true)}`;

const rowOf = (write: Level, read: Level, repair = false) =>
  rows.find((row) => row.write === write && row.read === read && (row.repair ?? false) === repair)!;

test("the manual's table of consistency levels is up to date", () => {
  expectTable("consistency-levels", page());
  runs.expectPage();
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

test("QUORUM reads and writes are linearizable only with read repair", () => {
  // `broken` has the length of the shortest counterexample for each violated guarantee.
  expect(rowOf("QUORUM", "QUORUM").broken).toEqual({ monotonicReads: 4, linearizable: 4 });
  expect(rowOf("QUORUM", "QUORUM", true).broken).toEqual({});
});
