// Lets an effect store an immutable value in the state, as in `s.node[m.to].log = m.log`.
//
// The state holds a copy, so this is safe. But the field is a mutable array, and the compiler assigns no readonly array to one.
// So an argument's list is declared with the methods that it lacks. Their `this` is a text, which makes every call a compile
// error that shows it.
import type { SetDraft, SetMembers, SetView } from "./set-types.ts";

type Forbidden<Methods> = {
  readonly [K in keyof Methods]: Methods[K] extends (...args: infer A) => infer R
    ? (this: "a message or an argument cannot be changed", ...args: A) => R
    : never;
};

type ListWrites = "push" | "pop" | "shift" | "unshift" | "splice" | "sort" | "reverse" | "fill" | "copyWithin";

/** The methods that a list needs to be assigned to a list of the state. */
export interface ListMethods<V>
  extends Forbidden<Pick<V[], ListWrites>>,
    Pick<V[], Exclude<keyof V[], ListWrites | "length" | number>> {}

/** What a readonly set lacks for its record to be assigned to a record of the state. */
export interface SetMethods<V> extends Omit<SetView<V>, keyof SetMembers<V>>, Forbidden<Omit<SetDraft<V>, keyof SetView<V>>> {}

/** `true` is among its values if `V` is a list or a set, or has one as a field. A partial map can be assigned as it is. */
type HasCollection<V> = V extends PropertyKey | { get(key: never): unknown; clear(): void }
  ? false
  : V extends readonly unknown[]
    ? number extends V["length"]
      ? true
      : false
    : V extends SetMembers<unknown>
      ? true
      : V extends object
        ? { [K in keyof V]: HasCollection<V[K]> }[keyof V]
        : false;

type Additions<V> = V extends readonly (infer Item)[]
  ? ListMethods<Item>
  : V extends SetMembers<infer Member>
    ? SetMethods<Member>
    : { readonly [K in keyof V]: Storable<V[K]> };

/** `V` with lists and sets that can be stored. A value that has none keeps its type, and so its name in errors. */
export type Storable<V> = V extends unknown ? (true extends HasCollection<V> ? V & Additions<V> : V) : never;
