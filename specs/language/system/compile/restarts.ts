// Compiles the faults of a node: a restart, which forgets the volatile fields and runs `start`, and a stop for good.
//
// A node saves its fields before it sends, and takes a message from the transport before it saves. So a crash loses messages even
// on a transport that loses none. With `lose: false`, those losses are steps of their own, such as `shopRestartsBeforeSending(m)`.
import { mapValues } from "../../generated.ts";
import { getInitialEntry } from "../../map-literal.ts";
import { PROCESS_ACTION } from "../../process-metadata.ts";
import { crashes } from "../../processes/fault.ts";
import { rejectAsyncHandler } from "../context.ts";
import { listNodeIds, type Named, type NodeKind, type Untyped } from "../definition.ts";
import { getInitialValue } from "../initial-value.ts";
import { buildSkewParams } from "./clock.ts";
import { dropHeldReplies } from "./held-replies.ts";
import { type Compilation, describeActor, getNodeState, getSelf } from "./layout.ts";
import { runHandler, withSourceOf } from "./run-handler.ts";
import { clearTimerStarts } from "./timer-starts.ts";

export const compileNodeFaults = (compilation: Compilation, kind: NodeKind, variable: Untyped): Named => {
  const { lose, restart, stayDown } = compilation.system.faults;
  const atMost = stayDown[kind.name];
  return {
    ...(restart && { [`${kind.name}Restarts`]: compileRestart(compilation, kind) }),
    ...(atMost !== undefined && {
      [`${kind.name}Stops`]: crashes(variable, (node: Untyped) => node.up, { up: false }, { atMost }),
    }),
    ...(!lose && compileLossesInCrashes(compilation, kind)),
  };
};

const compileLossesInCrashes = (compilation: Compilation, kind: NodeKind): Named => {
  const { system, network } = compilation;
  const actions: Untyped = {};
  for (const [end, moment] of [
    ["from", "Sending"],
    ["to", "Receiving"],
  ] as const) {
    const types = Object.keys(system.messages).filter((type) => system.messages[type][end] === kind);
    if (types.length === 0) continue;
    const actor = { by: ({ m }: Untyped) => m[end], params: { m: network.any(...types) } };
    if (system.faults.restart) {
      const restart = compileRestart(compilation, kind);
      const effect = (s: Untyped, { m }: Untyped) => {
        s.network.consume(m);
        restart.effect(s, { self: m[end] });
      };
      actions[`${kind.name}RestartsBefore${moment}`] = { ...restart, ...actor, effect: withSourceOf(restart.effect, effect) };
    }
    if (end === "from" && kind.name in system.faults.stayDown) {
      actions[`${kind.name}StoppedBeforeSending`] = {
        ...actor,
        role: "fault",
        evenIfDown: true,
        guard: (s: Untyped, { m }: Untyped) => !getNodeState(s, kind, m.from).up,
        effect: (s: Untyped, { m }: Untyped) => void s.network.consume(m),
      };
    }
  }
  return actions;
};

/** Returns an effect that runs the first `start` of every node, or undefined if none has one. */
export const compileFirstStarts = (compilation: Compilation): ((s: Untyped) => void) | undefined => {
  const kinds = compilation.system.kinds.filter((kind) => needsStart(compilation, kind));
  if (kinds.length === 0) return undefined;
  return (s) => {
    for (const kind of kinds) for (const id of listNodeIds(kind)) runStart(compilation, s, kind, id);
  };
};

/** With a clock, a start also notes when the node's timers begin to run. */
const needsStart = ({ system }: Compilation, { start }: NodeKind): boolean => start !== undefined || system.clock !== undefined;

const runStart = (compilation: Compilation, s: Untyped, kind: NodeKind, id: Untyped, args?: Untyped): void => {
  if (compilation.system.clock !== undefined) clearTimerStarts(compilation, kind, getNodeState(s, kind, id));
  runHandler(compilation, s, kind, id, (me) => rejectAsyncHandler(kind.start?.(me)), args);
};

const compileRestart = (compilation: Compilation, kind: NodeKind): Untyped => {
  const { volatile, start } = kind;
  const initial = mapValues(volatile, (type, name) => getInitialValue(type, kind.init[name]));
  const effect = (s: Untyped, args: Untyped) => {
    const id = getSelf(kind, args);
    for (const name in volatile) resetField(s, volatile[name], getNodeState(s, kind, id), name, initial[name]);
    dropHeldReplies(compilation, s, kind, id);
    if (needsStart(compilation, kind)) runStart(compilation, s, kind, id, args);
  };
  return {
    ...describeActor(kind, buildSkewParams(compilation.system, [start])),
    environment: true,
    fault: "restarts",
    evenIfDown: false,
    effect: start === undefined ? effect : withSourceOf(start, effect),
    [PROCESS_ACTION]: { process: kind.name },
  };
};

const resetField = (s: Untyped, type: Untyped, holder: Untyped, name: Untyped, initial: Untyped): void => {
  if (type.kind === "record")
    for (const field in type.fields) resetField(s, type.fields[field], holder[name], field, initial[field]);
  else if (type.kind === "map")
    for (const key of type.keys.values) resetField(s, type.values, holder[name], key, getInitialEntry(type, initial, key));
  else if (type.isInstant) holder[name] = s.timeZero + initial;
  else if (type.kind === "set") holder[name].assign(initial);
  else holder[name] = type.kind === "list" ? [...initial] : initial;
};
