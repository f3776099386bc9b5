// Builds the `me` that handlers are given. The checker and a running node both use it, each with its own state.
import { SpecError } from "../spec-error.ts";
import { getFields, listNodeIds, type Named, type NodeKind, type SystemDefinition, type Untyped } from "./definition.ts";

/** What a handler can do besides changing its fields. */
export interface Effects {
  /** Takes a message that has its `from` and `to`. */
  post(message: Untyped): void;
  /** `key` is the row of a timer with `forEach`, and otherwise undefined. */
  resetTimer(name: string, key?: Untyped): void;
}

/** A guard gets no `effects`. */
export const createContext = (
  system: SystemDefinition,
  kind: NodeKind,
  id: Untyped,
  state: Untyped,
  effects?: Effects,
): Untyped => {
  const fields = getFields(kind);
  const requireEffects = (): Effects => {
    if (effects === undefined) throw new SpecError("a guard cannot send a message or reset a timer. Do that in the effect.");
    return effects;
  };
  const findReceiver = (message: Untyped): NodeKind => {
    const type = Object.hasOwn(system.messages, message?.type) ? system.messages[message.type] : undefined;
    if (type?.from === kind) return type.to;
    const sent = Object.keys(system.messages).filter((name) => system.messages[name].from === kind);
    throw new SpecError(`${kind.name} cannot send ${message?.type}; it sends ${sent.join(", ") || "nothing"}.`);
  };
  const send = (to: Untyped, message: Untyped): void => {
    findReceiver(message);
    requireEffects().post({ ...message, from: id, to });
  };
  const broadcast = (message: Untyped): void => {
    const receiver = findReceiver(message);
    for (const to of listNodeIds(receiver)) if (receiver !== kind || to !== id) send(to, message);
  };
  const resetTimer = (name: string, key?: Untyped): void => {
    if (kind.timers[name]?.after === undefined) throw new SpecError(`${kind.name} has no timer "${name}" with after.`);
    const { forEach } = kind.timers[name];
    if (forEach !== undefined && key === undefined)
      throw new SpecError(`there is a timer "${name}" for each key of ${forEach}. Say which: me.resetTimer("${name}", key).`);
    if (forEach === undefined && key !== undefined)
      throw new SpecError(`the timer "${name}" has no forEach, so it takes no key: me.resetTimer("${name}").`);
    requireEffects().resetTimer(name, key);
  };
  const operations: Named = { id, send, broadcast, resetTimer };
  const rejectField = (name: string): never => {
    throw new SpecError(`${kind.name} has no field "${name}"; its fields are ${Object.keys(fields).join(", ") || "none"}.`);
  };
  return new Proxy(
    {},
    {
      get: (_, name) => {
        if (typeof name === "symbol") return undefined;
        if (Object.hasOwn(fields, name)) return state[name];
        return Object.hasOwn(operations, name) ? operations[name] : rejectField(name);
      },
      set: (_, name: string, value) => {
        if (!Object.hasOwn(fields, name)) rejectField(name);
        state[name] = value;
        return true;
      },
      ownKeys: () => Object.keys(fields),
      getOwnPropertyDescriptor: (_, name: string) =>
        Object.hasOwn(fields, name) ? { value: state[name], enumerable: true, configurable: true, writable: true } : undefined,
    },
  );
};

/** A handler that awaited would let other steps in between, which the check has not tried. */
export const rejectAsyncHandler = <T>(result: T): T => {
  if (result instanceof Promise)
    throw new SpecError("a handler cannot be async. Send a message, and go on in the handler of its answer.");
  return result;
};
