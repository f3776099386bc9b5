// Declares a system, and rejects a malformed one.
import { mapValues } from "../generated.ts";
import { DECLARED } from "../spec.ts";
import { SpecError } from "../spec-error.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";
import { compileSystem } from "./compile/compile-system.ts";
import {
  getFields,
  type MessageType,
  type Named,
  type NodeKind,
  SYSTEM,
  type SystemDefinition,
  type Untyped,
} from "./definition.ts";
import { addRecompiler, type Recompile } from "./recompile.ts";
import type { MessageTypes, System } from "./system-types.ts";

const NODE_MEMBERS = ["durable", "volatile", "init", "start", "on", "timers", "requests", "migrate"];
const RESERVED_FIELDS = ["id", "send", "broadcast", "resetTimer", "up"];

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
export const system = <const M extends MessageTypes>(declared: {
  /** The protocol's name. It is stored in each node's log, and checked on each connection. */
  readonly name: string;
  /** The version of its messages and durable fields (default: 1). Nodes of different versions refuse to connect. */
  readonly version?: number;
  /** The fields of each message. If there are several kinds of node, `from` and `to` say who sends it to whom. */
  readonly messages: M;
}): System<M, Record<never, never>> => {
  rejectUnknownMembers("system", declared, ["name", "version", "messages"]);
  return createSystem(declared, []);
};

const createSystem = (declared: Untyped, kinds: readonly NodeKind[]): Untyped => ({
  node: (who: Untyped, node: Untyped) => createSystem(declared, [...kinds, buildKind(declared.name, who, node)]),
  spec: function finish(claims: Untyped = {}) {
    // Reports find the source of the properties from this stack, so it must start in the author's file.
    const location = new Error("declared here");
    (Error as Untyped).captureStackTrace?.(location, finish);
    const definition = buildDefinition(declared, kinds, claims.faults ?? {});
    const compile: Recompile = (given, change) => ({
      ...compileSystem(given, change(claims)),
      [SYSTEM]: given,
      [DECLARED]: location,
    });
    return addRecompiler(
      compile(definition, (same) => same),
      compile,
    );
  },
});

const getKindName = (who: Untyped): string => (typeof who === "string" ? who : who?.title);

const buildKind = (systemName: string, who: Untyped, node: Untyped): NodeKind => {
  if (typeof who !== "string" && who?.kind !== "ids")
    throw new SpecError(`${systemName}: node takes a name, as in node("server", …), or ids, as in node(ids("client", 2), …).`);
  const name = getKindName(who);
  const location = `${systemName}.${name}`;
  rejectUnknownMembers(location, node, NODE_MEMBERS);
  const { durable = {}, volatile = {}, init = {}, start, timers = {}, requests = {}, migrate = {} } = node;
  const on = mapValues(node.on ?? {}, (handler) => (typeof handler === "function" ? { effect: handler } : handler));
  const kind = {
    name,
    ids: typeof who === "string" ? undefined : who,
    durable,
    volatile,
    init,
    start,
    on,
    timers,
    requests,
    migrate,
  };
  const fields = [...Object.keys(durable), ...Object.keys(volatile)];
  const taken = fields.find((field, i) => RESERVED_FIELDS.includes(field) || fields.indexOf(field) !== i);
  if (taken !== undefined) throw new SpecError(`${location}: the name "${taken}" is taken. Rename that field.`);
  rejectUnknownMembers(`${location}.init`, init, Object.keys(getFields(kind)));
  validateHandlers(`${location}.on`, on, ["choose", "effect"]);
  validateHandlers(`${location}.timers`, timers, ["forEach", "every", "after", "guard", "choose", "effect"]);
  validateHandlers(`${location}.requests`, requests, ["args", "reply", "guard", "effect", "until", "mayNeverReply"]);
  for (const [timer, { forEach, every, after }] of Object.entries<Untyped>(timers)) {
    if (forEach !== undefined && getFields(kind)[forEach]?.kind !== "map")
      throw new SpecError(`${location}.timers.${timer}: forEach must be the name of a field that is a map.`);
    const delaysMs = [every ?? after].flat();
    if ((every === undefined) === (after === undefined) || !delaysMs.every((ms) => Number.isInteger(ms) && ms > 0))
      throw new SpecError(`${location}.timers.${timer}: give it either every or after, in milliseconds: 100 or [100, 200].`);
  }
  for (const [request, { args = {}, reply = {} }] of Object.entries<Untyped>(requests)) {
    const names = ["type", "self", "node", ...Object.keys(args), ...Object.keys(reply)];
    const twice = names.find((one, i) => names.indexOf(one) !== i);
    if (twice !== undefined) throw new SpecError(`${location}.requests.${request}: the name "${twice}" is taken. Rename it.`);
  }
  return kind;
};

const validateHandlers = (location: string, handlers: Named, members: readonly string[]): void => {
  for (const [name, handler] of Object.entries(handlers)) {
    if (typeof handler?.effect !== "function")
      throw new SpecError(`${location}.${name}: expected an object with an effect: { effect: (me) => { … } }.`);
    rejectUnknownMembers(`${location}.${name}`, handler, members);
  }
};

const buildDefinition = (
  { name, version = 1, messages }: Untyped,
  kinds: readonly NodeKind[],
  faults: Named,
): SystemDefinition => {
  rejectUnknownMembers(`${name}.faults`, faults, ["lose", "duplicate", "reorder", "restart", "stayDown"]);
  const variables = ["network", "history", "waiting", "uncounted", ...kinds.map((kind) => kind.name)];
  const handlers = kinds.map(({ timers, requests }) => ["lose", "duplicate", ...Object.keys(timers), ...Object.keys(requests)]);
  for (const names of [variables, ...handlers]) {
    const twice = names.find((one, i) => names.indexOf(one) !== i);
    if (twice !== undefined) throw new SpecError(`${name}: the name "${twice}" is taken. Rename that node, timer or request.`);
  }
  const types = mapValues(messages, (fields, type) => buildMessageType(`${name}.messages.${type}`, fields, kinds));
  for (const kind of kinds) {
    const received = Object.keys(types).filter((type) => types[type].to === kind);
    rejectUnknownMembers(`${name}.${kind.name}.on`, kind.on, received);
    const missing = received.find((type) => !(type in kind.on));
    if (missing !== undefined)
      throw new SpecError(`${name}.${kind.name}: it receives ${missing}, so add on: { ${missing}: (me, m) => { … } }.`);
  }
  const { lose = true, duplicate = true, reorder = true, restart = true, stayDown = {} } = faults;
  return { name, version, kinds, messages: types, faults: { lose, duplicate, reorder, restart, stayDown } };
};

const buildMessageType = (location: string, { from, to, ...fields }: Untyped, kinds: readonly NodeKind[]): MessageType => {
  const findKind = (end: Untyped): NodeKind => {
    const kind = end === undefined && kinds.length === 1 ? kinds[0] : kinds.find(({ ids, name }) => (ids ?? name) === end);
    if (kind !== undefined) return kind;
    const choices = kinds.map(({ ids, name }) => (ids ? `the ids of ${name}` : `"${name}"`)).join(", ");
    throw new SpecError(`${location}: say who sends it to whom, with from and to. Each is one of: ${choices}.`);
  };
  return { from: findKind(from), to: findKind(to), fields };
};
