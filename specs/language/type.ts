declare const hidden: unique symbol;
/** What a guard sees of a ghost: nothing. */
export interface Hidden {
  readonly [hidden]: true;
}

/**
 * The result of a function that returns nothing, also by calling a helper that returns nothing. With `void` alone a function could
 * return a promise or a value.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: in a union it means what the comment says.
export type Nothing = void | undefined;

/** The element type of whatever changes in place. */
export type NotAValue = "changes in place, so it cannot be an element, a member or a message field";

/**
 * The type of a variable, a field or an element. It has five sides: what a property reads, what an effect writes, what `init` gives,
 * what a guard sees, and, in a box, the immutable value that a list, a set or a message holds.
 */
export interface Type<out Read, out Write = Read, in Initial = never, out Seen = Read, out Element = NotAValue> {
  readonly kind: string;
  readonly read?: Read | undefined;
  readonly write?: Write | undefined;
  readonly initial?: ((value: Initial) => void) | undefined;
  readonly seen?: Seen | undefined;
  readonly element?: Element | undefined;
}

export type AnyType = Type<any, any, any, any, any>;

/** A type whose values are immutable, so that lists, sets and messages can hold them. */
export type ValueType<V> = Type<any, any, any, any, { readonly of: V }>;

export type Fields = Record<string, AnyType>;
/**
 * Anything that `init` may give. The empty string makes the compiler keep literal types: the result of a function is typed before S is
 * known, and `"low"` would widen to `string`.
 */
type LiteralHint =
  | ((string & {}) | "" | number | boolean | symbol | null)
  | { readonly [field: string]: LiteralHint }
  | (Iterable<LiteralHint> | readonly [])
  | ((key: never) => LiteralHint);
/** V, as the result of a function: literal types are kept, and V is not inferred from it. */
export type Verbatim<V> = V extends infer W extends LiteralHint ? NoInfer<W> : never;

/** The state as properties read it: `Read<typeof state>` types a helper's parameter. */
export type Read<S> = { readonly [K in keyof S]: S[K] extends Type<infer R, any, any, any, any> ? R : never };
/** The state in the form in which `init` gives it. */
export type Initial<S> = {
  readonly [K in keyof S]: S[K] extends Type<any, any, infer I extends LiteralHint, any, any> ? I : never;
};
/** The state as guards see it: without ghosts. */
export type Seen<S> = {
  readonly [K in keyof S as S[K] extends Type<any, any, any, Hidden, any> ? never : K]: S[K] extends Type<
    any,
    any,
    any,
    infer V,
    any
  >
    ? V
    : never;
};

type InPlace = { readonly kind: "record" | "ghost" | "set" | "network" };
type Nested = InPlace | { readonly kind: "map" };
type EditedInPlace = InPlace | { readonly kind: "map"; readonly values: Nested };
type WriteSide<T> = T extends Type<any, infer W, any, any, any> ? W : never;
type Flat<T> = T extends infer O ? { [K in keyof O]: O[K] } : never;
/** The values of a map, as an effect writes them. Records, sets and networks in it are edited in place, not assigned. */
export type WriteEach<K extends PropertyKey, W, T> = T extends Nested ? { readonly [k in K]: W } : { [k in K]: W };
/** The state as effects write it. Scalars, lists and maps of them may be assigned. Records, sets and networks are edited in place. */
export type Write<S> = Flat<
  { [K in keyof S as S[K] extends EditedInPlace ? never : K]: WriteSide<S[K]> } & {
    readonly [K in keyof S as S[K] extends EditedInPlace ? K : never]: WriteSide<S[K]>;
  }
>;
