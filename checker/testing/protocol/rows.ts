// Gives the rows of all modes one interface: a row runs against a protocol, and returns its
// failure.

import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { type AnySpec, instance } from "../../../specs/language/index.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { conforms } from "../../conform/conforms.ts";
import { runGuidedTour } from "../../conform/tours/guided-tour.ts";
import { conformanceText, runText } from "../../report/conformance-text.ts";
import { buildClientScene, type FollowedRow, followInSpec } from "./followed.ts";
import { runProcessesRow } from "./processes.ts";
import { runScriptedRow } from "./scripted.ts";
import type { ConformanceTable, RowContext, TouredRow } from "./table.ts";
import {
  buildScene,
  createTrials,
  type ExploredRow,
  MAX_EXPLORED_STATES,
  type ProtocolChecks,
  type SimulatedRow,
} from "./trials.ts";

export type AnyTable = ConformanceTable<Schema, unknown, unknown, object, AnySpec> &
  ProtocolChecks<unknown, unknown>;

export interface ProtocolUnderTest {
  readonly protocol: Protocol<Schema, unknown>;
  /** The name of the mutant, if it is one. A row's recorded counts do not apply to a mutant. */
  readonly mutant?: string;
  /** Returns the number of random runs to take, given the number in the row. */
  readonly seeds: (requested: number) => number;
}

type RowFailure = string | undefined;

export interface RunnableRow {
  readonly mode: "explored" | "toured" | "followed" | "simulated" | "scripted" | "processes";
  readonly name: string;
  readonly large: boolean;
  /** Throws if the check is inconclusive, so that this does not count as finding a mutant. */
  readonly run: (subject: ProtocolUnderTest) => RowFailure | Promise<RowFailure>;
}

export const listRows = (table: AnyTable): readonly RunnableRow[] => {
  const { simulated, processes } = table;
  const rows = <R extends object>(
    mode: RunnableRow["mode"],
    all: Readonly<Record<string, R>> | undefined,
    runRow: (table: AnyTable, row: R, subject: ProtocolUnderTest) => ReturnType<RunnableRow["run"]>,
  ): RunnableRow[] =>
    Object.entries(all ?? {}).map(([name, row]) => ({
      mode,
      name,
      large: "large" in row && row.large === true,
      run: (subject) => runRow(table, row, subject),
    }));
  return [
    ...rows("explored", table.explored, runExploredRow),
    ...rows("toured", table.toured, runTouredRow),
    ...rows("followed", table.followed, runFollowedRow),
    ...rows(
      "simulated",
      { ...(simulated && { simulated }), ...table.alsoSimulated },
      runSimulatedRow,
    ),
    ...rows("scripted", table.scripted, (_, row, { protocol }) =>
      runScriptedRow(protocol, table, row),
    ),
    ...rows("processes", processes && { processes }, (_, row, { protocol, mutant }) =>
      runProcessesRow(protocol, table, row, mutant),
    ),
  ];
};

const instantiateSpec = (
  { spec, mapping }: AnyTable,
  scene: RowContext<Schema>,
  constants: object,
) => {
  if (spec === undefined || mapping === undefined)
    throw new SpecError("a row has `constants`, so the table needs `spec` and `mapping`.");
  const target = instance(spec, constants);
  return { target, mapping: requireSync(mapping(target, scene), "the table's mapping") };
};

const runExploredRow = async (
  table: AnyTable,
  row: ExploredRow<Schema> & { readonly constants?: object },
  { protocol, mutant }: ProtocolUnderTest,
): Promise<RowFailure> => {
  const { exploreRow, buildSystem } = createTrials(table);
  const { ended, states, wrong: violation } = exploreRow(protocol, row);
  if (violation)
    return [
      violation.what,
      ...violation.steps.map(({ action, args }) => `  ${action} ${JSON.stringify(args)}`),
    ].join("\n");
  if (ended === "bounded")
    throw new SpecError(
      `the row has more than ${MAX_EXPLORED_STATES} states. Use fewer nodes, requests or faults.`,
    );
  if (row.constants !== undefined) {
    const { target, mapping } = instantiateSpec(table, buildScene(row), row.constants);
    const result = await conforms(target, buildSystem(protocol, row), mapping);
    if (result.verdict === "diverges") return conformanceText(target, result);
    if (result.verdict === "inconclusive") throw new SpecError(conformanceText(target, result));
  }
  return mutant === undefined ? compareWithRecorded("states", row.states, states) : undefined;
};

const runTouredRow = (
  table: AnyTable,
  row: TouredRow<Schema, object>,
  { protocol, mutant }: ProtocolUnderTest,
): RowFailure => {
  const { constants, detour = 4, never = [] } = row;
  const { target, mapping } = instantiateSpec(table, buildScene(row), constants);
  const { steps, taken, neverTaken, diverged } = runGuidedTour(
    target,
    createTrials(table).buildSystem(protocol, row),
    mapping,
    detour,
  );
  if (diverged?.outcome.verdict === "inconclusive") throw new SpecError(runText(target, diverged));
  if (diverged) return runText(target, diverged);
  const missing = neverTaken.filter((action) => !never.includes(action));
  if (missing.length > 0)
    return `actions of ${target.target} that never happen: ${missing.join(", ")}. If that is expected, list them in \`never\`. If they need longer runs, raise \`detour\`.`;
  return mutant === undefined ? compareWithRecorded("steps", row.steps, [taken, steps]) : undefined;
};

const runFollowedRow = (
  table: AnyTable,
  row: FollowedRow<Schema, unknown, object>,
  { protocol, mutant }: ProtocolUnderTest,
): Promise<RowFailure> => {
  // A mutant counts as found only if it diverges from the spec, not if it misses an action.
  const takes = mutant === undefined ? row.takes : [];
  const config = { ...table.config, ...row.config };
  return followInSpec(
    protocol,
    { ...row, config, takes },
    instantiateSpec(table, buildClientScene(row), row.constants),
  );
};

const runSimulatedRow = (
  table: AnyTable,
  row: SimulatedRow<Schema>,
  { protocol, seeds }: ProtocolUnderTest,
): RowFailure => {
  const { simulateSeed } = createTrials(table);
  for (let seed = 0; seed < seeds(row.seeds); seed++) {
    const failure = simulateSeed(protocol, seed, row);
    if (failure !== undefined) return `seed ${seed}: ${failure}`;
  }
  return undefined;
};

const compareWithRecorded = <T>(field: string, recorded: T | undefined, found: T): RowFailure => {
  const [before, now] = [recorded ?? found, found].map((value) => JSON.stringify(value));
  return before === now ? undefined : `${field}: found ${now}, but the row says ${before}`;
};
