// Validates the messages of a system, and finds the kinds of node that send and receive each.
import { mapValues } from "../../generated.ts";
import { suggestion } from "../../nearest.ts";
import { SpecError } from "../../spec-error.ts";
import type { MessageType, Named, NodeKind, Untyped } from "../definition.ts";
import { requireObject, validateName, validateTypes } from "./members.ts";

export const buildMessageTypes = (systemName: string, messages: unknown, kinds: readonly NodeKind[]): Named<MessageType> => {
  const location = `${systemName}.messages`;
  const types = mapValues(requireObject(location, messages, "{ Ping: {} }"), (declared, type) => {
    validateName(location, type);
    return buildMessageType(`${location}.${type}`, declared, kinds);
  });
  for (const kind of kinds) validateReceiver(`${systemName}.${kind.name}`, kind, types);
  return types;
};

const buildMessageType = (location: string, declared: unknown, kinds: readonly NodeKind[]): MessageType => {
  const { from, to, ...fields } = requireObject(location, declared, "{ term: counter(2) }, or {} if it has no fields");
  validateTypes(location, fields, { type: "the name of the message" });
  return { from: findKind(`${location}.from`, from, kinds), to: findKind(`${location}.to`, to, kinds), fields };
};

const findKind = (location: string, end: Untyped, kinds: readonly NodeKind[]): NodeKind => {
  const kind = end === undefined && kinds.length === 1 ? kinds[0] : kinds.find(({ ids, name }) => (ids ?? name) === end);
  if (kind !== undefined) return kind;
  const namesake = kinds.find(({ ids, name }) => ids !== undefined && name === (end?.title ?? end));
  if (namesake !== undefined)
    throw new SpecError(`${location}: write the same ids("${namesake.name}", …) that node(…) gets. Keep them in a constant.`);
  const choices = kinds.map(({ ids, name }) => (ids ? `the ids of ${name}` : `"${name}"`)).join(" or ");
  const problem = end === undefined ? "say who sends the message to whom" : `${end?.title ?? `"${end}"`} is no node`;
  throw new SpecError(`${location}: ${problem}. Each of from and to is ${choices}.`);
};

const validateReceiver = (location: string, kind: NodeKind, types: Named<MessageType>): void => {
  const received = Object.keys(types).filter((type) => types[type].to === kind);
  const stray = Object.keys(kind.on).find((type) => !received.includes(type));
  if (stray !== undefined) {
    const problem = Object.hasOwn(types, stray)
      ? `that message goes to ${types[stray].to.name}. Move the handler there, or change the message's to.`
      : `there is no such message; ${suggestion(stray, Object.keys(types), "messages")}`;
    throw new SpecError(`${location}.on.${stray}: ${problem}`);
  }
  const missing = received.find((type) => !Object.hasOwn(kind.on, type));
  if (missing !== undefined)
    throw new SpecError(`${location}: it receives ${missing}, so add on: { ${missing}(me, m) { … } }.`);
};
