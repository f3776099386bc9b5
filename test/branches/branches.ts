// Computes branch coverage from Istanbul's coverage-final.json.
import { basename, dirname } from "node:path";

/** In Istanbul's format, `b` counts how often each arm of each branch was taken. */
export interface FileCoverage {
  readonly b: Readonly<Record<string, readonly number[]>>;
}
export type Coverage = Readonly<Record<string, FileCoverage>>;

/** Whether each branch of a file was taken. */
export type TakenBranches = readonly boolean[];

/** The keys look like `two-phase-commit/boot.ts`. Files without branches are left out. */
export const listBranches = (coverage: Coverage): ReadonlyMap<string, TakenBranches> =>
  new Map(
    Object.entries(coverage)
      .map(
        ([path, { b }]) =>
          [`${basename(dirname(path))}/${basename(path)}`, flattenArms(b)] as const,
      )
      .filter(([, taken]) => taken.length > 0)
      .sort(([one], [other]) => (one < other ? -1 : 1)),
  );

const flattenArms = (b: FileCoverage["b"]): TakenBranches =>
  Object.keys(b)
    .sort((one, other) => Number(one) - Number(other))
    .flatMap((id) => b[id].map((count) => count > 0));

/** A branch counts as taken if any run took it. All runs must use the same sources. */
export const mergeRuns = (
  runs: readonly ReadonlyMap<string, TakenBranches>[],
): ReadonlyMap<string, TakenBranches> =>
  new Map(
    [...(runs[0] ?? new Map())].map(([file, first]: readonly [string, TakenBranches]) => {
      const all = runs.map((run) => run.get(file) ?? []);
      if (all.some(({ length }) => length !== first.length))
        throw new RangeError(`${file} has changed between the runs`);
      return [file, first.map((_, i) => all.some((taken) => taken[i]))] as const;
    }),
  );

/** A line for each file, and one for each folder, with the share of branches that each of the runs took. */
export const formatCoverageTable = (
  runs: Readonly<Record<string, ReadonlyMap<string, TakenBranches>>>,
): string => {
  const names = Object.keys(runs);
  const columns = Object.values(runs);
  const files = [...columns[0].keys()];
  const folders = [...new Set(files.map(dirname))];
  const line = (title: string, selected: readonly string[]) => {
    const select = (run: ReadonlyMap<string, TakenBranches>) =>
      selected.flatMap((file) => run.get(file) ?? []);
    const shares = columns.map((run) => formatShare(select(run)).padStart(12));
    return `${title.padEnd(28)}${String(select(columns[0]).length).padStart(9)}${shares.join("")}`;
  };
  return [
    `${"".padEnd(28)}${"branches".padStart(9)}${names.map((name) => name.padStart(12)).join("")}`,
    ...folders.flatMap((folder) => {
      const folderFiles = files.filter((file) => dirname(file) === folder);
      return [
        line(folder, folderFiles),
        ...folderFiles.map((file) => line(`  ${basename(file)}`, [file])),
      ];
    }),
  ].join("\n");
};

/** Rounds down, so that 100 % means every branch. */
const formatShare = (taken: TakenBranches): string =>
  `${Math.floor((100 * taken.filter(Boolean).length) / taken.length)} %`;
