import type { ScalarSchema } from "../schema/schema.ts";

/** Of each symmetric domain, where each of its ids goes, by position. */
export type Permutation = ReadonlyMap<ScalarSchema, readonly number[]>;

export const IDENTITY_PERMUTATION: Permutation = new Map();

/** Every permutation of the domains, the one that changes nothing first. */
export const listPermutations = (domains: readonly ScalarSchema[]): readonly Permutation[] =>
  domains.reduce<Permutation[]>(
    (all, domain) =>
      all.flatMap((one) =>
        listOrderings(domain.values.map((_, i) => i)).map(
          (images) => new Map([...one, [domain, images]]),
        ),
      ),
    [new Map()],
  );

/** Every order of the items, the given one first. */
export const listOrderings = (items: readonly number[]): number[][] =>
  items.length <= 1
    ? [[...items]]
    : items.flatMap((first, i) =>
        listOrderings(items.toSpliced(i, 1)).map((rest) => [first, ...rest]),
      );

/** Two ids that are exchanged, and which. */
export interface IdSwap {
  readonly permutation: Permutation;
  readonly description: string;
}

/** Whoever asks again for those of the same list gets the same ones, so that what is made of a permutation is made once. */
const swapCache = new WeakMap<readonly ScalarSchema[], readonly IdSwap[]>();

/** Any two ids of these domains, now of the one, now of another. */
export const listSwaps = (domains: readonly ScalarSchema[]): readonly IdSwap[] => {
  const exchanges = swapCache.get(domains) ?? interleave(domains.map(listDomainSwaps));
  swapCache.set(domains, exchanges);
  return exchanges;
};

/** Of these, neighbours alone: one after the other they lead to every order. */
export const listAdjacentSwaps = (domains: readonly ScalarSchema[]): readonly IdSwap[] =>
  listSwaps(domains).filter(({ permutation }) =>
    [...permutation.values()].every((images) =>
      images.every((image, i) => Math.abs(image - i) <= 1),
    ),
  );

/** Any two ids. Neighbours come first, since by exchanging these every order is reached, and then those that are far apart. */
const listDomainSwaps = (domain: ScalarSchema): IdSwap[] => {
  const { length } = domain.values;
  const pairs = Array.from({ length: length - 1 }, (_, i) => [i, i + 1]);
  for (let apart = length - 1; apart > 1; apart--)
    for (let one = 0; one + apart < length; one++) pairs.push([one, one + apart]);
  return pairs.map(([one, other]) => {
    const images = domain.values.map((_, position) => position);
    [images[one], images[other]] = [other, one];
    return {
      permutation: new Map([[domain, images]]),
      description: `${domain.title}${one + 1} and ${domain.title}${other + 1}`,
    };
  });
};

/** The first of each list, then the second of each, and so on. */
const interleave = <T>(lists: readonly (readonly T[])[]): T[] =>
  Array.from({ length: Math.max(0, ...lists.map(({ length }) => length)) }, (_, i) =>
    lists.flatMap((list) => list.slice(i, i + 1)),
  ).flat();

/** A search keeps its states alive, and so would keep all that was made of them: the whole orbit of each. */
export const MAX_MEMOIZED = 4_096;

/** What is made of frozen objects and permutations, remembered for a while; of what is no object it is made again. */
export const memoizeByPermutation = <V, T>(make: (value: V, permutation: Permutation) => T) => {
  let known = new WeakMap<object, Map<Permutation, T>>();
  let count = 0;
  return (value: V, permutation: Permutation): T => {
    if (typeof value !== "object" || value === null) return make(value, permutation);
    const remembered = known.get(value)?.get(permutation);
    if (remembered !== undefined) return remembered;
    if (++count % MAX_MEMOIZED === 0) known = new WeakMap();
    const made = make(value, permutation);
    known.set(value, (known.get(value) ?? new Map<Permutation, T>()).set(permutation, made));
    return made;
  };
};
