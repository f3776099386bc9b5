import { createDomain, type Domain } from "./domain.ts";
import { SpecError } from "./spec-error.ts";

declare const brand: unique symbol;

/** Tells the ids of one set from those of another. An interface, since declarations can name it. */
export interface MemberOf<Name extends string> {
  readonly [brand]: Name;
}

/**
 * A member of a named finite set of identifiers, such as one resource manager. It is a key and is compared for equality,
 * nothing else: to the compiler it is a symbol, so that `<`, `+` and an id used as an index of a list are errors and symmetry is not lost.
 */
export type Id<Name extends string> = symbol & MemberOf<Name>;

/** Ids with an order, as on a ring or in a bully election. They are never symmetric. */
export interface OrderedIds<V> extends Domain<V> {
  /** Whether `one` comes before `other`. */
  precedes(one: V, other: V): boolean;
}

/** A string in quotes, since it may look like a number. */
const formatSize = (size: unknown) => (typeof size === "string" ? JSON.stringify(size) : String(size));

const createIdValues = (name: string, size: number) => {
  if (size === undefined) {
    throw new SpecError(`ids("${name}", undefined): expected an integer from 0 to 1000. Is the name of the constant misspelt?`);
  }
  if (!Number.isInteger(size) || size < 0 || size > 1_000) {
    throw new SpecError(`ids("${name}", ${formatSize(size)}): expected an integer from 0 to 1000`);
  }
  return Array.from({ length: size }, (_, i) => i);
};

const createIdFormatter = (name: string) => (id: symbol) => `${name}${Number(id as unknown) + 1}`;

/**
 * `size` interchangeable identifiers: `ids("node", 3)` are node1, node2 and node3. Compare them with `===` and use them as keys,
 * nothing else. (`console.log` shows them as numbers from 0.)
 */
export const ids = <const Name extends string>(name: Name, size: number): Domain<Id<Name>> =>
  createDomain("ids", name, createIdValues(name, size) as unknown as Id<Name>[], {
    ordered: false,
    nameOf: createIdFormatter(name),
  });

/** Identifiers with an order: `Place.precedes(a, b)`. Use `ids` where no order is needed. */
export const orderedIds = <const Name extends string>(name: Name, size: number): OrderedIds<Id<Name>> =>
  createDomain("ids", name, createIdValues(name, size) as unknown as Id<Name>[], {
    ordered: true,
    nameOf: createIdFormatter(name),
    precedes: (one: Id<Name>, other: Id<Name>) => (one as unknown as number) < (other as unknown as number),
  });
