// Lets the mapping of a protocol follow supervised nodes (simulated-core.mapping.ts).
//
// The mapping sees each step as the protocol saw it. A command that the supervisor submits is a
// request, and the last part of a snapshot is the delivery of the message that it carries. Gossip
// and the other parts take no action of the spec, so the comparison fails if they change the node.
import type { AnySpec, IncrementalMapping, Mismatch } from "../../../specs/language/index.ts";
import type { Cluster, ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId, Protocol, Request } from "../../runtime/core.ts";
import { clock } from "../clock.ts";
import { createCommandParser } from "../command-parser.ts";
import { requestKey } from "../log/sessions.ts";
import { ReplicaError } from "../machine/replica.ts";
import type { Tagged, Variants } from "../schema.ts";
import { isSupervisorSession } from "../supervisor/session-order.ts";
import { findSupervisedStep } from "./simulated-core.mapping.ts";
import { unwrapTransfer } from "./snapshot-transfer.mapping.ts";
import { getActingNode } from "./write-queue.mapping.ts";

type Event = ClusterEvent<Protocol>;
type Mapping = IncrementalMapping<AnySpec, Cluster<Protocol>, Event>;
type MapStep = (args: unknown, before: unknown, after: unknown, event: Event) => unknown;

/** Returns a mismatch for each alarm that a node has raised in the step with these effects. */
export const listAlarms = (node: NodeId | undefined, effects: Event["effects"]): Mismatch[] =>
  (findSupervisedStep(effects)?.alarms ?? []).map((text) => ({
    field: `alarm[${node}]`,
    implementation: text,
    spec: null,
  }));

/** Adapts the mapping of one run. `commands` are those of the state machine. */
export const mapSupervisedSteps = (mapping: Mapping, commands: Variants): Mapping => {
  const parse = createCommandParser(commands);
  const askedCommands = new Map<string, Tagged>();
  const actions = mapping.actions as unknown as Record<string, MapStep>;
  /** The current step as the protocol saw it, and what is already known to be wrong with it. */
  let translated: Event;
  let mismatches: Mismatch[] = [];

  /** A node may only add the time to a client's command, so nothing else is taken from `served`. */
  const getExpectedCommand = (served: Request<Protocol>): Tagged => {
    const { session, command } = served;
    const asked = isSupervisorSession(session) ? undefined : askedCommands.get(requestKey(served));
    if (asked === undefined) return command.type in commands ? (parse(command) as Tagged) : command;
    const times = Object.entries(command).filter(
      ([name]) => commands[asked.type]?.[name] === clock,
    );
    return { ...asked, ...Object.fromEntries(times) };
  };

  const translate = (node: NodeId, event: Event): Event => {
    const { effects } = event;
    if (event.action === "request") askedCommands.set(requestKey(event.args), event.args.command);
    const input = findSupervisedStep(effects)?.input;
    if (input?.kind === "request") {
      const { session, seq } = input;
      const args = { node, session, seq, command: getExpectedCommand(input) };
      return { action: "request", args, effects };
    }
    if (event.action !== "deliver" || !hasLoggedPart(event)) return event;
    const args = { ...event.args, message: unwrapTransfer(event.args.message) };
    return { action: "deliver", args, effects };
  };

  /** The mappings replay a node's disk, which fails where a restart would. */
  const catchUnreadableLog = <T>(node: NodeId | undefined, run: () => T): T | undefined => {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof ReplicaError)) throw error;
      const field = `disk[${node}]`;
      mismatches.push({ field, implementation: error.message, spec: "can be replayed" });
      return undefined;
    }
  };

  const mapStep: MapStep = (_, before, after, event) => {
    const node = getActingNode(event);
    translated = node === undefined ? event : translate(node, event);
    mismatches = listAlarms(node, event.effects);
    const { action, args } = translated;
    return (
      catchUnreadableLog(node, () => actions[action](args, before, after, translated)) ?? "stutter"
    );
  };

  return {
    ...mapping,
    actions: Object.fromEntries(Object.keys(actions).map((name) => [name, mapStep])) as never,
    compare: (spec, after, event, before) => {
      if (mismatches.length > 0) return mismatches;
      const compare = () => [...mapping.compare(spec, after, translated, before)];
      return catchUnreadableLog(getActingNode(event), compare) ?? mismatches;
    },
  };
};

/** A part that is repeated, out of order or unwanted is not logged, and the protocol never sees it. */
const hasLoggedPart = ({ effects }: Event): boolean =>
  effects.some(
    (effect) =>
      effect.kind === "append" && effect.records.some(({ type }) => type === "SnapshotPart"),
  );
