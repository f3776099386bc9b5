import type { ScalarSchema } from "../definition/schema.ts";
import type { Permutation } from "./permutation.ts";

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
      said: `${domain.title}${one + 1} and ${domain.title}${other + 1}`,
    };
  });
};

/** The first of each list, then the second of each, and so on. */
const interleave = <T>(lists: readonly (readonly T[])[]): T[] =>
  Array.from({ length: Math.max(0, ...lists.map(({ length }) => length)) }, (_, i) =>
    lists.flatMap((list) => list.slice(i, i + 1)),
  ).flat();
