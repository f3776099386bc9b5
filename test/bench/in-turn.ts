// What is compared is measured in turn: whatever else the machine does meanwhile, it does to both.
import { type Figures, generatedPerSecond, median } from "./figures.ts";
import type { Row } from "./rows.ts";

/** Short searches are run more often, until so many seconds went into them, and so many times at most. */
const SECONDS = 5;
const MOST_RUNS = 25;

/** The rows whose name contains this, and those that they are compared with. */
export const rowsBy = (rows: readonly Row[], text: string): readonly Row[] => {
  const named = rows.filter(({ name }) => name.includes(text));
  const others = named.flatMap(comparedWith);
  return rows.filter((row) => named.includes(row) || others.includes(row.name));
};

const comparedWith = ({ promises }: Row): readonly string[] =>
  [...(promises?.of ?? []), promises?.timeOf].flatMap((other) =>
    other === undefined ? [] : [other.row],
  );

/** Each row with those that it is compared with, and with whatever these are compared with. */
const groupsOf = (rows: readonly Row[]): Row[][] =>
  rows.reduce<Row[][]>((groups, row) => {
    const others = comparedWith(row);
    const isRelated = (group: readonly Row[]) => group.some(({ name }) => others.includes(name));
    return [
      ...groups.filter((group) => !isRelated(group)),
      [...groups.filter(isRelated).flat(), row],
    ];
  }, []);

type Run = (row: Row) => Figures;

const inTurn = (group: readonly Row[], run: Run, runs: number): [string, Figures][] => {
  process.stderr.write(`${group.map(({ name }) => name).join("; ")} ...\n`);
  const all = new Map(group.map((row) => [row, [] as Figures[]]));
  let spent = 0;
  for (let round = 0; round < runs || (spent < SECONDS && round < MOST_RUNS); round++) {
    for (const row of round % 2 === 0 ? group : group.toReversed()) {
      const figures = run(row);
      all.get(row)?.push(figures);
      spent += figures.seconds;
    }
  }
  return [...all].map(([{ name }, those]) => [name, median(those, generatedPerSecond)]);
};

/** Of each row the run in the middle, of so many at least. */
export const measured = (
  rows: readonly Row[],
  run: Run,
  runs: number,
): ReadonlyMap<string, Figures> =>
  new Map(groupsOf(rows).flatMap((group) => inTurn(group, run, runs)));
