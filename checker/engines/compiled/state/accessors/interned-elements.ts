// Wraps the decoded lists and maps that an effect edits, so that `===` compares their elements by
// content.
import { createPrintableProxy } from "../../../../../specs/language/inspect.ts";
import { isInterned } from "../../../../../specs/language/types/intern.ts";
import {
  copyOnStore,
  DRAFT_ARRAYS,
  requestRerun,
  SEARCH_METHODS,
} from "../../../../model/effects/checked-writes.ts";
import {
  extendsType,
  isScalar,
  type Schema,
  type Untyped,
} from "../../../../model/schema/schema.ts";
import { normalize } from "../../../../model/schema/values.ts";
import { getListMethods, type ListSource } from "./list-methods.ts";

/** Reads and writes the elements of a container as its wrapper does. */
class InternedElements implements ListSource {
  readonly container: Untyped;
  readonly #element: Schema;
  /** For each index, the last value there that needed no interning. */
  readonly #interned: unknown[] = [];

  constructor(container: object, element: Schema) {
    this.container = container;
    this.#element = element;
  }
  get length(): number {
    return this.container.length;
  }
  at(index: number): unknown {
    const value = this.container[index];
    if (value === this.#interned[index]) return value;
    const shown = this.show(value);
    if (shown === value && isInterned(value)) this.#interned[index] = value;
    return shown;
  }
  /** Returns what the effect sees of a stored value. */
  show(value: unknown): unknown {
    const interned = normalize(this.#element, value);
    return interned === value || Object.isFrozen(this.container) ? value : interned;
  }
  push(value: unknown): number {
    return this.container.push(copyOnStore(this.#element, value));
  }
}

// These map each wrapper of `withInternedElements` to its container, and back.
const targets = new WeakMap<object, InternedElements>();
const proxies = new WeakMap<object, object>();

function push(this: object, ...values: unknown[]): number {
  const elements = values.length === 1 ? targets.get(this) : undefined;
  return elements ? elements.push(values[0]) : Array.prototype.push.apply(this, values);
}

/** For each native method, a replacement that does not go through the proxy for every element. */
let fastMethods: Map<unknown, unknown> | undefined;

const toFastMethod = (native: unknown): unknown => {
  fastMethods ??= new Map(
    Object.entries({ ...getListMethods("draft", (list) => targets.get(list as object)), push }).map(
      ([name, method]) => [Reflect.get(Array.prototype, name), method],
    ),
  );
  return fastMethods.get(native) ?? native;
};

/** Whether some values of this type are objects. */
export const hasObjectValues = (schema: Schema): boolean =>
  !isScalar(schema) ||
  schema.kind === "subsets" ||
  (extendsType(schema) && hasObjectValues(schema.of));

/**
 * Wraps a list or a map of values, so that reading an element gives the interned value even if the
 * effect has just written a literal there.
 */
export const withInternedElements = <T extends object>(
  container: T,
  element: Schema,
  allowsFastMethods: boolean,
): T => {
  // A proxy must return a frozen target's own values, so only a working copy can replace those.
  if (Object.isFrozen(container)) {
    const hasLiteral = Object.values(container).some((one) => normalize(element, one) !== one);
    return hasLiteral ? requestRerun() : container;
  }
  const cached = proxies.get(container);
  if (cached) return cached as T;
  const elements = new InternedElements(container, element);
  const hasFastMethods = allowsFastMethods && Object.getPrototypeOf(container) === Array.prototype;
  const traps: ProxyHandler<T> = {
    get: (target: Untyped, name) => {
      const value = target[name];
      if (typeof value === "object" && value !== null && typeof name === "string")
        return elements.show(value);
      if (typeof value !== "function") return value;
      const method = hasFastMethods ? toFastMethod(value) : value;
      if (!SEARCH_METHODS.has(name)) return method;
      return (sought: unknown, ...rest: unknown[]) =>
        method.call(proxy, normalize(element, sought), ...rest);
    },
    set: (target, name, value) => Reflect.set(target, name, copyOnStore(element, value)),
  };
  const proxy: T = createElementsProxy(container, element, traps);
  DRAFT_ARRAYS.add(proxy);
  targets.set(proxy, elements);
  proxies.set(container, proxy);
  return proxy;
};

/** Creates a proxy of a list or a map. Only one that Node would misprint gets the slower kind. */
export const createElementsProxy = <T extends object>(
  container: T,
  element: Schema,
  traps: ProxyHandler<T>,
): T =>
  Array.isArray(container) && !extendsType(element)
    ? new Proxy(container, traps)
    : createPrintableProxy(container, traps);

/** Returns the container behind a wrapper of `withInternedElements`. Other values are unchanged. */
export const unwrapElements = <T>(value: T): T => targets.get(value as object)?.container ?? value;
