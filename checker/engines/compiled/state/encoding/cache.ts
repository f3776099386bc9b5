// Interning a value costs more than decoding it, so codecs keep the values that they decoded last.
import type { Codec } from "./codec.ts";

/** A cache that reaches this size is emptied. */
const MAX_CACHED_VALUES = 16_384;

const addToCache = <V>(cache: Map<number, V>, key: number, value: V): V => {
  if (cache.size >= MAX_CACHED_VALUES) cache.clear();
  cache.set(key, value);
  return value;
};

/** Caches values by their rank. */
export const cacheUnrank = (unrank: Codec["unrank"]): Codec["unrank"] => {
  const cache = new Map<number, unknown>();
  return (rank) => cache.get(rank) ?? addToCache(cache, rank, unrank(rank));
};

/** Caches values that have this many parts by a hash of their ranks. */
export const cacheJoin = (parts: number, join: Codec["join"]): Codec["join"] => {
  const cache = new Map<number, { readonly ranks: readonly number[]; readonly value: unknown }>();
  return (ranks, at) => {
    let hash = 0;
    for (let i = 0; i < parts; i++) hash = Math.imul(hash ^ ranks[at + i], 0x9e3779b1) + i;
    const key = hash >> 2;
    const cached = cache.get(key);
    if (cached?.ranks.every((rank, i) => rank === ranks[at + i])) return cached.value;
    return addToCache(cache, key, {
      ranks: Array.from({ length: parts }, (_, i) => ranks[at + i]),
      value: join(ranks, at),
    }).value;
  };
};
