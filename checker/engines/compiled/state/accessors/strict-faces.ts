// The prototypes of what recipes read. The reference engine words the error.

import { createStrictPrototype } from "../../../../../specs/language/strict.ts";
import { isDense, type MapSchema } from "../../../../model/schema/schema.ts";
import { SIZE_HINT } from "../../../../model/state/read-errors.ts";
import { throwUncatchable } from "../encoding/uncatchable.ts";
import { SpecRuleError } from "../encoding/words.ts";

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
