// What transfers came to, for clients that ask again. The latest alone: they are kept in two generations. Of the others the
// coordinator knows that there were such.
import { setValueCopyOnWrite } from "../../kit/keyed.ts";
import { bucketEntries, getValue } from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { digestTransfer } from "./digest.ts";
import { addForgottenIds } from "./forgotten.ts";
import type { Outcome, Transfer } from "./messages.ts";
import type { CoordinatorNode } from "./node.ts";
import type { CoordinatorState, RememberedOutcome } from "./state.ts";

type Generations = CoordinatorState["remembered"];

export const findOutcome = (
  { young, old }: Generations,
  id: string,
): RememberedOutcome | undefined => getValue(young, id) ?? getValue(old, id);

export const rememberOutcome = (
  { state }: Pick<CoordinatorNode, "state">,
  one: RememberedOutcome,
): void => {
  const { id } = one;
  const { young, size, old, gone } = state.remembered;
  const isKnown = getValue(young, id) !== undefined;
  const isFull = !isKnown && size >= state.config.limits.results;
  state.remembered = {
    young: setValueCopyOnWrite(isFull ? {} : young, id, one),
    size: isFull ? 1 : isKnown ? size : size + 1,
    old: isFull ? young : old,
    gone: isFull ? addForgottenIds(gone, listIds(old)) : gone,
  };
};

export const toRemembered = (
  { transfer, outcome }: DecidedTransfer,
  at: Lsn,
): RememberedOutcome => ({
  id: transfer.id,
  digest: digestTransfer(transfer),
  outcome,
  at,
});

interface DecidedTransfer {
  readonly transfer: Transfer;
  readonly outcome: Outcome;
}

const listIds = (generation: Generations["old"]): readonly string[] =>
  bucketEntries(generation).map(([id]) => id);

/** The older generation first. */
export const listRemembered = ({ young, old }: Generations): readonly RememberedOutcome[] =>
  [old, young].flatMap((generation) => bucketEntries(generation)).map(([, one]) => one);
