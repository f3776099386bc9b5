// Generates the manual's table of isolation levels and anomalies. The checker decides every entry.
import { expect, test } from "vitest";
import { check, getCheckedInstance } from "../../../checker/check/check.ts";
import type { Result } from "../../../checker/result.ts";
import type { IsolationLevel } from "../../../specs/histories/isolation.ts";
import * as levels from "../../../specs/transactions/isolation-levels.instances.ts";
import type { IsolationLevels } from "../../../specs/transactions/isolation-levels.ts";
import { runsOfTable } from "../../table-runs.ts";
import { expectTable, markdownTable } from "../../tables.ts";
import { protocolOf } from "../protocol-of.ts";

/** The name and description of each anomaly, keyed by the property that excludes it. */
const ANOMALIES = {
  noDirtyWrite: {
    name: "dirty write",
    description: "two transactions overwrite each other, and the final state mixes their writes",
  },
  noDirtyRead: {
    name: "dirty read",
    description: "a transaction commits after reading a write that is later rolled back",
  },
  noLostUpdate: {
    name: "lost update",
    description: "a transaction overwrites a version that it has not seen",
  },
  noNonRepeatableRead: {
    name: "non-repeatable read",
    description: "a transaction reads a key twice and finds two versions",
  },
  noReadSkew: {
    name: "read skew",
    description:
      "a transaction reads one key from before another transaction, and a second key from after it",
  },
  noPhantom: {
    name: "phantom",
    description: "a transaction runs a query twice, and finds a row that was not there before",
  },
  noWriteSkew: {
    name: "write skew",
    description: "two transactions each read what the other overwrites",
  },
  noReadOnlyAnomaly: {
    name: "read-only anomaly",
    description:
      "a reader sees the second of two transactions but not the first, although the first did not see the second",
  },
  noLongFork: {
    name: "long fork",
    description: "two readers see two transactions in opposite orders",
  },
  noStaleRead: {
    name: "stale read",
    description: "a transaction does not see what was committed before it began",
  },
} as const;
type Excluded = keyof typeof ANOMALIES;
const excluded = Object.keys(ANOMALIES) as Excluded[];

// Check every property at every level. A violated property means that its anomaly is allowed.
const results = new Map<IsolationLevel, Result>();
const defaultInstances = protocolOf(levels).instances.filter(
  ({ options }) => options.default !== false,
);
for (const instance of defaultInstances) {
  const { level } = instance.constants as IsolationLevels;
  results.set(level, await check(instance, { keepGoing: true, all: true, properties: excluded }));
}

const isAllowed = ({ target, properties, message }: Result, anomaly: Excluded): boolean => {
  const { verdict } = properties[anomaly];
  if (verdict === "verified" || verdict === "violated") return verdict === "violated";
  throw new Error(`${target}: ${anomaly} is not decided: ${message ?? verdict}`);
};

// Collects the counterexamples on a second page, to which the table's cells link.
const runs = runsOfTable("isolation-levels");
const nameOf = ({ target }: Result) => target.split("/")[1];
const cell = (result: Result, anomaly: Excluded): string =>
  isAllowed(result, anomaly)
    ? `allowed: ${runs.link(getCheckedInstance(result)!, result, anomaly)}`
    : "no";

const page = () => `# Isolation levels and anomalies

An isolation level limits how concurrent transactions can affect each other. This page is generated. The checker decided every entry
by exploring all traces of a store that does anything that its level allows: [isolation-levels](../../../specs/transactions/isolation-levels.ts).

${excluded.map((anomaly) => `- **${ANOMALIES[anomaly].name}**: ${ANOMALIES[anomaly].description}.\n`).join("")}
Each "allowed" links to the shortest trace that shows the anomaly. This command shows write skew under snapshot isolation, and its
report ends with the cycle of dependencies:

\`\`\`sh
npx quorate check isolation-levels/snapshot-isolation --property noWriteSkew
\`\`\`

${markdownTable(
  ["", ...[...results.values()].map((result) => nameOf(result).replaceAll("-", " "))],
  excluded.map((anomaly) => [
    ANOMALIES[anomaly].name,
    ...[...results.values()].map((result) => cell(result, anomaly)),
  ]),
)}
The levels are those of Adya's thesis (1999), where read uncommitted excludes dirty writes, and of Cerone and Gotsman (2016). Repeatable
read and snapshot isolation are incomparable: each excludes an anomaly that the other allows. Only strict serializability respects the
real-time order of transactions.
`;

test("the manual's table of isolation levels is up to date", () => {
  expectTable("isolation-levels", page());
  runs.expectPage();
});

test("each level allows exactly the anomalies that the literature lists", () => {
  const allowed = Object.fromEntries(
    [...results].map(([level, result]) => [
      level,
      excluded.filter((anomaly) => isAllowed(result, anomaly)),
    ]),
  );
  const unlessStrict = ["noStaleRead"];
  const belowRepeatableRead = [
    "noLostUpdate",
    "noNonRepeatableRead",
    "noReadSkew",
    "noPhantom",
    "noWriteSkew",
    "noReadOnlyAnomaly",
    "noLongFork",
  ];
  expect(allowed).toEqual({
    readUncommitted: ["noDirtyRead", ...belowRepeatableRead, ...unlessStrict],
    readCommitted: [...belowRepeatableRead, ...unlessStrict],
    repeatableRead: ["noPhantom", ...unlessStrict],
    parallelSnapshotIsolation: ["noWriteSkew", "noReadOnlyAnomaly", "noLongFork", ...unlessStrict],
    snapshotIsolation: ["noWriteSkew", "noReadOnlyAnomaly", ...unlessStrict],
    serializable: unlessStrict,
    strictSerializable: [],
  });
});
