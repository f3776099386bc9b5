// Draws the arguments that a step of a wide system tries. A request may have thousands of choices there.

import { MAX_USUAL_ARGUMENT } from "../../../core/model/definition/large-arguments.ts";
import type { Arguments } from "../../../core/model/definition/model.ts";
import type { Random } from "../../../core/platform/random.ts";
import { memoizeByObject } from "../../../core/runner/schema/memoize.ts";

const MAX_TRIED_CHOICES = 12;
const MAX_SMALL_NUMBER = 12;
/** In every third run, requests keep to this many keys and values, so that they often name the same one. */
export const FEW_VALUES = 3;

type Choices = readonly Arguments[];

/** A large number would end a climb at once. */
export const selectSmallChoices = (choices: Choices, random: Random, run: number): Choices => {
  if (isDelivery(choices)) return draw(choices, random);
  const { few, small } = groupBySize(choices);
  return draw(run % 3 === 0 && few.length > 0 ? few : small, random);
};

export const selectLargeChoices = (choices: Choices, random: Random): Choices => {
  if (isDelivery(choices)) return draw(choices, random);
  const { few, large, amounts } = groupBySize(choices);
  const groups = [large, large, few, amounts, amounts].filter((group) => group.length > 0);
  return draw(groups[random.below(groups.length)] ?? choices, random);
};

/** These choices are messages in flight. Those of any other action are the same list in every state. */
const isDelivery = ([first]: Choices): boolean =>
  first === undefined || "m" in first || "message" in first;

const groupBySize = memoizeByObject((choices: Choices) => {
  const highest = choices.map(({ self: _, ...args }) => findHighest(args));
  const small = choices.filter((_, i) => highest[i] <= MAX_SMALL_NUMBER);
  return {
    few: choices.filter((_, i) => highest[i] < FEW_VALUES),
    small: small.length > 0 ? small : choices,
    large: choices.filter((_, i) => highest[i] > MAX_SMALL_NUMBER),
    amounts: choices.filter((_, i) => highest[i] > MAX_USUAL_ARGUMENT),
  };
});

/** An id is a number too. */
export const findHighest = (value: unknown): number => {
  if (typeof value === "number") return value;
  if (typeof value !== "object" || value === null) return 0;
  return Math.max(0, ...Object.values(value).map(findHighest));
};

const draw = (choices: Choices, random: Random): Choices => {
  if (choices.length > MAX_TRIED_CHOICES)
    return Array.from({ length: MAX_TRIED_CHOICES }, () => choices[random.below(choices.length)]);
  const first = random.below(choices.length);
  return [...choices.slice(first), ...choices.slice(0, first)];
};
