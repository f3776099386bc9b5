// Makes `console.log` print the content of a state, whose parts are proxies or consist of getters.
import { COLLECTION_KIND } from "./equal.ts";

/** Node prints the result of the method with this key. For a proxy, it looks for the method on the target. */
export const INSPECT: unique symbol = Symbol.for("nodejs.util.inspect.custom");

function inspect(this: object): unknown {
  return copyContent(this);
}

/** The copy is deep, because Node would print the internals of a list that is a proxy. */
const copyContent = (part: any): unknown => {
  if (typeof part !== "object" || part === null || (part[INSPECT] ?? inspect) !== inspect) return part;
  if (part[COLLECTION_KIND] !== undefined) return part.toJSON().map(copyContent);
  if (Array.isArray(part)) return Array.from(part, copyContent);
  return Object.fromEntries(Object.keys(part).map((name) => [name, copyContent(part[name])]));
};

/** Makes an object print as plain data. It may also be a prototype, or the target of a proxy. */
export const makePrintable = <T extends object>(object: T): T =>
  Object.defineProperty(object, INSPECT, { value: inspect, configurable: true });

class RecordTarget {}
class ArrayTarget extends Array {}
makePrintable(RecordTarget.prototype);
makePrintable(ArrayTarget.prototype);

/** Creates an empty, printable target for a proxy that stands for `part`. */
export const createProxyTarget = (part: object): object => (Array.isArray(part) ? new ArrayTarget() : new RecordTarget());

/**
 * Like `new Proxy`, but slower. Some versions of Node read member 0 of the target before they print a proxy. That throws for a
 * strict object, and null makes them print `<Revoked Proxy>`. So the member is hidden from them.
 */
export const createPrintableProxy = <T extends object>(content: T, traps: ProxyHandler<T>): T => {
  const target = new Proxy(content, { get: (_, name) => (name === INSPECT ? inspect : undefined) });
  const { get = Reflect.get, set = Reflect.set } = traps;
  return new Proxy(target, {
    ...traps,
    get: (_, name, receiver) => get(content, name, receiver),
    set: (_, name, value, receiver) => set(content, name, value, receiver),
  });
};
