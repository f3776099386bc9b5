// A Bloom filter over values of a column. The database hashes them, so that all sites agree.

/** For each value. One in two thousand other values passes. */
const BITS_PER_VALUE = 16;
const HASHES = 11;

export const countFilterBits = (values: number): number =>
  BITS_PER_VALUE * Math.max(1, Math.ceil(values));
export const countFilterBytes = (values: number): number => countFilterBits(values) / 8;
/** The fraction of other values that pass. */
export const FALSE_POSITIVE_RATE: number = (1 - Math.exp(-HASHES / BITS_PER_VALUE)) ** HASHES;

/** The bits of a value, as expressions in SQL. */
export const formatBitExpressions = (value: string, bits: number): readonly string[] =>
  Array.from(
    { length: HASHES },
    (_, seed) => `(hashtextextended(${value}::text, ${seed}) & 9223372036854775807) % ${bits}`,
  );

/** With the bits that `get_bit` counts from the lowest of each byte. */
export const createFilter = (positions: Iterable<number>, bits: number): Uint8Array => {
  const filter = new Uint8Array(bits / 8);
  for (const position of positions) filter[position >> 3] |= 1 << (position & 7);
  return filter;
};

/** What passes either filter. */
export const unionFilters = (filters: readonly Uint8Array[], bits: number): Uint8Array => {
  const all = new Uint8Array(bits / 8);
  for (const filter of filters) for (const [i, byte] of filter.entries()) all[i] |= byte;
  return all;
};

const TYPE_FAMILIES = [
  /^(small|big)?int(eger)?[248]?$|serial/,
  /^(text|varchar|character varying)/,
  /^uuid$/,
  /^date$/,
  /^bool(ean)?$/,
];

/** Values are hashed as text. So equal values need the same text, which 1.0 and 1.00 do not have. */
export const isHashable = (types: readonly string[], others: readonly string[]): boolean =>
  types.length === 1 &&
  TYPE_FAMILIES.some((family) =>
    [...types, ...others].every((type) => family.test(type.toLowerCase())),
  );
