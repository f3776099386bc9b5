// A set or a network has no properties that hold its members, so reflection would find nothing and compare all as equal.
import { COLLECTION_KIND } from "../../../../../specs/language/equal.ts";
import type { NetworkSchema, SetSchema, Untyped } from "../../../../model/schema/schema.ts";
import { throwUncatchable } from "../encoding/uncatchable.ts";
import { SpecRuleError } from "../encoding/words.ts";
import { STRICT_OBJECT } from "./strict-faces.ts";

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
