/**
 * Memoizes a function whose result depends only on one field of its argument.
 *
 * Protocols use this to select a handler by message type. ts-pattern checks at compile time that
 * every type is covered, but matching each message again takes longer than most handlers do.
 */
export const memoizeByField = <
  F extends string,
  T extends { readonly [field in F]: string },
  Result,
>(
  field: F,
  compute: (value: T) => Result,
): ((value: T) => Result) => {
  const cache = new Map<string, Result>();
  return (value) => {
    let result = cache.get(value[field]);
    if (result === undefined) cache.set(value[field], (result = compute(value)));
    return result;
  };
};
