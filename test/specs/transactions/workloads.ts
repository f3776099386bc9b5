// Lists or samples the small workloads of the transaction specs: one program for each transaction.
import fc from "fast-check";
import { sampleByCost } from "../sample-by-cost.ts";

export type Programs = readonly string[];

/** The workloads that a spec accepts. */
export interface WorkloadKind {
  /** The kinds of operations, as in programs: `r` reads, `w` writes and `s` scans. */
  readonly kinds: string;
  readonly keys: string;
  /** Selects programs, given as lists of operations. */
  readonly accepts?: (operations: readonly string[]) => boolean;
  /** Whether it matters which transaction runs which program. */
  readonly isOrdered?: boolean;
}

export interface WorkloadSize {
  readonly transactions: number;
  /** The most operations in one program. */
  readonly operations: number;
}

/** Lists all sequences of this length, or only one order of each selection. */
const listSequences = <T>(items: readonly T[], length: number, isOrdered = true): T[][] => {
  if (length === 0) return [[]];
  return items.flatMap((item, i) =>
    listSequences(isOrdered ? items : items.slice(i), length - 1, isOrdered).map((rest) => [
      item,
      ...rest,
    ]),
  );
};

export const listPermutations = <T>(items: readonly T[]): T[][] =>
  listSequences(items, items.length).filter((order) => new Set(order).size === items.length);

/** A history records one version of a key for each writer, so a second write would add nothing. */
const writesKeysOnce = (operations: readonly string[]): boolean =>
  operations.every((operation, i) => operation[0] !== "w" || operations.indexOf(operation) === i);

const listPrograms = ({ kinds, keys, accepts }: WorkloadKind, maxLength: number): string[] => {
  const operations = [...kinds].flatMap((kind) => [...keys].map((key) => `${kind}(${key})`));
  return Array.from({ length: maxLength }, (_, i) => listSequences(operations, i + 1))
    .flat()
    .filter((program) => writesKeysOnce(program) && (accepts?.(program) ?? true))
    .map((program) => program.join(" "));
};

/** Lists all workloads of a size, except those that only rename the keys or transactions of another. */
export const listWorkloads = (kind: WorkloadKind, size: WorkloadSize): Programs[] => {
  const { keys, isOrdered = false } = kind;
  const renamings = listPermutations([...keys]);
  const rename = (programs: Programs, renamed: readonly string[]): string => {
    const texts = programs.map((program) =>
      program.replace(/\((.)\)/g, (_, key) => `(${renamed[keys.indexOf(key)]})`),
    );
    return (isOrdered ? texts : texts.sort()).join();
  };
  const all = listSequences(listPrograms(kind, size.operations), size.transactions, isOrdered);
  const distinct = new Map<string, Programs>();
  for (const programs of all)
    distinct.set(renamings.map((renamed) => rename(programs, renamed)).sort()[0], programs);
  return [...distinct.values()];
};

/** Draws workloads of a size at random. `TEST_SEED` decides which. */
const sampleWorkloads = (
  kind: WorkloadKind,
  { transactions, operations }: WorkloadSize,
  count: number,
): Programs[] => {
  const program = fc.constantFrom(...listPrograms(kind, operations));
  const workload = fc.array(program, { minLength: transactions, maxLength: transactions });
  return fc.sample(workload, { numRuns: count, unbiased: true });
};

/** The workloads of a size to check. */
export interface Selection extends WorkloadSize {
  /** A number of random ones, or tonight's share of them. Without it, all are checked. */
  readonly sample?: number | "tonight's";
}

export const selectWorkloads = (kind: WorkloadKind, { sample, ...size }: Selection): Programs[] => {
  if (typeof sample === "number") return sampleWorkloads(kind, size, sample);
  const all = listWorkloads(kind, size);
  return sample === undefined ? all : sampleByCost(all);
};

export const describeSelection = ({ transactions, operations, sample }: Selection): string =>
  `${sample ?? "all"} workloads of ${transactions} transactions with up to ${operations} operations`;
