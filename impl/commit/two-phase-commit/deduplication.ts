/**
 * Lets the coordinator recognize a transfer id that it has seen, so that no transfer runs twice.
 *
 * Recent outcomes are remembered in two generations. When the young one is full, the old one is
 * forgotten: only a 16-byte hash of each id remains, permanently. A new id whose hash collides with
 * a forgotten one is refused, which is safe.
 */

import { bucketEntries, getValue, setValueCopyOnWrite } from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { fingerprintText } from "../../runtime/fnv1a.ts";
import { defineLimit } from "../../runtime/limit.ts";
import { undraft } from "../../runtime/plain-data.ts";
import type { CoordinatorNode } from "./node.ts";
import type { AccountRef, Outcome, Transfer } from "./schema.ts";
import type { CoordinatorState, ForgottenIds, RememberedOutcome } from "./state.ts";

/**
 * Hashes a transfer's content, independently of the order of its fields. This detects a client that
 * gives the same id to two different transfers by mistake.
 */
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
      provided.map((item) => [...toPair(item), item.atLeast]),
      ...(work ? [work.map((item) => [item.store, item.work])] : []),
    ]),
  );

const toPair = ({ store, account }: AccountRef) => [store, account];

// Forgotten ids. A hash's first digits select a bucket, which is one string of the remainders.

const HASH_DIGITS = 16;
const BUCKET_DIGITS = 3;
const MAX_HASHES_PER_RECORD = defineLimit("twoPhaseCommit.hashesPerRecord", 65_536, { tiny: 1 });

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
  const hashes: Record<string, string> = { ...undraft(known.hashes) };
  let { size } = known;
  for (const hash of more) {
    const [bucket, rest] = [bucketKey(hash), hash.slice(BUCKET_DIGITS)];
    const text = hashes[bucket] ?? "";
    // The log may repeat ids that a checkpoint already holds.
    if (bucketContains(text, rest)) continue;
    hashes[bucket] = text + rest;
    size++;
  }
  return { size, hashes };
};

/** Encodes the ids for log records. Each string stands alone, so a crash may cut off any. */
export const encodeForgottenIds = (known: ForgottenIds): readonly string[] => [
  ...encodeGradually(known),
];

/** Like `encodeForgottenIds`, but it encodes each string only when that is read. */
export function* encodeGradually({ hashes }: ForgottenIds): Iterable<string> {
  const maxLength = MAX_HASHES_PER_RECORD.value * HASH_DIGITS;
  let batch = "";
  for (const [bucket, text] of Object.entries(undraft(hashes)))
    for (const rest of splitEvery(text, HASH_DIGITS - BUCKET_DIGITS)) {
      batch += bucket.slice(1) + rest;
      if (batch.length < maxLength) continue;
      yield batch;
      batch = "";
    }
  if (batch.length > 0) yield batch;
}

export const addEncodedIds = (known: ForgottenIds, text: string): ForgottenIds =>
  addHashes(known, splitEvery(text, HASH_DIGITS));

const splitEvery = (text: string, length: number): string[] => {
  const parts: string[] = [];
  for (let at = 0; at < text.length; at += length) parts.push(text.slice(at, at + length));
  return parts;
};

// Remembered outcomes.

type Generations = CoordinatorState["remembered"];

export const findOutcome = (
  { young, old }: Generations,
  id: string,
): RememberedOutcome | undefined => getValue(young, id) ?? getValue(old, id);

/** Adds an outcome to the young generation, and rotates the generations if that is full. */
export const rememberOutcome = (
  { state }: Pick<CoordinatorNode, "state">,
  item: RememberedOutcome,
): void => {
  const { id } = item;
  const { young, size, old, gone } = state.remembered;
  const isKnown = getValue(young, id) !== undefined;
  const isFull = !isKnown && size >= state.config.limits.results;
  state.remembered = {
    young: setValueCopyOnWrite(isFull ? {} : young, id, item),
    size: isFull ? 1 : isKnown ? size : size + 1,
    old: isFull ? young : old,
    gone: isFull ? addForgottenIds(gone, listIds(old)) : gone,
  };
};

/**
 * Remembers an abort that recovery infers, because it has no `decided` record. A later attempt at
 * the same transfer may have committed, and that outcome stands even if it has been forgotten.
 */
export const rememberRecoveredAbort = (
  node: Pick<CoordinatorNode, "state">,
  aborted: DecidedTransfer,
): void => {
  const { remembered } = node.state;
  const { id } = aborted.transfer;
  if (findOutcome(remembered, id)?.outcome.type === "committed") return;
  if (!isForgotten(remembered.gone, id)) rememberOutcome(node, toRemembered(aborted, 0));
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

/** Lists all remembered outcomes, the old generation first. */
export const listRemembered = ({ young, old }: Generations): readonly RememberedOutcome[] =>
  [...bucketEntries(old), ...bucketEntries(young)].map(([, item]) => item);
