import { type Domain, type OrderedIds, optional, range } from "../../language/index.ts";

/**
 * Defines a value tagged with a version, which is a counter and the writer's id. Versions are ordered by counter and then by
 * writer, so two clients never produce the same version.
 */
export const versioned = <Value, Writer>(
  values: Domain<Value>,
  writers: OrderedIds<Writer>,
  greatest: number,
  initial: Value,
) => {
  const copy = { Copy: { counter: range(0, greatest), writer: optional(writers), value: values } };
  type Copy = { readonly type: "Copy"; readonly counter: number; readonly writer: Writer | null; readonly value: Value };
  const isNewer = (one: Copy, other: Copy): boolean =>
    one.counter > other.counter ||
    (one.counter === other.counter &&
      one.writer !== null &&
      (other.writer === null || writers.precedes(other.writer, one.writer)));
  /** The initial copy, before any write. */
  const nothing: Copy = { type: "Copy", counter: 0, writer: null, value: initial };
  return { copy, nothing, isNewer };
};
