import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";

const file = join(import.meta.dirname, "baseline.json");

/** The saved results of an earlier run: transitions per second, by row. */
export interface Baseline {
  readonly recorded: string;
  readonly node: string;
  readonly cpu: string;
  readonly figures: Readonly<Record<string, number>>;
}

export const describeMachine = (): Pick<Baseline, "node" | "cpu"> => ({
  node: process.version,
  cpu: `${cpus().length} x ${cpus()[0]?.model ?? "unknown"}`,
});

export const readBaseline = (): Baseline | undefined =>
  existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Baseline) : undefined;

/** Rows that were not measured keep their saved figure. */
export const saveBaseline = (figures: Baseline["figures"]): void => {
  const all = { ...readBaseline()?.figures, ...figures };
  const saved: Baseline = {
    recorded: new Date().toISOString().slice(0, 10),
    ...describeMachine(),
    figures: all,
  };
  writeFileSync(file, `${JSON.stringify(saved, null, 2)}\n`);
};

/** Returns a text such as `+3 %`, or an empty one if this machine has no baseline for the row. */
export const formatChange = (before: Baseline | undefined, row: string, now: number): string => {
  const previous = before?.cpu === describeMachine().cpu ? before.figures[row] : undefined;
  if (previous === undefined) return "";
  const percent = Math.round((now / previous - 1) * 100);
  return `${percent > 0 ? "+" : ""}${percent} %`;
};
