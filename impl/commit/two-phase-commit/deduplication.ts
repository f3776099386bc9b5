// What transfers came to, for clients that ask again. The latest alone: they are kept in two generations. Of the others the
// coordinator knows that there were such.

import { bucketEntries, getValue, setValueCopyOnWrite } from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { fingerprintText } from "../../runtime/fnv1a.ts";
import type { CoordinatorNode } from "./node.ts";
import type { AccountRef, Outcome, Transfer } from "./schema.ts";
import type { CoordinatorState, ForgottenIds, RememberedOutcome } from "./state.ts";

/** What tells transfers apart, in whatever order their fields stand: a client that has given two the same id by mistake finds out. */
export const digestTransfer = ({
  from,
  to,
  amount,
  also = [],
  provided = [],
  work,
}: Transfer): string =>
  fingerprintText(
    JSON.stringify([
      ...[toPair(from), toPair(to), amount],
      also.map((paid) => [...toPair(paid), paid.amount]),
      provided.map((one) => [...toPair(one), one.atLeast]),
      ...(work ? [work.map((one) => [one.store, one.work])] : []),
    ]),
  );

const toPair = ({ store, account }: AccountRef) => [store, account];

// Transfers that are too old for the coordinator to know what they came to. It still knows that there were such, so that none is done
// twice: of each id a hash is kept, in 16 bytes, for ever. Should a new id have the hash of an old one, it is refused, which is safe.

const HASH_DIGITS = 16;
/** Of the digits that say in which text the others stand. */
const BUCKET_DIGITS = 3;
/** Hashes in a record of the log. */
const MAX_HASHES_PER_RECORD = 65_536;

export const NO_FORGOTTEN_IDS: ForgottenIds = Object.freeze({ size: 0, hashes: Object.freeze({}) });

const bucketKey = (hash: string): string => `=${hash.slice(0, BUCKET_DIGITS)}`;

const bucketContains = (text: string, rest: string): boolean => {
  for (let at = text.indexOf(rest); at >= 0; at = text.indexOf(rest, at + 1))
    if (at % rest.length === 0) return true;
  return false;
};

export const isForgotten = ({ size, hashes }: ForgottenIds, id: string): boolean => {
  if (size === 0) return false;
  const hash = fingerprintText(id);
  return bucketContains(hashes[bucketKey(hash)] ?? "", hash.slice(BUCKET_DIGITS));
};

export const addForgottenIds = (known: ForgottenIds, ids: Iterable<string>): ForgottenIds =>
  addHashes(
    known,
    Array.from(ids, (id) => fingerprintText(id)),
  );

const addHashes = (known: ForgottenIds, more: readonly string[]): ForgottenIds => {
  const hashes: Record<string, string> = { ...known.hashes };
  let { size } = known;
  for (const hash of more) {
    const [slot, rest] = [bucketKey(hash), hash.slice(BUCKET_DIGITS)];
    const text = hashes[slot] ?? "";
    // A log may say again what a checkpoint has said.
    if (bucketContains(text, rest)) continue;
    hashes[slot] = text + rest;
    size++;
  }
  return { size, hashes };
};

/** As texts for the log. Each is of use alone, so that it does not matter which of them a crash leaves. */
export const encodeForgottenIds = ({ hashes }: ForgottenIds): readonly string[] => {
  const all = Object.entries(hashes).flatMap(([slot, text]) =>
    splitEvery(text, HASH_DIGITS - BUCKET_DIGITS).map((rest) => slot.slice(1) + rest),
  );
  return Array.from({ length: Math.ceil(all.length / MAX_HASHES_PER_RECORD) }, (_, i) =>
    all.slice(i * MAX_HASHES_PER_RECORD, (i + 1) * MAX_HASHES_PER_RECORD).join(""),
  );
};

export const addEncodedIds = (known: ForgottenIds, text: string): ForgottenIds =>
  addHashes(known, splitEvery(text, HASH_DIGITS));

const splitEvery = (text: string, length: number): string[] =>
  Array.from({ length: text.length / length }, (_, i) => text.slice(i * length, (i + 1) * length));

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
