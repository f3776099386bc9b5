// Answers `has` and `where` for a network of sent messages in slots, faster than by decoding each
// message. A trace reads the message index, and any other run compares the ranks in the slots.
import type { Untyped } from "../../../../model/schema/schema.ts";
import { MAX_WORDS, type WordStore } from "../encoding/words.ts";
import { getTracedOperations, tracingBeforeStore, tracingStore } from "../tracer.ts";
import { getTracedIndex } from "./message-index.ts";
import { getQueryResolver, type MessageQuery, type SentSlots } from "./message-query.ts";
import { getQueryFinder, type QueryFinder } from "./quantifier-queries.ts";
import type { Slots } from "./slots.ts";

/** Each method returns undefined to leave the answer to the general code for slots. */
export interface SentLookups {
  has(message: unknown): boolean | undefined;
  where(query: Readonly<Record<string, unknown>>): unknown[] | undefined;
  /** Present in a trace, where quantifiers use `where` too. */
  readonly findQueries?: QueryFinder;
}

const createDirectLookups = (part: SentSlots, slots: Slots): SentLookups => {
  const resolve = getQueryResolver(part);
  return {
    has: () => undefined,
    where: (pattern) => {
      const query = resolve(pattern);
      const found: unknown[] = [];
      if (query === undefined) return found;
      for (let i = 0, rank = slots.rankAt!(0); rank >= 0; rank = slots.rankAt!(++i))
        if (query.matches(rank)) found.push(slots.valueAt(i));
      return found;
    },
  };
};

/** `at` is the offset of the state in `BOTH_STATES`. */
const createTracedLookups = (part: SentSlots, at: number): SentLookups => {
  const { codec } = part;
  const findQueries = getQueryFinder(part.schema);
  const resolve = getQueryResolver(part);
  /** Includes the messages that the traced effect has sent so far, which are not in the index. */
  const findRanks = (query: MessageQuery): number[] | undefined => {
    const operations = getTracedOperations().filter((operation) => operation.part === part);
    if (operations.some(({ verb }) => verb === "take")) return undefined;
    const found = getTracedIndex(part)!.read(query, at);
    if (found === undefined) return undefined;
    for (const { value } of operations) {
      const rank = codec.rank(value);
      if (query.matches(rank) && !found.includes(rank)) found.push(rank);
    }
    return found.sort((a, b) => a - b);
  };
  return {
    has: (message) => {
      if (getTracedIndex(part) === undefined) return undefined;
      const rank = codec.rank(message);
      const found = rank < 0 ? undefined : findRanks(resolve(codec.unrank(rank) as Untyped)!);
      return found && found.length > 0;
    },
    where: (pattern) => {
      if (getTracedIndex(part) === undefined) return undefined;
      const query = resolve(pattern);
      return query === undefined ? [] : findRanks(query)?.map((rank) => codec.unrank(rank));
    },
    findQueries: (holds, neutral) => getTracedIndex(part) && findQueries(holds, neutral),
  };
};

/** `slots` must be over the same store. */
export const createSentLookups = (part: SentSlots, store: WordStore, slots: Slots): SentLookups => {
  if (store === tracingStore) return createTracedLookups(part, 0);
  if (store === tracingBeforeStore) return createTracedLookups(part, MAX_WORDS);
  return createDirectLookups(part, slots);
};
