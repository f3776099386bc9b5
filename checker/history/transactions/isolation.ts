// Which isolation levels a history of transactions keeps.
import type { Json } from "../../result.ts";
import { Budget } from "../budget.ts";
import type { Isolation } from "../consistency.ts";
import type { Violation } from "../history-result.ts";
import type { Model } from "../models.ts";
import type { Operation } from "../operation.ts";
import { kindText, named } from "./anomaly.ts";
import { addTime, type Dependencies, KIND, type Mistake } from "./dependencies.ts";
import { LEVELS } from "./levels.ts";
import { listAppend } from "./list-append.ts";
import { rwRegister } from "./rw-register.ts";
import { stepsOf } from "./transaction.ts";
import type { Refutation } from "./version-search.ts";

/** `undefined` means that the level holds, and "unknown" that the time ran out. */
type Judge = (
  level: Isolation,
  budget?: Budget,
) => Omit<Violation, "consistency"> | "unknown" | undefined;

/** Returns a function that decides whether some outcome of the timed-out transactions and some version order satisfy a level. */
export const isolationOf = (
  operations: readonly Operation[],
  model: Model,
  place: (line: number) => string,
  initial: Json = null,
): Judge => {
  const infer = (allowsDirtyReads: boolean) =>
    (model === "list-append" ? listAppend : rwRegister)(operations, {
      place,
      initial,
      allowsDirtyReads,
    });
  const committed = infer(false);
  addRealTimeEdges(committed);
  return (level, budget = Budget.unlimited()) => {
    const found = level === "read-uncommitted" ? infer(true) : committed;
    const rule = LEVELS[level];
    const mistake = found.mistakes.find(({ severity }) => rule.mistakes.includes(severity));
    if (mistake) return ofMistake(mistake);
    const cycle = rule.cycle(found.graph, budget);
    const writes = (node: number) =>
      stepsOf(found.transactions[node], model, place).some(({ does }) => does === "write");
    if (cycle) return ofCycle(found, named(cycle, writes));
    const result = rule.search?.(found, budget);
    return typeof result === "object" ? describeRefutation(found, result) : result;
  };
};

const addRealTimeEdges = ({ transactions, graph }: Dependencies): void => {
  const inTime = transactions
    .map((_, node) => node)
    .sort((one, other) => transactions[one].start - transactions[other].start);
  addTime(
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

const ofMistake = ({ anomaly, why, operations, key }: Mistake): Omit<Violation, "consistency"> => ({
  anomaly,
  why,
  key: JSON.parse(key),
  operations: [...new Set(operations)],
});

const ofCycle = (
  { transactions, keys }: Dependencies,
  { name, cycle }: ReturnType<typeof named>,
): Omit<Violation, "consistency"> => ({
  ...(name === undefined ? {} : { anomaly: name }),
  why: "each of these transactions must come before the next, and the last before the first",
  operations: cycle.map(({ from }) => transactions[from]),
  dependencies: cycle.map(({ from, to, kind, about }) => ({
    from: transactions[from].id,
    to: transactions[to].id,
    kind: kindText(kind) as "ww" | "wr" | "rw" | "time",
    ...(about < 0 ? {} : { key: JSON.parse(keys[about]) }),
  })),
});
