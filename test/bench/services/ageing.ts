// Whether a cluster gets more expensive with age. Each row multiplies one kind of history by ten while
// the live data stays the same, and compares the CPU time of an idle second and of one write.
import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { ageingCases, type History, type SubjectName } from "../../impl/services/cluster/ageing.ts";
import { formatTable } from "../table.ts";
import type { Costs } from "./ageing-process.ts";

const YOUNG_COUNTS: Record<History, number> = {
  writes: 2_000,
  keys: 2_000,
  clients: 100,
  expired: 500,
  watchers: 10,
  restarts: 3,
  members: 2,
};
/** A transaction takes several entries of the log. */
const DATABASE_COUNTS = { ...YOUNG_COUNTS, writes: 300, expired: 200 };

const MAX_GROWTH = 1.5;
const MAX_ROW_MS = 900_000;

const HEADING = [
  "",
  "young",
  "idle ms/s",
  "growth",
  "write ms",
  "growth",
  "heap MiB",
  `at most ${MAX_GROWTH}`,
];

const measureRow = (
  root: string,
  folder: string,
  subject: SubjectName,
  history: History,
): string[] => {
  const count = (subject === "database" ? DATABASE_COUNTS : YOUNG_COUNTS)[history];
  const program = join(import.meta.dirname, "ageing-process.ts");
  const output = execFileSync(
    process.execPath,
    ["--expose-gc", "--import", "tsx", program, root, folder, subject, history, String(count)],
    { encoding: "utf8", timeout: MAX_ROW_MS },
  );
  rmSync(folder, { recursive: true });
  const [young, old]: Costs[] = JSON.parse(output);
  const growths = [old.idleMs / young.idleMs, old.writeMs / young.writeMs];
  const formatBoth = (figure: keyof Costs, digits: number, unit = 1) =>
    [young, old].map((costs) => (costs[figure] / unit).toFixed(digits)).join(" to ");
  return [
    `${subject}/${history}`,
    String(count),
    formatBoth("idleMs", 1),
    growths[0].toFixed(2),
    formatBoth("writeMs", 2),
    growths[1].toFixed(2),
    formatBoth("heapBytes", 0, 2 ** 20),
    Math.max(...growths) <= MAX_GROWTH ? "met" : "MISSED",
  ];
};

/**
 * Measures the rows for which `services/ageing/SUBJECT/HISTORY` contains `only`. `release` is another
 * built clone, which is then measured instead of this one.
 */
export const benchAgeing = (only: string, createFolder: () => string, release?: string): void => {
  const root = resolve(release ?? join(import.meta.dirname, "../../.."));
  const rows = ageingCases.flatMap(([subject, history]) => {
    const name = `services/ageing/${subject}/${history}`;
    if (!name.includes(only)) return [];
    process.stderr.write(`${name} ...\n`);
    return [measureRow(root, createFolder(), subject, history)];
  });
  if (rows.length === 0) return;
  console.log(
    `\n${root}: three nodes and their clients in one process, young and ten times as old`,
  );
  console.log(formatTable([HEADING, ...rows]));
};
