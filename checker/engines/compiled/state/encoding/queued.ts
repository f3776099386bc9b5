// How a message lies in a queue. The queue says who sent it to whom, so that is not stored.
import type { NetworkSchema, Schema } from "../../../../model/schema/schema.ts";
import { type Codec, isNarrow } from "./codec.ts";
import { createCodec } from "./codec-of.ts";
import { createVariantCodecs } from "./variants-codec.ts";

export interface QueueEncoding {
  /** Of what is stored. */
  readonly schema: Schema;
  readonly codec: Codec;
  /** From the rank of a whole message to what is stored, and back. */
  toStored(rank: number): number;
  toRank(queue: number, stored: number): number;
}

/** A message of several parts is stored whole. So is one with a number as the name of a field, which comes before the sender. */
export const createQueueEncoding = (
  { shapes, between }: NetworkSchema,
  whole: Codec,
): QueueEncoding => {
  if (!isNarrow(whole) || Object.values(shapes).some((fields) => Object.keys(fields)[0] !== "from"))
    return {
      schema: { kind: "variants", shapes },
      codec: whole,
      toStored: (rank) => rank,
      toRank: (_, stored) => stored,
    };
  const bodies = Object.fromEntries(
    Object.entries(shapes).map(([type, { from: _from, to: _to, ...body }]) => [type, body]),
  );
  const schema: Schema = { kind: "variants", shapes: bodies };
  const sizes = createVariantCodecs(bodies, createCodec).map(({ codec }) => codec.sizes[0]);
  const queues = between!.values.length ** 2;
  // Whole messages are ranked by type, then by queue, then by body.
  return {
    schema,
    codec: createCodec(schema)!,
    toStored: (rank) => {
      let base = 0;
      let type = 0;
      while (rank >= (base + sizes[type]) * queues) base += sizes[type++];
      return base + ((rank - base * queues) % sizes[type]);
    },
    toRank: (queue, stored) => {
      let base = 0;
      let type = 0;
      while (stored >= base + sizes[type]) base += sizes[type++];
      return base * queues + queue * sizes[type] + stored - base;
    },
  };
};
