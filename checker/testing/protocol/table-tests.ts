// The tests that a table stands for, for any test runner.
import { mutate } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import type { AnySpec } from "../../../specs/language/index.ts";
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { listMembers, rejectUnknownMembers } from "../../../specs/language/unknown-members.ts";
import { type AnyTable, listRows, type ProtocolUnderTest, type RunnableRow } from "./rows.ts";
import type { Mutant, Table } from "./table.ts";

export interface TableTest {
  readonly name: string;
  /** Rejects if the test fails. May give a remark. */
  readonly run: () => Promise<string | undefined>;
}

const TABLE_FIELDS = listMembers<AnyTable>({
  ...{
    protocol: true,
    spec: true,
    mapping: true,
    config: true,
    model: true,
    wrong: true,
    unsettled: true,
    mutants: true,
  },
  ...{
    explored: true,
    toured: true,
    followed: true,
    simulated: true,
    alsoSimulated: true,
    scripted: true,
    processes: true,
  },
});

/** A large run takes so many times the seeds of a row. */
const LARGE_SEED_FACTOR = 50;

/** @throws SpecError if the table is wrong. */
export const buildTableTests = <W extends Schema, S, State, C, D extends AnySpec>(
  given: Table<W, S, State, C, D>,
  isLarge: boolean,
): readonly TableTest[] => {
  const table = given as unknown as AnyTable;
  rejectUnknownMembers("the table of conformance", table, TABLE_FIELDS);
  if (table.protocol === undefined)
    throw new SpecError("the table of conformance has no `protocol`.");
  const rows = listRows(table);
  if (
    table.model === undefined &&
    rows.some(({ mode }) => mode !== "toured" && mode !== "followed")
  )
    throw new SpecError(
      "the table of conformance has no `model`. Only toured and followed rows need none.",
    );
  if (rows.length === 0)
    throw new SpecError(
      "the table of conformance has no row. Give explored, toured, followed, simulated, scripted or processes.",
    );
  const right: ProtocolUnderTest = {
    protocol: table.protocol,
    seeds: (asked) => asked * (isLarge ? LARGE_SEED_FACTOR : 1),
  };
  const testOf = ({ mode, name, run: wrong }: RunnableRow): TableTest => ({
    name: name === mode ? mode : `${mode}: ${name}`,
    run: async () => throwIfFailed(await wrong(right)),
  });
  return [
    ...rows.filter(({ large }) => isLarge || !large).map(testOf),
    ...Object.entries(table.mutants ?? {}).flatMap(([name, mutant]) =>
      buildMutantTests(right, name, mutant, rows, isLarge),
    ),
  ];
};

const buildMutantTests = (
  right: ProtocolUnderTest,
  mutant: string,
  { mistake, foundBy, large }: Mutant<Schema, unknown>,
  all: readonly RunnableRow[],
  isLarge: boolean,
): readonly TableTest[] => {
  const isList = typeof foundBy !== "string";
  const finders = [foundBy].flat();
  const modes = [...new Set<string>(all.map(({ mode }) => mode))];
  const known = isList ? modes : [...new Set([...modes, ...all.map(({ name }) => name)])];
  const stranger = finders.length === 0 ? "" : finders.find((way) => !known.includes(way));
  if (stranger !== undefined)
    throw new SpecError(
      `foundBy of "${mutant}": the table has no "${stranger}"; ${suggestion(stranger, known, "choices")}`,
    );
  if (large && !isLarge) return [];

  const subject = { ...right, protocol: mutate(right.protocol, mistake), mutant };
  return (isLarge && isList ? modes : finders.slice(0, 1)).flatMap((way): TableTest[] => {
    const rows = all.filter(
      (row) => (row.name === way || row.mode === way) && (isLarge || !row.large),
    );
    if (rows.length === 0) return [];
    const test = (verb: string, run: TableTest["run"]) => [
      { name: `${way} ${verb} the mistake: ${mutant}`, run },
    ];
    if (finders.includes(way))
      return test("finds", async () => {
        const found = await findFirstFailure(rows, {
          ...subject,
          seeds: (asked) => Math.max(asked, isLarge ? 20_000 : 500),
        });
        return throwIfFailed(found === undefined ? `${way} does not find the mistake` : undefined);
      });
    // What processes find depends on their timing.
    if (way === "processes")
      return test("may find", async () =>
        (await findFirstFailure(rows, subject)) ? "found" : "missed");
    return test("misses", async () => {
      const found = await findFirstFailure(rows, subject);
      return throwIfFailed(found && `${way} finds the mistake; add it to foundBy:\n${found}`);
    });
  });
};

const findFirstFailure = async (
  rows: readonly RunnableRow[],
  subject: ProtocolUnderTest,
): Promise<string | undefined> => {
  for (const { run: wrong } of rows) {
    const found = await wrong(subject);
    if (found !== undefined) return found;
  }
  return undefined;
};

const throwIfFailed = (why: string | undefined): undefined => {
  if (why !== undefined) throw new Error(why);
};
