// Runs the rows that are compared alternately, so that other load affects them equally.
import { type Figures, generatedPerSecond, median } from "./figures.ts";
import type { Row } from "./rows.ts";

/** Short searches are repeated until they have used this time, up to `MAX_RUNS` times. */
const MIN_SECONDS = 5;
const MAX_RUNS = 25;

/** Selects the rows whose name contains the text, and the rows that they are compared with. */
export const selectRows = (rows: readonly Row[], text: string): readonly Row[] => {
  const named = rows.filter(({ name }) => name.includes(text));
  const others = named.flatMap(listComparedRows);
  return rows.filter((row) => named.includes(row) || others.includes(row.name));
};

const listComparedRows = ({ targets }: Row): readonly string[] =>
  [...(targets?.rateRatios ?? []), targets?.timeRatio].flatMap((other) =>
    other === undefined ? [] : [other.row],
  );

/** Groups the rows that are compared with each other, directly or indirectly. */
const groupRows = (rows: readonly Row[]): Row[][] =>
  rows.reduce<Row[][]>((groups, row) => {
    const others = listComparedRows(row);
    const isRelated = (group: readonly Row[]) => group.some(({ name }) => others.includes(name));
    return [
      ...groups.filter((group) => !isRelated(group)),
      [...groups.filter(isRelated).flat(), row],
    ];
  }, []);

type Run = (row: Row) => Figures;

const measureGroup = (group: readonly Row[], run: Run, runs: number): [string, Figures][] => {
  process.stderr.write(`${group.map(({ name }) => name).join("; ")} ...\n`);
  const all = new Map(group.map((row) => [row, [] as Figures[]]));
  let spent = 0;
  for (let round = 0; round < runs || (spent < MIN_SECONDS && round < MAX_RUNS); round++) {
    for (const row of round % 2 === 0 ? group : group.toReversed()) {
      const figures = run(row);
      all.get(row)?.push(figures);
      spent += figures.seconds;
    }
  }
  return [...all].map(([{ name }, results]) => [name, median(results, generatedPerSecond)]);
};

/** Runs each row at least `runs` times, and returns its median run. */
export const measureRows = (
  rows: readonly Row[],
  run: Run,
  runs: number,
): ReadonlyMap<string, Figures> =>
  new Map(groupRows(rows).flatMap((group) => measureGroup(group, run, runs)));
