// The administrative commands of a replicated log, which list and change its members and move its
// leadership. They are added to those of whatever state machine it carries.

import { z } from "zod";
import { isAddress } from "../../runtime/tcp/address.ts";
import { node } from "../fields.ts";
import { refusalFields } from "../refusals.ts";
import type { Tagged, Union, Variants } from "../schema.ts";
import type { AnyStateMachine } from "../state-machine.ts";

const address = z.string().refine(isAddress, "expected host:port, for example 127.0.0.1:7004");

const force = z
  .boolean()
  .optional()
  .describe("make the change even if no majority of the new voters is responding");

/** The fields that name a new node. */
export const newMemberFields = {
  id: node.describe("name of the new node"),
  address: address.describe("address of the new node, as host:port"),
};

export const clusterCommands = {
  members: {},
  /** Is answered once the node has caught up. For a member, it updates the address. */
  "add-member": {
    ...newMemberFields,
    learner: z
      .boolean()
      .optional()
      .describe("keep the node without a vote; false gives a learner its vote"),
    force,
  },
  "remove-member": { id: node.describe("name of the node to remove"), force },
  /** Adds the new node first, and removes the old one once the new one can vote. */
  "replace-member": {
    id: node.describe("name of the node to remove"),
    by: node.describe("name of the new node"),
    address: address.describe("address of the new node, as host:port"),
    force,
  },
  "transfer-leadership": {
    to: node.optional().describe("name of the new leader (default: the node with the longest log)"),
  },
};

export const clusterResults = {
  members: {
    leader: node,
    members: z.array(
      z.object({
        id: node,
        address: z.string().nullable(),
        votes: z.boolean(),
        learner: z.literal(true).optional(),
      }),
    ),
  },
  leader: { id: node },
  refused: refusalFields,
};

export type ClusterCommand = Union<typeof clusterCommands>;
export type ClusterResult = Union<typeof clusterResults>;

/** If a state machine uses the name of a cluster command, the cluster's gets this prefix. */
const CLASH_PREFIX = "cluster-";

const isMachineCommand = (machine: AnyStateMachine, type: string): boolean =>
  type in machine.commands ||
  (machine.previous !== undefined && isMachineCommand(machine.previous, type));

/** Returns the names of the cluster commands that a state machine has taken, and their new names. */
export const listRenamedCommands = (machine: AnyStateMachine): [type: string, renamed: string][] =>
  Object.keys(clusterCommands)
    .filter((type) => isMachineCommand(machine, type))
    .map((type) => [type, CLASH_PREFIX + type]);

/**
 * Adds the cluster's commands and results to a machine's. Where both have a result of one name, the
 * machine's is listed, and a client accepts either.
 */
export const withClusterCommands = (
  machine: AnyStateMachine,
): { readonly commands: Variants; readonly results: Variants } => {
  const renamed = new Map(listRenamedCommands(machine));
  for (const [type, name] of renamed)
    if (isMachineCommand(machine, name))
      throw new RangeError(
        `${machine.name}: the commands ${type} and ${name} leave no name for the cluster's ${type}. Rename one of them.`,
      );
  const own = Object.entries(clusterCommands).map(([type, fields]) => [
    renamed.get(type) ?? type,
    fields,
  ]);
  return {
    commands: { ...machine.commands, ...Object.fromEntries(own) },
    results: { ...machine.results, ...clusterResults, ...machine.results },
  };
};

const removePrefix = (type: string): string =>
  type.startsWith(CLASH_PREFIX) ? type.slice(CLASH_PREFIX.length) : type;

/** Returns a cluster command under its usual name, or undefined for any other command. */
export const toClusterCommand = (
  machine: AnyStateMachine,
  command: Tagged,
): ClusterCommand | undefined => {
  // A client's command may not have been validated yet.
  if (typeof command.type !== "string" || isMachineCommand(machine, command.type)) return undefined;
  const type = removePrefix(command.type);
  if (!Object.hasOwn(clusterCommands, type)) return undefined;
  return (type === command.type ? command : { ...command, type }) as ClusterCommand;
};

export const isClusterCommand = (
  machine: AnyStateMachine,
  command: Tagged,
): command is ClusterCommand => toClusterCommand(machine, command) !== undefined;

/** Whether a command changes the members or the leader. */
export const isAdminCommand = (machine: AnyStateMachine, command: Tagged): boolean =>
  (toClusterCommand(machine, command)?.type ?? "members") !== "members";
