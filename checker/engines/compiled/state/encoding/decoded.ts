import type { PlainState } from "../../../../model/semantics/plain.ts";
import { type Decode, decode, decodePlace } from "./decode.ts";
import type { Layout, Place } from "./layout.ts";
import { type Masks, masksOf } from "./masks.ts";

/** Parts that are remembered, over all places. */
const MOST_PARTS = 4_096;

/** Plain values are frozen, so states can share their equal parts. Two places never share one. */
const sharingParts = (): Decode => {
  const places = new Map<
    Place,
    { readonly masks: Masks; readonly parts: Map<string | number, unknown> }
  >();
  let remembered = 0;
  const shared: Decode = (place, W, name) => {
    if (!places.has(place)) places.set(place, { masks: masksOf(place), parts: new Map() });
    const { masks, parts } = places.get(place)!;
    const key =
      masks.length === 1
        ? W[masks[0].word] & masks[0].mask
        : masks.map(({ word, mask }) => W[word] & mask).join();
    if (parts.has(key)) return parts.get(key);
    if (++remembered % MOST_PARTS === 0) for (const known of places.values()) known.parts.clear();
    const part = decodePlace(place, W, name, shared);
    parts.set(key, part);
    return part;
  };
  return shared;
};

/** States as plain values. Whoever asks again for the state that was asked for last gets the same one. */
export const decoded = ({ root, words }: Layout): ((of: Int32Array) => PlainState) => {
  const last = new Int32Array(words);
  const part = sharingParts();
  let state: PlainState | undefined;
  return (of) => {
    if (state === undefined || last.some((word, i) => word !== of[i])) {
      last.set(of.subarray(0, words));
      state = decode(root, last, part);
    }
    return state;
  };
};
