import type { PlainState } from "../../../../model/state/plain-state.ts";
import { decode, decodePart, type PartDecoder } from "./decode.ts";
import type { Layout, PartLayout } from "./layout.ts";
import { computeMasks, type WordMasks } from "./masks.ts";

/** Parts that are remembered, over all places. */
const MAX_CACHED_PARTS = 4_096;

/** Plain values are frozen, so states can share their equal parts. Two places never share one. */
const createCachingPartDecoder = (): PartDecoder => {
  const places = new Map<
    PartLayout,
    { readonly masks: WordMasks; readonly parts: Map<string | number, unknown> }
  >();
  let remembered = 0;
  const shared: PartDecoder = (place, W, name) => {
    if (!places.has(place)) places.set(place, { masks: computeMasks(place), parts: new Map() });
    const { masks, parts } = places.get(place)!;
    const key =
      masks.length === 1
        ? W[masks[0].word] & masks[0].mask
        : masks.map(({ word, mask }) => W[word] & mask).join();
    if (parts.has(key)) return parts.get(key);
    if (++remembered % MAX_CACHED_PARTS === 0)
      for (const known of places.values()) known.parts.clear();
    const part = decodePart(place, W, name, shared);
    parts.set(key, part);
    return part;
  };
  return shared;
};

/** States as plain values. Whoever asks again for the state that was asked for last gets the same one. */
export const createStateDecoder = ({ root, words }: Layout): ((of: Int32Array) => PlainState) => {
  const last = new Int32Array(words);
  const part = createCachingPartDecoder();
  let state: PlainState | undefined;
  return (of) => {
    if (state === undefined || last.some((word, i) => word !== of[i])) {
      last.set(of.subarray(0, words));
      state = decode(root, last, part);
    }
    return state;
  };
};
