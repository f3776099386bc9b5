// How far back a store's knowledge goes, if it has replaced a lost one.
import type { Participant } from "./state.ts";
import { isBefore, type TransactionId } from "./transaction-id.ts";

export const BEFORE_ALL: TransactionId = Object.freeze({ start: 0, number: 0 });
const AFTER_ALL: TransactionId = Object.freeze({ start: Number.MAX_SAFE_INTEGER, number: 0 });

/** In transactions before this one, the lost store may have voted. */
export const votesKnownSince = ({ joining, since = BEFORE_ALL }: Participant): TransactionId =>
  joining === undefined ? since : AFTER_ALL;

/** The coordinator has ended all transactions before this one. The `low` that a new store begins with does not say so. */
export const endedBefore = (store: Participant): TransactionId =>
  isBefore(votesKnownSince(store), store.low) ? store.low : BEFORE_ALL;
