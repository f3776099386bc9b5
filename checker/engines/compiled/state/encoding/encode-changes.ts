import type { Untyped } from "../../../../model/schema/schema.ts";
import type { BitField } from "./allocator.ts";
import { encodePart } from "./encode.ts";
import { writeField } from "./fields.ts";
import type { BitsetLayout, PartLayout } from "./layout.ts";

const zeroFields = (fields: readonly BitField[], W: Int32Array) => {
  for (const field of fields) writeField(W, field, 0);
};

const zeroBits = ({ firstBit, size }: BitsetLayout, W: Int32Array) => {
  for (let bit = firstBit; bit < firstBit + size; bit++) W[bit >>> 5] &= ~(1 << (bit & 31));
};

const clearPart = (place: PartLayout, W: Int32Array): void => {
  switch (place.kind) {
    case "array":
      if (place.length) zeroFields([place.length], W);
      for (const item of place.items) zeroFields(item, W);
      return;
    case "bits":
      zeroBits(place, W);
      return;
    case "slots":
      for (const slot of place.slots) zeroFields(slot, W);
      return;
    case "queues":
      for (const { length, items } of place.queues) {
        zeroFields([length], W);
        for (const item of items) zeroFields(item, W);
      }
  }
};

/**
 * Turns the words of one plain state into those of its successor. Parts that a step leaves alone are the same objects in both,
 * so that only what it changed is encoded.
 */
export const encodeChanges = (
  place: PartLayout,
  before: Untyped,
  after: Untyped,
  W: Int32Array,
  path = "",
): void => {
  if (before === after) return;
  if (place.kind === "record") {
    for (let i = 0; i < place.names.length; i++) {
      const name = place.names[i];
      encodeChanges(
        place.fields[i],
        before[name],
        after[name],
        W,
        path === "" ? name : `${path}.${name}`,
      );
    }
  } else if (place.kind === "map") {
    const keys = place.keys.values as readonly PropertyKey[];
    for (let i = 0; i < keys.length; i++)
      encodeChanges(place.items[i], before[keys[i]], after[keys[i]], W, path);
  } else {
    clearPart(place, W);
    encodePart(place, after, W, "plain", path);
  }
};
