// A set or a network has no properties that hold its members, so reflection would find nothing and compare all as equal.

import { COLLECTION_KIND } from "../../../../../specs/language/equal.ts";
import { createStrictPrototype } from "../../../../../specs/language/strict.ts";
import {
  isDense,
  type MapSchema,
  type NetworkSchema,
  type SetSchema,
  type Untyped,
} from "../../../../model/schema/schema.ts";
import { SIZE_HINT } from "../../../../model/state/read-errors.ts";
import { SpecRuleError, throwUncatchable } from "../encoding/errors.ts";

// The prototypes of what recipes read. The reference engine words the error.

const rejectUnknownKey = (name: string): never => {
  throw new SpecRuleError(`the state was asked for ${name}, which it does not have`);
};

export const STRICT_OBJECT = createStrictPrototype(Object.prototype, rejectUnknownKey);
// Node's isDeepStrictEqual asks every array for its size. A spec that caught that error would take all maps for the same.
const STRICT_ARRAY = createStrictPrototype(Array.prototype, (name) =>
  name === "size"
    ? throwUncatchable(new SpecRuleError(`a map has no key size. ${SIZE_HINT}`))
    : rejectUnknownKey(name),
);
const STRICT_RECORD = createStrictPrototype(Object.prototype, rejectUnknownKey);

/** An empty record that refuses to be asked for what it does not have. */
export const createStrictRecord = (): object => Object.create(STRICT_RECORD);

/** A map by these keys, likewise: an array, or an object by key. */
export const makeStrictMap = <T extends object>(keys: MapSchema["keys"], map: T): T =>
  Object.setPrototypeOf(map, isDense(keys) ? STRICT_ARRAY : STRICT_OBJECT);

const rejectReflection = (): never =>
  throwUncatchable(
    new SpecRuleError(
      "a set or a network has no properties to list or compare, so Object.keys, {...set}, for...in and isDeepStrictEqual do not work on it. Use equal(a, b) to compare, and [...set] for its members.",
    ),
  );

const NO_REFLECTION: ProxyHandler<object> = { ownKeys: rejectReflection };

/** What a spec is given for a set or a network: the methods of `collection`, behind a proxy that refuses reflection. */
export const wrapCollection = (collection: Untyped, schema: SetSchema | NetworkSchema): object => {
  const kind = schema.kind === "set" ? "set" : schema.discipline;
  const toJSON = (): unknown[] =>
    kind === "unordered"
      ? [...collection].flatMap((member) => Array(collection.copies(member)).fill(member))
      : [...collection];
  const members: PropertyDescriptorMap = {
    [COLLECTION_KIND]: { value: kind },
    toJSON: { value: toJSON },
  };
  for (
    let owner = Object.getPrototypeOf(collection);
    owner !== Object.prototype;
    owner = Object.getPrototypeOf(owner)
  ) {
    for (const name of Reflect.ownKeys(owner)) {
      const { get, value } = Object.getOwnPropertyDescriptor(owner, name)!;
      if (name !== "constructor")
        members[name] = get ? { get: get.bind(collection) } : { value: value.bind(collection) };
    }
  }
  // All faces share one prototype. Otherwise isDeepStrictEqual would answer false without asking for the keys.
  return new Proxy(Object.freeze(Object.create(STRICT_OBJECT, members)), NO_REFLECTION);
};
