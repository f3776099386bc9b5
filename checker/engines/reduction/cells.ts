// A state as cells, the units that are read and written: a value, a possible member of a small set, a list, a queue, a bag.

import type { BitField } from "../compiled/state/encoding/bit-fields.ts";
import type { Layout, PartLayout } from "../compiled/state/encoding/layout.ts";
import { MAX_WORDS } from "../compiled/state/encoding/words.ts";
import type { BitAccess } from "../compiled/state/tracer.ts";
import { Unproven } from "./unproven.ts";

/** Past this a proof hardly ever ends, so it is given up early. */
const MAX_CELL_VALUES = 4_096;

/** Its values are numbered in the order in which they are found. */
export class Cell {
  readonly parts: readonly Pick<BitAccess, "word" | "mask">[];
  readonly #values: (readonly number[])[] = [];
  readonly #numbers = new Map<number | string, number>();

  constructor(fields: readonly BitField[]) {
    const masks = new Map<number, number>();
    for (const { word, shift, width } of fields)
      if (width > 0) masks.set(word, (masks.get(word) ?? 0) | ((2 ** width - 1) << shift));
    this.parts = [...masks].map(([word, mask]) => ({ word, mask }));
  }

  get size(): number {
    return this.#values.length;
  }

  /** The number of its value in these words. A new value gets the next one. */
  read(words: Int32Array): number {
    const { parts } = this;
    const key =
      parts.length === 1 ? words[parts[0].word] & parts[0].mask : this.#bits(words).join();
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    if (this.size === MAX_CELL_VALUES)
      throw new Unproven(
        `a network, a list or a value can be in more than ${MAX_CELL_VALUES} states`,
      );
    this.#numbers.set(key, this.size);
    return this.#values.push(this.#bits(words)) - 1;
  }

  write(words: Int32Array, value: number): void {
    for (let i = 0; i < this.parts.length; i++) {
      const { word, mask } = this.parts[i];
      words[word] = (words[word] & ~mask) | this.#values[value][i];
    }
  }

  #bits(words: Int32Array): number[] {
    return this.parts.map(({ word, mask }) => words[word] & mask);
  }
}

const splitIntoCells = (place: PartLayout): (readonly BitField[])[] => {
  switch (place.kind) {
    case "value":
      return [place.fields];
    case "record":
      return place.fields.flatMap(splitIntoCells);
    case "map":
      return place.items.flatMap(splitIntoCells);
    case "array":
      return place.length === undefined
        ? [...place.items]
        : [[place.length, ...place.items.flat()]];
    case "bits":
      return Array.from({ length: place.size }, (_, i) => [
        { word: (place.firstBit + i) >>> 5, shift: (place.firstBit + i) & 31, width: 1 },
      ]);
    case "slots":
      return [place.slots.flat()];
    case "queues":
      return place.queues.map(({ length, items }) => [length, ...items.flat()]);
  }
};

/** Cells go by their index. Those of the state before a step count on from the last of the state at hand. */
export class Cells {
  /** Single values come first: they tell better than a queue whether a step leads forward. */
  readonly all: readonly Cell[];
  readonly #byWord: { readonly cell: number; readonly mask: number }[][];

  constructor({ root, words }: Layout) {
    this.all = splitIntoCells(root)
      .sort((one, other) => one.length - other.length)
      .map((fields) => new Cell(fields));
    this.#byWord = Array.from({ length: words }, () => []);
    this.all.forEach(({ parts }, cell) => {
      for (const { word, mask } of parts) this.#byWord[word].push({ cell, mask });
    });
  }

  /** How many values are known, of all cells together. */
  get values(): number {
    return this.all.reduce((sum, { size }) => sum + size, 0);
  }

  /** The cells that have any of these bits. */
  at(word: number, mask: number): number[] {
    return (this.#byWord[word] ?? [])
      .filter((part) => (part.mask & mask) !== 0)
      .map(({ cell }) => cell);
  }

  /** The cells that decide what was read in the words of both states, in the order of reading. */
  findDeciding(reads: readonly BitAccess[], words: Int32Array): number[] {
    const cells: number[] = [];
    for (const { word, mask, isTest } of reads) {
      for (const part of this.#byWord[word % MAX_WORDS]) {
        if ((part.mask & mask) === 0) continue;
        cells.push(word < MAX_WORDS ? part.cell : part.cell + this.all.length);
        // That not all bits are zero is decided by the first that is set.
        if (isTest && (words[word] & part.mask & mask) !== 0) break;
      }
    }
    return cells;
  }
}
