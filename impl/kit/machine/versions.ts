// Runs each logged command under the version of the state machine that was active at its place in
// the log, so that a replay never applies new rules to old commands.
//
// The first command of a log decides the first version, and an `$upgrade` command in the log raises
// it. The supervisor submits that once every node has the new code. Until then, nodes with the new
// code run its `previous` machine.

import { z } from "zod";
import { isDeepEqual } from "../../runtime/plain-data.ts";
import { clock } from "../clock.ts";
import { type CommandParser, createCommandParser, parseOmitted } from "../command-parser.ts";
import { VERSION_REFUSAL } from "../refusals.ts";
import { type Tagged, unionOf, type Variants } from "../schema.ts";
import { type AnyStateMachine, ApplyError, applyCommand, listVersions } from "../state-machine.ts";
import { requireSync } from "../synchronous.ts";
import { explainApplyError } from "./command-error.ts";
import { evictCommands } from "./evictions.ts";
import {
  getMetadata,
  getOrCreateMetadata,
  METADATA_SESSION,
  type SessionHolder,
} from "./metadata.ts";
import { getObserver, type Replica, ReplicaError } from "./replica.ts";
import { trimCommands } from "./trim-results.ts";

/** Wraps a command of version 2 or later, so that nodes with other code can store and forward it. */
interface VersionedCommand {
  readonly type: "$versioned";
  readonly version: number;
  readonly command: Tagged;
  /** Fields that only hold their default or the time. A version without them ignores them. */
  readonly implied: readonly string[];
  /** By earlier version: the command that it runs instead, or why it refuses. */
  readonly earlier?: Readonly<Record<number, Tagged | string>>;
}

/** Carries `earlier` from the supervisor through the protocol's `serve`. */
export const EARLIER_FIELD = "$earlier";

export interface UpgradeCommand {
  readonly type: "$upgrade";
  readonly version: number;
  /**
   * From here on, commands that were validated by an earlier version are refused. They hold that
   * schema's output, which a transform must not get as input again.
   */
  readonly strict?: true;
}

const versionField = z.int().min(1);

export const upgradeCommands = {
  $upgrade: { version: versionField, strict: z.literal(true).optional() },
};

/** The commands that only a supervisor submits. */
export const supervisorCommands = { ...upgradeCommands, ...trimCommands, ...evictCommands };

export const versionOf = (machine: AnyStateMachine): number => machine.version ?? 1;

const anyCommand = z.looseObject({ type: z.string() });

/**
 * Returns the field type of a command in a log. `commands` adds those of the protocol. A machine's
 * command is checked only by name: its fields are a schema's output, which need not be valid input.
 */
export const loggedCommand = (
  machine: AnyStateMachine,
  commands: Variants = machine.commands,
): z.ZodType<Tagged> => {
  const names = Object.keys({ ...findVersion(machine, 1)?.commands, ...machine.commands });
  const others = unionOf({
    ...Object.fromEntries(Object.entries(commands).filter(([type]) => !names.includes(type))),
    ...supervisorCommands,
    $versioned: {
      version: versionField,
      command: anyCommand,
      implied: z.array(z.string()),
      earlier: z.record(z.string(), z.union([anyCommand, z.string()])).optional(),
    },
  });
  return z.union([z.looseObject({ type: z.enum(names) }), others]);
};

/** Converts a validated command of a client into the form that is forwarded and logged. */
export const toLoggedCommand = (machine: AnyStateMachine, served: Tagged): Tagged => {
  const version = versionOf(machine);
  if (version === 1 || !(served.type in machine.commands)) return served;
  const { [EARLIER_FIELD]: earlier, ...command } = served as Tagged & { [EARLIER_FIELD]?: object };
  const implied = listImpliedFields(machine, command);
  return {
    type: "$versioned",
    version,
    command,
    implied,
    ...(earlier && { earlier }),
  } as VersionedCommand;
};

/** Returns the fields of a command that only hold their default or the time. */
export const listImpliedFields = (machine: AnyStateMachine, command: Tagged): string[] =>
  listImpliedValues(machine.commands[command.type])
    .filter(([name, value]) => value === clock || isDeepEqual(value, Reflect.get(command, name)))
    .map(([name]) => name);

const impliedValues = new WeakMap<object, [name: string, value: unknown][]>();

/** Returns the default of each field that has one, and `clock` for each timestamp. */
const listImpliedValues = (fields: Variants[string]): [name: string, value: unknown][] => {
  let values = impliedValues.get(fields);
  if (values === undefined) {
    values = Object.entries(fields).flatMap(([name, type]): [string, unknown][] => {
      if (type === clock) return [[name, clock]];
      const omitted = parseOmitted(type);
      return omitted ? [[name, omitted.value]] : [];
    });
    impliedValues.set(fields, values);
  }
  return values;
};

/** Whether a logged command changes nothing. */
export const isReadCommand = (machine: AnyStateMachine, logged: Tagged): boolean =>
  machine.reads.includes(isVersioned(logged) ? logged.command.type : logged.type);

const isVersioned = (command: Tagged): command is VersionedCommand => command.type === "$versioned";

// The active version.

const getStoredVersion = (replica: Replica): number | undefined => getMetadata(replica)?.version;

export const storeVersion = (replica: SessionHolder, version: number): void => {
  getOrCreateMetadata(replica).version = version;
};

/** Whether an upgrade with `strict` has run. */
const isStrict = (replica: Replica): boolean => getMetadata(replica)?.strict === true;

/** Returns the version of a replica's state, or undefined if no command has decided it yet. */
export const getActiveVersion = (replica: Replica): number | undefined =>
  getStoredVersion(replica) ?? (hasRunCommands(replica) ? 1 : undefined);

/** Listing a table takes time for each session, even if the loop ends at the first. */
const tablesWithCommands = new WeakSet<Replica["answered"]>();

const hasRunCommands = ({ answered }: Replica): boolean => {
  // The first command creates the periods, unless its client is of the first release.
  if (getMetadata({ answered })?.periods !== undefined || tablesWithCommands.has(answered))
    return true;
  if (!hasResults(answered)) return false;
  tablesWithCommands.add(answered);
  return true;
};

/** Stands for a cluster command. A machine's own result `begun` differs in having fields. */
const CLUSTER_COMMAND_MARK = { type: "begun" };

/** A session that has run a command leaves a trace. */
const hasResults = (answered: Replica["answered"]): boolean => {
  for (const session in answered)
    if (session !== METADATA_SESSION)
      for (const key in answered[session])
        if (!isDeepEqual(answered[session][key], CLUSTER_COMMAND_MARK)) return true;
  return false;
};

export const findVersion = (
  machine: AnyStateMachine,
  version: number,
): AnyStateMachine | undefined =>
  versionOf(machine) === version
    ? machine
    : machine.previous && findVersion(machine.previous, version);

/** Returns the machine of a version. @throws ReplicaError if this node's code lacks it. */
export const requireVersion = (
  replica: Replica,
  machine: AnyStateMachine,
  version: number,
): AnyStateMachine => {
  const found = findVersion(machine, version);
  if (found !== undefined) return found;
  const known = listVersions(machine).map(versionOf).reverse().join(" and ");
  const advice =
    version > versionOf(machine)
      ? "Start it with the newer code."
      : `Pass the machine of version ${version} as \`previous\`, with \`migrate\` if the state differs.`;
  throw new ReplicaError(
    replica,
    `${machine.name}: the log holds data of version ${version}, but this node has only version ${known}. ${advice} Nothing is lost.`,
  );
};

/** Returns the machine that the replica's state belongs to. */
export const getActiveMachine = (replica: Replica, machine: AnyStateMachine): AnyStateMachine =>
  versionOf(machine) === 1
    ? machine
    : requireVersion(replica, machine, getActiveVersion(replica) ?? versionOf(machine));

/** Like `getActiveMachine`, but an undecided replica starts afresh with `version`. */
const activate = (replica: Replica, machine: AnyStateMachine, version: number): AnyStateMachine => {
  const stored = getStoredVersion(replica);
  if (stored !== undefined) return requireVersion(replica, machine, stored);
  const isFresh = !hasRunCommands(replica);
  const active = requireVersion(replica, machine, isFresh ? version : 1);
  if (isFresh && active !== machine) replica.machine = active.initial();
  storeVersion(replica, versionOf(active));
  return active;
};

// Running commands.

/** Runs a command of the log. The machine may keep and edit it. */
export const runLoggedCommand = (
  replica: Replica,
  machine: AnyStateMachine,
  logged: Tagged,
): Tagged => {
  const observer = getObserver(replica);
  if (logged.type === "$upgrade") {
    observer?.beforeCommand(logged);
    return upgrade(replica, machine, logged as UpgradeCommand);
  }
  const version = isVersioned(logged) ? logged.version : 1;
  const isUnversioned = version === 1 && versionOf(machine) === 1;
  const active = isUnversioned ? machine : activate(replica, machine, version);
  const command = isUnversioned ? logged : adaptUnlessLate(replica, active, logged);
  if (typeof command === "string") return refuse(command);
  const isObserved = observer !== undefined && !active.reads.includes(command.type);
  if (isObserved) observer.beforeCommand(command);
  try {
    const result =
      isObserved && observer.runWrite !== undefined
        ? observer.runWrite(() => applyCommand(active, replica.machine, command))
        : applyCommand(active, replica.machine, command);
    if (isObserved) observer.afterCommand(result);
    return result;
  } catch (error) {
    throw error instanceof ApplyError
      ? explainApplyError(error, replica, observer?.index())
      : error;
  }
};

/** Runs a read that is not in the log. */
export const runUnloggedRead = (
  replica: Replica,
  machine: AnyStateMachine,
  logged: Tagged,
): Tagged => {
  const active = getActiveMachine(replica, machine);
  const command = adaptUnlessLate(replica, active, logged);
  return typeof command === "string"
    ? refuse(command)
    : applyCommand(active, replica.machine, command);
};

const refuse = (why: string): Tagged => ({ type: "refused", why }) as Tagged;

const adaptUnlessLate = (
  replica: Replica,
  active: AnyStateMachine,
  logged: Tagged,
): Tagged | string => {
  const version = isVersioned(logged) ? logged.version : 1;
  return version < versionOf(active) && isStrict(replica)
    ? `the cluster runs version ${versionOf(active)} of ${active.name}, but a node with version ${version} validated this command. Send it again.`
    : adaptCommand(active, logged);
};

/**
 * During an upgrade, a node of one version may accept a command that another version runs. Returns
 * the command for the active version, or why it does not fit.
 */
export const adaptCommand = (active: AnyStateMachine, logged: Tagged): Tagged | string => {
  const { version, command, implied, earlier }: Omit<VersionedCommand, "type"> = isVersioned(logged)
    ? logged
    : { version: 1, command: logged, implied: [] };
  const prepared = version === versionOf(active) ? command : earlier?.[versionOf(active)];
  if (prepared !== undefined) return prepared;
  const fields: Variants[string] = active.commands[command.type] ?? {};
  const known = Object.entries(command).filter(
    ([name, value]) => value !== undefined && (name in fields || !implied.includes(name)),
  );
  return parseForVersion(active, version, { type: command.type, ...Object.fromEntries(known) });
};

const commandParsers = new WeakMap<AnyStateMachine, CommandParser>();

/** Validates input that was meant for `version`. Returns the command, or why it does not fit. */
export const parseForVersion = (
  active: AnyStateMachine,
  version: number,
  input: Tagged,
): Tagged | string => {
  const advice =
    version > versionOf(active)
      ? `Try again once all nodes have version ${version}.`
      : "Upgrade the client.";
  const context = `the cluster runs version ${versionOf(active)} of ${active.name}`;
  if (!Object.hasOwn(active.commands, input.type))
    return `${context}, which has no command ${input.type}. ${advice}`;
  const parse = commandParsers.get(active) ?? createCommandParser(active.commands);
  commandParsers.set(active, parse);
  const parsed = parse(input);
  return typeof parsed === "string" ? `${context}: ${parsed}. ${advice}` : parsed;
};

/** If a result is a refusal because of versions, returns the version that was active. */
export const findRefusingVersion = (result: Tagged): number | undefined => {
  const match = result.type === "refused" && VERSION_REFUSAL.exec(Reflect.get(result, "why"));
  return match ? Number(match[1]) : undefined;
};

/** Returns a small result that still reads as a refusal because of versions, if this is one. */
export const shortenVersionRefusal = (result: Tagged): Tagged | undefined => {
  const version = findRefusingVersion(result);
  if (version === undefined) return undefined;
  return refuse(`the cluster runs version ${version} of it. Send it again.`);
};

/** Migrates the state through all versions up to `version`. Repeating it has no effect. */
const upgrade = (
  replica: Replica,
  machine: AnyStateMachine,
  { version, strict }: UpgradeCommand,
): Tagged => {
  const from = versionOf(activate(replica, machine, version));
  if (version > from) {
    const steps = listVersions(requireVersion(replica, machine, version))
      .filter((step) => versionOf(step) > from)
      .reverse();
    for (const step of steps) replica.machine = migrate(step, replica.machine);
    storeVersion(replica, version);
  }
  if (strict) getOrCreateMetadata(replica).strict = true;
  return { type: "$upgraded" };
};

const migrate = (machine: AnyStateMachine, state: unknown): unknown => {
  if (machine.migrate === undefined) return state;
  try {
    const migrated: unknown = requireSync(machine.migrate(state as never), "migrate");
    if (migrated === undefined) throw new TypeError("it must return the new state");
    return migrated;
  } catch (cause) {
    throw new Error(
      `${machine.name}: migrate of version ${versionOf(machine)} failed: ${cause instanceof Error ? cause.message : cause}. The upgrade is in the log: fix \`migrate\`, and start all nodes again.`,
      { cause },
    );
  }
};
