// What a client can ask of the cluster itself, whatever state machine it carries.
import { z } from "zod";
import { parseAddress } from "../../runtime/tcp/address.ts";
import { node } from "../fields.ts";
import type { Tagged, Union, Variants } from "../schema.ts";
import type { AnyStateMachine } from "../state-machine.ts";

const isAddress = (text: string): boolean => {
  try {
    return parseAddress(text).port > 0;
  } catch {
    return false;
  }
};
const address = z.string().refine(isAddress, "expected host:port, for example 127.0.0.1:7004");

export const clusterCommands = {
  members: {},
  /** Answered once the node has caught up and has a vote. With another address for a member: it has moved. */
  "add-member": {
    id: node.describe("name of the new node"),
    address: address.describe("where the others reach it, as host:port"),
  },
  "remove-member": { id: node.describe("name of the node that leaves") },
  /** The new node is added first, and the other one leaves once that has a vote. */
  "replace-member": {
    id: node.describe("name of the node that leaves"),
    by: node.describe("name of the new node"),
    address: address.describe("where the others reach the new node, as host:port"),
  },
  "transfer-leadership": {
    to: node
      .optional()
      .describe("the node that is to lead (default: the one that has most of the log)"),
  },
};

export const clusterResults = {
  members: {
    leader: node,
    members: z.array(z.object({ id: node, address: z.string().nullable(), votes: z.boolean() })),
  },
  leader: { id: node },
  refused: { why: z.string() },
};

export type ClusterCommand = Union<typeof clusterCommands>;
export type ClusterResult = Union<typeof clusterResults>;

/** A state machine that uses one of these names itself keeps it, and goes without these commands. */
const hasNoNameClash = ({ commands, results }: AnyStateMachine): boolean =>
  !Object.keys(clusterCommands).some((type) => type in commands) &&
  !Object.keys(clusterResults).some((type) => type in results);

export const withClusterCommands = (
  machine: AnyStateMachine,
): { readonly commands: Variants; readonly results: Variants } =>
  hasNoNameClash(machine)
    ? {
        commands: { ...machine.commands, ...clusterCommands },
        results: { ...machine.results, ...clusterResults },
      }
    : machine;

export const isClusterCommand = (
  machine: AnyStateMachine,
  command: Tagged,
): command is ClusterCommand => !(command.type in machine.commands);
