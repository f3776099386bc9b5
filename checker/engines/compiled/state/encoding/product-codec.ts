import { cacheJoin, cacheUnrank } from "./cache.ts";
import { type Codec, createNarrowCodec, MAX_RANKS } from "./codec.ts";

/** Records and tuples: the first field weighs most. `intern` makes the value from those of its fields. */
export const createProductCodec = (
  codecs: readonly Codec[],
  names: readonly string[],
  isTuple: boolean,
  intern: (values: unknown[]) => unknown,
): Codec => {
  const sizes = codecs.flatMap((codec) => codec.sizes);
  const size = sizes.reduce((product, n) => product * n, 1);
  const starts = codecs.map((_, i) =>
    codecs.slice(0, i).reduce((sum, codec) => sum + codec.sizes.length, 0),
  );

  const split = (value: unknown, ranks: number[], at: number): boolean => {
    if (
      typeof value !== "object" ||
      value === null ||
      (isTuple && (value as unknown[]).length !== codecs.length)
    )
      return false;
    for (let i = 0; i < codecs.length; i++) {
      if (!codecs[i].split((value as Record<string, unknown>)[names[i]], ranks, at + starts[i]))
        return false;
    }
    return true;
  };
  const join = (ranks: ArrayLike<number>, at: number): unknown =>
    intern(codecs.map((codec, i) => codec.join(ranks, at + starts[i])));
  if (size > MAX_RANKS) {
    const tooWide = () => {
      throw new RangeError("a value of several parts has no single rank");
    };
    return { sizes, rank: tooWide, unrank: tooWide, split, join: cacheJoin(sizes.length, join) };
  }

  const parts: number[] = [];
  return createNarrowCodec(
    size,
    (value) => {
      if (!split(value, parts, 0)) return -1;
      let rank = 0;
      for (let i = 0; i < sizes.length; i++) rank = rank * sizes[i] + parts[i];
      return rank;
    },
    cacheUnrank((rank) => {
      let rest = rank;
      for (let i = sizes.length - 1; i >= 0; i--) {
        parts[i] = rest % sizes[i];
        rest = Math.floor(rest / sizes[i]);
      }
      return join(parts, 0);
    }),
  );
};
