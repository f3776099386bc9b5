// The rows of a table, all in one form: each takes a protocol, and says what is wrong with it.

import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { type AnySpec, instance } from "../../../specs/language/index.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { conforms } from "../../conform/conforms.ts";
import { guidedTour } from "../../conform/guided-tour.ts";
import { conformanceText, runText } from "../../report/conformance-text.ts";
import { clientScene, type Followed, follow } from "./followed.ts";
import { killed } from "./processes.ts";
import { played } from "./scripts.ts";
import type { Scene, Table, Toured } from "./table.ts";
import {
  type Explored,
  MOST_STATES,
  type Simulated,
  sceneOf,
  type Tried,
  trials,
} from "./trials.ts";

export type AnyTable = Table<Schema, unknown, unknown, object, AnySpec> & Tried<unknown, unknown>;

export interface Subject {
  readonly protocol: Protocol<Schema, unknown>;
  /** The name of its mistake. Recorded numbers do not apply to a mutant. */
  readonly mutant?: string;
  /** How many random runs, given how many the row asks for. */
  readonly seeds: (asked: number) => number;
}

type Found = string | undefined;

export interface Row {
  readonly mode: "explored" | "toured" | "followed" | "simulated" | "scripted" | "processes";
  readonly name: string;
  readonly large: boolean;
  /** Throws if it cannot tell: that finds no mutant. */
  readonly wrong: (subject: Subject) => Found | Promise<Found>;
}

export const rowsOf = (table: AnyTable): readonly Row[] => {
  const { simulated, processes } = table;
  const rows = <R extends object>(
    mode: Row["mode"],
    all: Readonly<Record<string, R>> | undefined,
    wrong: (table: AnyTable, row: R, subject: Subject) => ReturnType<Row["wrong"]>,
  ): Row[] =>
    Object.entries(all ?? {}).map(([name, row]) => ({
      ...{ mode, name, large: "large" in row && row.large === true },
      wrong: (subject) => wrong(table, row, subject),
    }));
  return [
    ...rows("explored", table.explored, explored),
    ...rows("toured", table.toured, toured),
    ...rows("followed", table.followed, followed),
    ...rows("simulated", { ...(simulated && { simulated }), ...table.alsoSimulated }, sampled),
    ...rows("scripted", table.scripted, (_, row, { protocol }) => played(protocol, table, row)),
    ...rows("processes", processes && { processes }, (_, row, { protocol, mutant }) =>
      killed(protocol, table, row, mutant),
    ),
  ];
};

const specified = ({ spec, mapping }: AnyTable, scene: Scene<Schema>, constants: object) => {
  if (spec === undefined || mapping === undefined)
    throw new SpecError("a row has `constants`, so the table needs `spec` and `mapping`.");
  const target = instance(spec, constants);
  return { target, mapped: requireSync(mapping(target, scene), "the table's mapping") };
};

const explored = async (
  table: AnyTable,
  row: Explored<Schema> & { readonly constants?: object },
  { protocol, mutant }: Subject,
): Promise<Found> => {
  const { searched, systemOf } = trials(table);
  const { ended, states, wrong } = searched(protocol, row);
  if (wrong)
    return [
      wrong.what,
      ...wrong.steps.map(({ action, args }) => `  ${action} ${JSON.stringify(args)}`),
    ].join("\n");
  if (ended === "bounded")
    throw new SpecError(
      `the row has more than ${MOST_STATES} states. Take fewer nodes, requests or faults.`,
    );
  if (row.constants !== undefined) {
    const { target, mapped } = specified(table, sceneOf(row), row.constants);
    const result = await conforms(target, systemOf(protocol, row), mapped);
    if (result.verdict === "diverges") return conformanceText(target, result);
    if (result.verdict === "inconclusive") throw new SpecError(conformanceText(target, result));
  }
  return mutant === undefined ? changed("states", row.states, states) : undefined;
};

const toured = (
  table: AnyTable,
  row: Toured<Schema, object>,
  { protocol, mutant }: Subject,
): Found => {
  const { constants, detour = 4, never = [] } = row;
  const { target, mapped } = specified(table, sceneOf(row), constants);
  const { steps, taken, neverTaken, diverged } = guidedTour(
    target,
    trials(table).systemOf(protocol, row),
    mapped,
    detour,
  );
  if (diverged?.outcome.verdict === "inconclusive") throw new SpecError(runText(target, diverged));
  if (diverged) return runText(target, diverged);
  const missing = neverTaken.filter((action) => !never.includes(action));
  if (missing.length > 0)
    return `actions of ${target.target} that never happen: ${missing.join(", ")}. If that is right, list them in \`never\`; if they take longer, raise \`detour\`.`;
  return mutant === undefined ? changed("steps", row.steps, [taken, steps]) : undefined;
};

const followed = (
  table: AnyTable,
  row: Followed<Schema, unknown, object>,
  { protocol, mutant }: Subject,
): Promise<Found> => {
  // A mutant counts as found only if it leaves the spec.
  const takes = mutant === undefined ? row.takes : [];
  const config = { ...table.config, ...row.config };
  return follow(
    protocol,
    { ...row, config, takes },
    specified(table, clientScene(row), row.constants),
  );
};

const sampled = (table: AnyTable, row: Simulated<Schema>, { protocol, seeds }: Subject): Found => {
  const { failureOf } = trials(table);
  for (let seed = 0; seed < seeds(row.seeds); seed++) {
    const failure = failureOf(protocol, seed, row);
    if (failure !== undefined) return `seed ${seed}: ${failure}`;
  }
  return undefined;
};

const changed = <T>(field: string, recorded: T | undefined, found: T): Found => {
  const [before, now] = [recorded ?? found, found].map((value) => JSON.stringify(value));
  return before === now ? undefined : `${field}: found ${now}, but the row says ${before}`;
};
