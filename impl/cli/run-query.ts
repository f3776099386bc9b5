// Runs `quorate query`, and formats the answer or the plan as a table.

import { dirname, resolve } from "node:path";
import { SpecError } from "../../specs/language/spec-error.ts";
import { escapeControlCharacters } from "../../specs/language/text/escape-text.ts";
import { openTables, type QueryAnswer, type QueryPlan } from "../services/queries/open-tables.ts";
import type { Move } from "../services/queries/plan.ts";
import { QueryError } from "../services/queries/query-error.ts";
import type { Step } from "../services/queries/run-plan.ts";
import type { TablesFile } from "../services/queries/table.ts";
import { readJsonFile } from "../services/queries/text-file.ts";
import type { LoadModule } from "./command-table.ts";
import { print } from "./output.ts";
import type { QueryFlags } from "./query-options.ts";

/** Aligns cells in columns. `rightAligned` lists the indexes of right-aligned columns. */
export const formatColumns = (
  lines: readonly (readonly string[])[],
  rightAligned: readonly number[],
): string => {
  const widths = (lines[0] ?? []).map((_, i) =>
    lines.reduce((width, cells) => Math.max(width, cells[i].length), 0),
  );
  return lines
    .map((cells) =>
      cells
        .map((cell, i) =>
          rightAligned.includes(i) ? cell.padStart(widths[i]) : cell.padEnd(widths[i]),
        )
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
};

export const queryCommand = async (
  [sql]: readonly string[],
  flags: QueryFlags,
  loadModule: LoadModule,
): Promise<number> => {
  try {
    print(await runQuery(sql, flags, loadModule));
    return 0;
  } catch (error) {
    throw error instanceof QueryError ? new SpecError(error.message, { cause: error }) : error;
  }
};

const runQuery = async (
  sql: string,
  { tables: file, site, strategy, explain, json }: QueryFlags,
  loadModule: LoadModule,
): Promise<string> => {
  if (file === undefined)
    throw new QueryError("--tables is missing; pass the file that declares the tables");
  const path = resolve(file);
  const declared = await readTables(path, loadModule);
  const tables = await openTables(declared, { folder: dirname(path) });
  const options = {
    ...(site === undefined ? {} : { at: site }),
    ...(strategy === undefined ? {} : { strategy }),
  };
  try {
    // A table that declares only its size has no rows, so the query can be planned but not run.
    if (explain && Object.values(declared.tables).some(({ size }) => size !== undefined)) {
      const plan = await tables.plan(sql, options);
      return json
        ? `${JSON.stringify(plan)}\n`
        : `Sites asked: ${plan.sites?.join(", ") || "none"}\n${formatSteps(plan.moves)}\n\n${formatStrategies(plan)}`;
    }
    const answer = await tables.query(sql, options);
    if (json) return `${JSON.stringify(answer)}\n`;
    return explain
      ? `${formatSteps(answer.steps)}\n\n${formatBytes(answer.bytes)} moved\n\n${formatStrategies(answer.plan)}`
      : formatRows(answer);
  } finally {
    await tables.close();
  }
};

const readTables = async (path: string, loadModule: LoadModule): Promise<TablesFile> => {
  if (!/\.json$/i.test(path)) {
    const { default: defaultExport, tables, distances } = await loadModule(path, process.cwd());
    return (defaultExport ?? { tables, distances }) as TablesFile;
  }
  return (await readJsonFile(path)) as TablesFile;
};

const formatBytes = (count: number): string => {
  const [unit, size] =
    count < 10_000 ? ["bytes", 1] : count < 10_000_000 ? ["kB", 1e3] : ["MB", 1e6];
  return `${(count / (size as number)).toLocaleString("en", { maximumFractionDigits: size === 1 ? 0 : 1 })} ${unit}`;
};

const isMove = (step: Step): step is Move => "from" in step;

const formatSteps = (steps: readonly Step[]): string =>
  formatColumns(
    steps.map((step) =>
      isMove(step)
        ? [`${step.from} -> ${step.to}`, formatBytes(step.bytes), step.what]
        : [step.site, `${step.rows} ${step.rows === 1 ? "row" : "rows"}`, step.sql],
    ),
    [1],
  );

const formatStrategies = ({
  strategies,
  strategy: chosen,
  bytesWithoutReplicas,
}: QueryPlan): string => {
  const lines = strategies.map(({ strategy, bytes }) => [
    `  ${strategy}`,
    formatBytes(bytes),
    strategy === chosen ? "chosen" : "",
  ]);
  const comparison =
    bytesWithoutReplicas === undefined
      ? ""
      : `Without replicas, the best plan would move ${formatBytes(bytesWithoutReplicas)}.\n`;
  return `Estimated for each strategy:\n${formatColumns(lines, [1])}\n${comparison}`;
};

const formatRows = ({ columns, rows }: QueryAnswer): string => {
  const text = (value: unknown): string => {
    if (value === null) return "";
    return escapeControlCharacters(
      typeof value === "object" ? JSON.stringify(value) : String(value),
    );
  };
  const numericColumns = columns.flatMap((_, i) =>
    rows.length > 0 && rows.every((row) => /^-?[\d.]*$/.test(text(row[i]))) ? [i] : [],
  );
  return `${formatColumns([columns.map(text), ...rows.map((row) => row.map(text))], numericColumns)}\n`;
};
