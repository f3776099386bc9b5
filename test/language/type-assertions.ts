// Compile-time assertions about types. A false one does not compile.

export type Equal<X, Y> =
  (<T>() => T extends X ? 1 : 2) extends <T>() => T extends Y ? 1 : 2 ? true : false;

/** `assertType<Equal<A, B>>()` asserts that two types are equal. */
export const assertType = <_Holds extends true>(): void => {};

/**
 * `expectType<A>()(value)` asserts that the value's inferred type is exactly A, and returns the
 * value.
 */
export const expectType =
  <X>() =>
  <Y>(value: Y, ..._equal: Equal<X, Y> extends true ? [] : [never]): Y =>
    value;
