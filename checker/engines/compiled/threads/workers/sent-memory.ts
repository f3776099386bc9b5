// The state table on its way to a worker. Node 20 sends the size of a typed array in 32 bits, so one of 4 GiB or more would arrive
// cut short, without an error. Its buffer arrives whole.
import type { Memory } from "../../kernel/window-kernel.ts";

interface Span {
  readonly buffer: ArrayBufferLike;
  readonly byteOffset: number;
  readonly length: number;
}

export type SentMemory = Readonly<Record<keyof Memory, Span>>;

const spanOf = ({ buffer, byteOffset, length }: Int32Array): Span => ({
  buffer,
  byteOffset,
  length,
});
const integersIn = ({ buffer, byteOffset, length }: Span): Int32Array =>
  new Int32Array(buffer, byteOffset, length);

export const toSend = ({ arena, parents, table }: Memory): SentMemory => ({
  arena: spanOf(arena),
  parents: spanOf(parents),
  table: spanOf(table),
});

export const received = ({ arena, parents, table }: SentMemory): Memory => ({
  arena: integersIn(arena),
  parents: integersIn(parents),
  table: integersIn(table),
});
