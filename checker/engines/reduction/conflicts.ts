// Who can get into whose way, read off all cases. A member is a transition or a goal, by its index.
import type { CaseTree } from "./cases.ts";
import type { Cells } from "./cells.ts";

/** Members, by cell and by its value. */
type MemberTable = readonly (readonly (readonly number[])[])[];

/** A member is active only while the cell has one of these values. */
export interface EnablingCondition {
  readonly cell: number;
  readonly values: ReadonlySet<number>;
  /** Who can give the cell one of these values. */
  readonly providers: readonly number[];
}

export interface Conflicts {
  /** Who can change the cell while it has the value. */
  readonly changers: MemberTable;
  /** Who can be active, and read or write the cell, while it has the value. */
  readonly users: MemberTable;
  readonly needs: readonly (readonly EnablingCondition[])[];
}

/** Members are added in ascending order. */
const addMember = (members: number[], member: number): void => {
  if (members.at(-1) !== member) members.push(member);
};

export const computeConflicts = ({ all }: Cells, members: readonly CaseTree[]): Conflicts => {
  const table = () => all.map(({ size }) => Array.from({ length: size }, (): number[] => []));
  const [changers, users, providers] = [table(), table(), table()];
  members.forEach((cases, member) => {
    const write = (cell: number, from: number, to: number) => {
      addMember(users[cell][from], member);
      if (from === to) return;
      addMember(changers[cell][from], member);
      addMember(providers[cell][to], member);
    };
    cases.each((read, { isActive, writes }) => {
      if (!isActive) return;
      for (const [cell, value] of read) addMember(users[cell][value], member);
      for (const [cell, to] of writes)
        for (const from of read.has(cell) ? [read.get(cell)!] : users[cell].keys())
          write(cell, from, to);
    });
  });
  const needs = members.map((cases) =>
    [...findRequiredValues(cases)]
      .filter(([cell, values]) => values.size < all[cell].size)
      .map(([cell, values]) => ({
        cell,
        values,
        providers: [...new Set([...values].flatMap((value) => providers[cell][value]))],
      })),
  );
  return { changers, users, needs };
};

/** The cells that every active case reads, with the values that they have there. */
const findRequiredValues = (cases: CaseTree): ReadonlyMap<number, ReadonlySet<number>> => {
  let needed: Map<number, Set<number>> | undefined;
  cases.each((read, { isActive }) => {
    if (!isActive) return;
    needed ??= new Map([...read.keys()].map((cell) => [cell, new Set()]));
    for (const [cell, values] of needed) {
      if (read.has(cell)) values.add(read.get(cell)!);
      else needed.delete(cell);
    }
  });
  return needed ?? new Map();
};
