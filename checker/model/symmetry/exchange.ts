import type { ScalarSchema } from "../definition/schema.ts";
import type { Permutation } from "./permutation.ts";

/** Two ids that are exchanged, and which. */
export interface Exchange {
  readonly permutation: Permutation;
  readonly said: string;
}

/** Whoever asks again for those of the same list gets the same ones, so that what is made of a permutation is made once. */
const known = new WeakMap<readonly ScalarSchema[], readonly Exchange[]>();

/** Any two ids of these domains, now of the one, now of another. */
export const exchangesOf = (domains: readonly ScalarSchema[]): readonly Exchange[] => {
  const exchanges = known.get(domains) ?? inTurn(domains.map(exchangesOfOne));
  known.set(domains, exchanges);
  return exchanges;
};

/** Of these, neighbours alone: one after the other they lead to every order. */
export const neighboursOf = (domains: readonly ScalarSchema[]): readonly Exchange[] =>
  exchangesOf(domains).filter(({ permutation }) =>
    [...permutation.values()].every((images) =>
      images.every((image, i) => Math.abs(image - i) <= 1),
    ),
  );

/** Any two ids. Neighbours come first, since by exchanging these every order is reached, and then those that are far apart. */
const exchangesOfOne = (domain: ScalarSchema): Exchange[] => {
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
const inTurn = <T>(lists: readonly (readonly T[])[]): T[] =>
  Array.from({ length: Math.max(0, ...lists.map(({ length }) => length)) }, (_, i) =>
    lists.flatMap((list) => list.slice(i, i + 1)),
  ).flat();
