// Which isolation levels a history of transactions keeps.
import type { Json } from "../../result.ts";
import { Budget } from "../budget.ts";
import type { Isolation } from "../consistency.ts";
import type { Violation } from "../history-result.ts";
import type { Model } from "../models.ts";
import type { Operation } from "../operation.ts";
import { classifyCycle, formatKind } from "./anomaly.ts";
import { addRealTimeOrder, type Dependencies, type DirectAnomaly, KIND } from "./dependencies.ts";
import { LEVELS } from "./levels.ts";
import { inferListDependencies } from "./list-append.ts";
import { inferRegisterDependencies } from "./rw-register.ts";
import { parseSteps } from "./transaction.ts";
import type { Refutation } from "./version-search.ts";

/** `undefined` means that the level holds, and "unknown" that the time ran out. */
type IsolationCheck = (
  level: Isolation,
  budget?: Budget,
) => Omit<Violation, "consistency"> | "unknown" | undefined;

/** Returns a function that decides whether some outcome of the timed-out transactions and some version order satisfy a level. */
export const createIsolationCheck = (
  operations: readonly Operation[],
  model: Model,
  place: (line: number) => string,
  initial: Json = null,
): IsolationCheck => {
  const infer = (allowsDirtyReads: boolean) =>
    (model === "list-append" ? inferListDependencies : inferRegisterDependencies)(operations, {
      locate: place,
      initial,
      allowsDirtyReads,
    });
  const committed = infer(false);
  addRealTimeEdges(committed);
  return (level, budget = Budget.unlimited()) => {
    const found = level === "read-uncommitted" ? infer(true) : committed;
    const rule = LEVELS[level];
    const mistake = found.anomalies.find(({ severity }) => rule.severities.includes(severity));
    if (mistake) return describeAnomaly(mistake);
    const cycle = rule.cycle(found.graph, budget);
    const writes = (node: number) =>
      parseSteps(found.transactions[node], model, place).some(({ does }) => does === "write");
    if (cycle) return describeCycle(found, classifyCycle(cycle, writes));
    const result = rule.search?.(found, budget);
    return typeof result === "object" ? describeRefutation(found, result) : result;
  };
};

const addRealTimeEdges = ({ transactions, graph }: Dependencies): void => {
  const inTime = transactions
    .map((_, node) => node)
    .sort((one, other) => transactions[one].start - transactions[other].start);
  addRealTimeOrder(
    inTime.map((node) => transactions[node]),
    (from, to) => graph.add(inTime[from], inTime[to], KIND.time, -1),
  );
};

const describeRefutation = (
  { transactions, unordered }: Dependencies,
  refutation: Refutation,
): Omit<Violation, "consistency"> => {
  const keys = refutation.keys.map((key) => unordered[key].key).sort();
  return {
    why: `every order of the writes${keys.length > 0 ? ` to ${keys.join(", ")}` : ""} leads to a cycle of dependencies`,
    operations: refutation.transactions
      .toSorted((one, other) => one - other)
      .map((node) => transactions[node]),
  };
};

const describeAnomaly = ({
  anomaly,
  why,
  operations,
  key,
}: DirectAnomaly): Omit<Violation, "consistency"> => ({
  anomaly,
  why,
  key: JSON.parse(key),
  operations: [...new Set(operations)],
});

const describeCycle = (
  { transactions, keys }: Dependencies,
  { name, cycle }: ReturnType<typeof classifyCycle>,
): Omit<Violation, "consistency"> => ({
  ...(name === undefined ? {} : { anomaly: name }),
  why: "each of these transactions must come before the next, and the last before the first",
  operations: cycle.map(({ from }) => transactions[from]),
  dependencies: cycle.map(({ from, to, kind, label: about }) => ({
    from: transactions[from].id,
    to: transactions[to].id,
    kind: formatKind(kind) as "ww" | "wr" | "rw" | "time",
    ...(about < 0 ? {} : { key: JSON.parse(keys[about]) }),
  })),
});
