// The state table on its way to a worker. Node 20 sends the size of a typed array in 32 bits, so one of 4 GiB or more would arrive
// cut short, without an error. Its buffer arrives whole.
import type { SharedTable } from "../../kernel/window-kernel.ts";

interface BufferSpan {
  readonly buffer: ArrayBufferLike;
  readonly byteOffset: number;
  readonly length: number;
}

export type SerializedMemory = Readonly<Record<keyof SharedTable, BufferSpan>>;

const toSpan = ({ buffer, byteOffset, length }: Int32Array): BufferSpan => ({
  buffer,
  byteOffset,
  length,
});
const fromSpan = ({ buffer, byteOffset, length }: BufferSpan): Int32Array =>
  new Int32Array(buffer, byteOffset, length);

export const serializeMemory = ({ arena, parents, table }: SharedTable): SerializedMemory => ({
  arena: toSpan(arena),
  parents: toSpan(parents),
  table: toSpan(table),
});

export const deserializeMemory = ({ arena, parents, table }: SerializedMemory): SharedTable => ({
  arena: fromSpan(arena),
  parents: fromSpan(parents),
  table: fromSpan(table),
});
