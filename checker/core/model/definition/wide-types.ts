// The types of a wide spec (wide-system.ts).
import { mapValues } from "../../../../specs/language/generated.ts";
import {
  counter,
  listOf,
  mapOf,
  optional,
  partialMapOf,
  record,
  setOf,
  tuple,
  variants,
} from "../../../../specs/language/index.ts";
import {
  getFields,
  type Named,
  type SystemDefinition,
} from "../../../../specs/language/system/definition.ts";
import { isOpaque } from "../../../../specs/language/system/opaque.ts";
import {
  createDomain,
  listAllValues,
  SPARE_VALUES,
} from "../../../../specs/language/types/domain.ts";
import { isDeclaredPartial } from "../../../../specs/language/types/map-type.ts";
import { countValues, listChildSchemas, type Untyped } from "../../runner/schema/schema.ts";
import { findTypeMismatch } from "../../runner/schema/type-check.ts";
import { canonicalize } from "../../runner/schema/values.ts";
import { listLargeArguments } from "./large-arguments.ts";

/** Each step of the reference semantics copies a list or a table, so filling a larger one would take too long. */
export const MAX_ROWS = 1_150;
/** Each step tests all calls that wait, so a spec with more keys than this leaves them out, unless it has a history. */
export const MAX_USUAL_KEYS = 300;
/** The keys that a burst leaves for the steps after it. */
export const SPARE_KEYS = 30;
/** Every burst adds this many rows. It is above the usual batches of 100 and 128. */
export const MIN_BURST = 130;
/** A burst can pass any number up to this one. */
export const MAX_CODE_NUMBER = 1_100;
/** A constant above this one only guards against an overflow, and no node lives to reach it. */
export const MAX_CONSTANT = 2 ** 32;
const MIN_COUNTER_KEY = 40;
/** A counter holds this many times the largest amount. */
const ROOM_FOR_SUMS = 1_000;
const MIN_OPAQUE_VALUES = 8;
/** A counter that is an argument takes all values up to this one, or up to its bound. */
const MAX_SMALL_ARGUMENT = 5;
/** A trace lists all arguments of a request. These limits hold for one of them, and for their combinations. */
const [MAX_ARGUMENT_VALUES, MAX_COMBINATIONS] = [30_000, 400_000];

/** A small argument takes only the first few keys. */
type Use = "value" | "key" | "argument" | "small argument";

/** Whether a running node has endlessly many values of this type. */
export const isEndless = (type: Untyped): boolean =>
  isOpaque(type) || (type.kind === "range" && type.bound !== undefined);

export const listNestedTypes = (type: Untyped): Untyped[] => [
  type,
  ...listChildSchemas(type).flatMap(listNestedTypes),
];

/** Lists the types that tell the rows of a collection apart. Equal numbers can fill a list, so those do not count there. */
const listKeyTypes = ({ kinds }: SystemDefinition): Untyped[] =>
  kinds
    .flatMap((kind) => Object.values(getFields(kind)).flatMap(listNestedTypes))
    .flatMap((type) => {
      if (type.kind === "map") return [type.keys];
      if (type.kind === "list") return listNestedTypes(type.of).filter(isOpaque);
      return type.kind === "set" ? listNestedTypes(type.of) : [];
    })
    .filter(isEndless);

const listNumbersBelow = (end: number): number[] => Array.from({ length: end }, (_, n) => n);

/** Returns a value of a wide type whose keys and numbers are `i`, or undefined if it holds a collection. */
const createItem = (type: Untyped, i: number): unknown => {
  if (type.kind === "record") return mapValues(type.fields, (field) => createItem(field, i));
  if (type.kind === "tuple") return type.items.map((item: Untyped) => createItem(item, i));
  return type.values?.[i % type.values.length];
};

export class WideTypes {
  /** The wide type of each declared `counter` and `opaque`, whose values a property may list. */
  readonly listed = new Map<Untyped, Untyped>();
  readonly #keys: number;
  readonly #keyTypes: readonly Untyped[];
  /** The further values of a counter that is an argument. */
  readonly #largeArguments: readonly number[];
  readonly #counter: Untyped;
  readonly #keyCounter: Untyped;

  /** `keys` is the number of rows that a table or a set must have room for. `amounts` are further arguments. */
  constructor(system: SystemDefinition, keys = 0, amounts: readonly number[] = []) {
    this.#keys = keys;
    this.#keyTypes = listKeyTypes(system);
    const large = listLargeArguments(system);
    const hasNumberedRows = !this.#keyTypes.every(isOpaque);
    this.#largeArguments =
      keys === 0 ? [...large, ...amounts] : listNumbersBelow(hasNumberedRows ? keys : 0);
    // An error must not name a bound that the author has not written.
    this.#counter = Object.assign(counter(3 * Math.max(MAX_ROWS, ...large)), {
      title: "the whole numbers from 0",
    });
    // Billions of values cannot be listed, and plain states need only the ends of a range.
    const greatest = ROOM_FOR_SUMS * Math.max(0, ...amounts);
    if (greatest > this.#counter.greatest)
      Object.assign(this.#counter, { greatest, bound: greatest - SPARE_VALUES, size: Infinity });
    this.#keyCounter = counter(Math.max(MIN_COUNTER_KEY, keys));
  }

  widenAll(types: Named, use: Use = "value"): Named {
    return mapValues(types, (type) => this.#widen(type, use));
  }

  /** As many arguments as the limits allow take every key, and opaque values come first. */
  widenArguments(types: Named): Named {
    const wide = { ...this.widenAll(types, "small argument") };
    const isNumber = (name: string) => Number(!listNestedTypes(types[name]).some(isOpaque));
    for (const name of Object.keys(types).sort((one, other) => isNumber(one) - isNumber(other))) {
      const type = this.#widen(types[name], "argument");
      const combinations = countValues({ kind: "record", fields: { ...wide, [name]: type } });
      if (countValues(type) <= MAX_ARGUMENT_VALUES && combinations <= MAX_COMBINATIONS)
        wide[name] = type;
    }
    return mapValues(wide, (type, name) => this.#addLongList(type, types[name]));
  }

  /** A client may pass a whole batch. So a list or a set also takes one long value, which the type has as `longList`. */
  #addLongList(short: Untyped, declared: Untyped): Untyped {
    const isCollection =
      declared.kind === "list" || (declared.kind === "set" && short !== declared);
    if (!isCollection || this.#keys <= SPARE_KEYS || countValues(short) > MAX_ARGUMENT_VALUES)
      return short;
    const of = this.#widen(declared, "value");
    const items = listNumbersBelow(this.#keys - SPARE_KEYS).map((i) => createItem(of.of, i));
    const given = of.kind === "set" ? new Set(items) : items;
    if (findTypeMismatch(of, given) !== undefined) return short;
    const longList = canonicalize(of, given);
    const values = listAllValues(short, MAX_ARGUMENT_VALUES).map((value) =>
      canonicalize(of, value),
    );
    return createDomain("union", of.title, [...new Set([...values, longList])], {
      of,
      atoms: [],
      longList,
    });
  }

  #widen(type: Untyped, use: Use): Untyped {
    if (isOpaque(type)) return this.#widenOpaque(type, use);
    if (isEndless(type)) return this.#widenCounter(type, use);
    const isArgument = use === "argument" || use === "small argument";
    const atMost = isArgument ? type.atMost : Math.max(type.atMost ?? 0, MAX_ROWS);
    const itemUse = isArgument ? "small argument" : use;
    switch (type.kind) {
      case "optional":
        return optional(this.#widen(type.of, use));
      case "list":
        return listOf(this.#widen(type.of, itemUse), { atMost });
      case "set": {
        const members = this.#widen(type.of, itemUse);
        const isFinite = members === type.of && type.atMost === undefined;
        return isFinite ? type : setOf(members, { atMost: atMost ?? 2 });
      }
      case "record":
        return record(this.widenAll(type.fields, use));
      case "tuple":
        return tuple(...type.items.map((item: Untyped) => this.#widen(item, use)));
      case "variants":
        return variants(mapValues(type.shapes, (fields) => this.widenAll(fields, use)));
      case "map": {
        const keys = isArgument ? type.keys : this.#widen(type.keys, "key");
        return isDeclaredPartial(type)
          ? partialMapOf(keys, this.#widen(type.values.of, itemUse))
          : mapOf(keys, this.#widen(type.values, itemUse));
      }
      default:
        return type;
    }
  }

  #widenOpaque(type: Untyped, use: Use): Untyped {
    const { title, nameOf, size } = type;
    const create = (values: number) =>
      createDomain("ids", title, listNumbersBelow(values), {
        ordered: false,
        isOpaque: true,
        nameOf,
      });
    const few = Math.max(MIN_OPAQUE_VALUES, 2 * size);
    const all = Math.max(few, this.#keyTypes.includes(type) ? this.#keys : 0);
    if (!this.listed.has(type)) this.listed.set(type, create(all));
    return use === "small argument" && few < all ? create(few) : this.listed.get(type);
  }

  #widenCounter(type: Untyped, use: Use): Untyped {
    this.listed.set(type, this.#keyCounter);
    if (use === "key" || use === "value") return use === "key" ? this.#keyCounter : this.#counter;
    const small = listNumbersBelow(Math.max(type.bound, MAX_SMALL_ARGUMENT) + 1);
    const large = use === "argument" || this.#keys === 0 ? this.#largeArguments : [];
    return createDomain("oneOf", type.title, [...new Set([...small, ...large])], {});
  }
}
