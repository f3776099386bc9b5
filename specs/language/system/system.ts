// Declares a system. This is the main file of its folder:
//
//     system-types.ts   the TypeScript types, which are all inferred
//     validate/         rejects a malformed declaration, and gives the `SystemDefinition` (definition.ts)
//     compile/          turns that into an ordinary spec
//     context.ts        the `me` of a handler, in the check and in a running node
import { MUTATE_NODES } from "../node-changes.ts";
import { DECLARED } from "../spec.ts";
import { SpecError } from "../spec-error.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";
import { buildClock } from "./clock.ts";
import { compileSystem } from "./compile/compile-system.ts";
import { type NodeKind, SYSTEM, type SystemDefinition, type Untyped } from "./definition.ts";
import { mutateNodes } from "./mutate-nodes.ts";
import { addRecompiler, type Recompile } from "./recompile.ts";
import type { MessageTypes, RequireNamedNodes, System } from "./system-types.ts";
import { buildFaults } from "./validate/faults.ts";
import { requireObject } from "./validate/members.ts";
import { buildMessageTypes } from "./validate/messages.ts";
import { rejectActionClashes, rejectNodeClashes } from "./validate/names.ts";
import { buildKind } from "./validate/node-kind.ts";

const HEADER_MEMBERS = ["name", "version", "messages"];

/**
 * Declares a protocol as nodes that have private state and send each other messages.
 *
 * ```ts
 * system({ name: "ping", messages: { Ping: { from: Client, to: "server" } } })
 *   .node(Client, { requests: { ping: { effect: (me) => me.send("server", { type: "Ping" }) } } })
 *   .node("server", { durable: { seen: setOf(Client) }, on: { Ping: (me, m) => me.seen.add(m.from) } })
 *   .spec({ witnesses: { allSeen: (s) => s.server.seen.size === Client.size } });
 * ```
 */
export const system = <const M extends MessageTypes = Record<never, never>>(declared: {
  /** The protocol's name. It is stored in each node's log, and checked on each connection. */
  readonly name: string;
  /** The version of its messages and durable fields (default: 1). Nodes of different versions refuse to connect. */
  readonly version?: number;
  /** The fields of each message. If there are several kinds of node, `from` and `to` say who sends it to whom. */
  readonly messages?: M & NoInfer<RequireNamedNodes<M>>;
}): System<M, Record<never, never>> => createSystem(readHeader(declared), []);

const createSystem = (declared: Untyped, kinds: readonly NodeKind[]): Untyped => ({
  node: (who: Untyped, node: Untyped) =>
    createSystem(declared, [...kinds, buildKind(declared.name, declared.version, who, node)]),
  spec: function finish(claims: Untyped = {}) {
    // Reports find the source of the properties from this stack, so it must start in the author's file.
    const location = new Error("declared here");
    (Error as Untyped).captureStackTrace?.(location, finish);
    requireObject(`${declared.name}.spec`, claims, "{ invariants: { … } }");
    const definition = buildDefinition(declared, kinds, claims);
    const compile: Recompile = (given, change) => ({
      ...compileSystem(given, change(claims)),
      [SYSTEM]: given,
      [MUTATE_NODES]: mutateNodes,
      [DECLARED]: location,
    });
    return addRecompiler(
      compile(definition, (same) => same),
      compile,
    );
  },
});

const readHeader = (declared: Untyped): Untyped => {
  rejectUnknownMembers("system", requireObject("system", declared, '{ name: "lock", messages: { … } }'), HEADER_MEMBERS);
  const { name, version = 1, messages = {} } = declared;
  if (typeof name !== "string" || name === "") throw new SpecError('system: expected a name, such as name: "lock".');
  if (!Number.isSafeInteger(version) || version < 1) throw new SpecError(`${name}.version: expected a whole number from 1.`);
  return { name, version, messages };
};

const buildDefinition = (
  { name, version, messages }: Untyped,
  kinds: readonly NodeKind[],
  claims: Untyped,
): SystemDefinition => {
  if (kinds.length === 0) throw new SpecError(`${name}: a system needs a node. Add .node("server", { … }) before .spec(…).`);
  rejectNodeClashes(name, kinds);
  const types = buildMessageTypes(name, messages, kinds);
  const faults = buildFaults(`${name}.faults`, claims.faults ?? {}, kinds);
  const definition = { name, version, kinds, messages: types, faults, clock: buildClock(name, claims.clock, kinds, types) };
  rejectActionClashes(definition);
  return definition;
};
