// What transfers came to, for clients that ask again. The latest alone: they are kept in two generations. Of the others the
// coordinator knows that there were such.
import { withValue } from "../../kit/keyed.ts";
import { entries, find } from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { digestOf } from "./digest.ts";
import { forget } from "./forgotten.ts";
import type { Outcome, Transfer } from "./messages.ts";
import type { CoordinatorNode } from "./node.ts";
import type { CoordinatorState, Remembered } from "./state.ts";

type Generations = CoordinatorState["remembered"];

export const recall = ({ young, old }: Generations, id: string): Remembered | undefined =>
  find(young, id) ?? find(old, id);

export const remember = ({ state }: Pick<CoordinatorNode, "state">, one: Remembered): void => {
  const { id } = one;
  const { young, size, old, gone } = state.remembered;
  const isKnown = find(young, id) !== undefined;
  const isFull = !isKnown && size >= state.config.limits.results;
  state.remembered = {
    young: withValue(isFull ? {} : young, id, one),
    size: isFull ? 1 : isKnown ? size : size + 1,
    old: isFull ? young : old,
    gone: isFull ? forget(gone, idsIn(old)) : gone,
  };
};

export const remembered = ({ transfer, outcome }: Decided, at: Lsn): Remembered => ({
  id: transfer.id,
  digest: digestOf(transfer),
  outcome,
  at,
});

interface Decided {
  readonly transfer: Transfer;
  readonly outcome: Outcome;
}

const idsIn = (generation: Generations["old"]): readonly string[] =>
  entries(generation).map(([id]) => id);

/** The older generation first. */
export const allRemembered = ({ young, old }: Generations): readonly Remembered[] =>
  [old, young].flatMap((generation) => entries(generation)).map(([, one]) => one);
