// A hash table that the module reads and JavaScript fills. An answer that was found by reading only bits under the masks is the
// answer for every key that agrees on those bits. Masks only grow, so entries never become wrong.

import { popCount } from "../../memo/bit-masks.ts";
import type { BitAccess } from "../../state/tracer.ts";
import type { WasmHeap } from "./instance.ts";
import { keyWord, MEMO, type MemoryLayout, NODE, ROWS, rowBytes } from "./memory-layout.ts";

// Decision trees in the module's memory. A link is 0 while nothing is known, an answer, or the negated address of a node.

/** A wider field is read by several nodes: a node has a link for each value. */
const NODE_MASK = 0b1111;

/** What is read on one way through a tree, in order. */
export type ReadPath = readonly Omit<BitAccess, "value">[];

/** Makes the path that the key at hand takes from this link lead to the answer. A node that reads something else is replaced. */
export const addTreePath = (
  heap: WasmHeap,
  plan: MemoryLayout,
  top: number,
  path: ReadPath,
  answer: number,
): void => {
  const { ints } = heap;
  let link = top;
  for (const { word, mask: all, isTest } of path) {
    const address = plan.at.key + 4 * keyWord(plan, word);
    for (let rest = all; rest !== 0; ) {
      const shift = 31 - Math.clz32(rest & -rest);
      const mask = isTest ? rest : rest & (NODE_MASK << shift);
      const last = isTest ? 1 : mask >>> shift;
      const head = [address, mask, shift, last];
      let node = -ints[link >> 2];
      if (node <= 0 || head.some((value, i) => ints[(node >> 2) + i] !== value)) {
        node = heap.allocate(NODE.links + 4 * ((last | 1) + 1));
        ints.set(head, node >> 2);
        heap.write(link, -node);
      }
      link = node + NODE.links + 4 * Math.min(last, (ints[address >> 2] & mask) >>> shift);
      rest &= ~mask;
    }
  }
  heap.write(link, answer);
};

/** Masks by word. Words from MOST_WORDS on are those of the state before the step. */
export type ReadMasks = ReadonlyMap<number, number>;

/** What a key consists of: a state; a state, the one before it and the step's tag; or a message. */
export type KeyKind = "state" | "step" | "message";

const INITIAL_TABLE_BITS = 6;
/** A table of this size is emptied when it is full: what is asked next is mostly like what was asked last. */
const MAX_TABLE_BYTES = { state: 2 ** 25, step: 2 ** 25, message: 2 ** 22 } as const;
const MAX_LOAD = 0.4;

export class WasmMemo {
  readonly address: number;
  readonly #heap: WasmHeap;
  readonly #plan: MemoryLayout;
  readonly #keyWords: number;
  readonly #mostBytes: number;
  #table = 0;
  #bits = 0;
  #entries = 0;
  /** Whether the masks have grown since the module chose the free entry. */
  #isWider = false;

  constructor(heap: WasmHeap, plan: MemoryLayout, kind: KeyKind, number: number) {
    this.#heap = heap;
    this.#plan = plan;
    this.#mostBytes = MAX_TABLE_BYTES[kind];
    this.#keyWords = 2 * { state: plan.lanes, step: 2 * plan.lanes + 1, message: 1 }[kind];
    this.address = heap.allocate(MEMO.masks + 4 * this.#keyWords);
    heap.write(this.address + MEMO.number, number);
    this.becomeTable();
  }

  /** The answer at hand depends on these bits of a word. */
  readonly dependsOn = (mask: number, word: number): void => {
    const { ints } = this.#heap;
    const at = ((this.address + MEMO.masks) >> 2) + keyWord(this.#plan, word);
    if ((mask & ~ints[at]) === 0) return;
    ints[at] |= mask;
    this.#heap.write(this.address + MEMO.stillFor, 0);
    this.#heap.write(this.address + MEMO.rowFor, 0);
    this.#isWider = true;
  };

  /** Stores the answer for the key at hand, in the free entry that the module came to. */
  keep(entry: number, answer: number): void {
    if (this.#isWider) {
      this.#isWider = false;
      return;
    }
    const { ints } = this.#heap;
    const key = this.#plan.at.key >> 2;
    const masks = (this.address + MEMO.masks) >> 2;
    ints[entry >> 2] = answer;
    for (let i = 0; i < this.#keyWords; i++)
      ints[(entry >> 2) + 2 + i] = ints[key + i] & ints[masks + i];
    if (++this.#entries > MAX_LOAD * (1 << this.#bits)) this.#makeRoom();
  }

  get isTree(): boolean {
    return this.#bits === 0;
  }

  get bitsRead(): number {
    const masks = (this.address + MEMO.masks) >> 2;
    return this.#heap.ints
      .subarray(masks, masks + this.#keyWords)
      .reduce((bits, mask) => bits + popCount(mask), 0);
  }

  /** A tree is better than a table for what reads many bits in all, but few for each answer. */
  becomeTree(): void {
    this.#bits = 0;
    this.#heap.write(this.address + MEMO.table, 0);
    this.#heap.write(this.address + MEMO.shift, 0);
    this.#heap.write(this.address + MEMO.rows, 0);
  }

  becomeTable(): void {
    this.#entries = 0;
    this.#newTable(INITIAL_TABLE_BITS);
  }

  /** Puts rows before a table of steps, once it has so many bytes. */
  addRows(from: number): void {
    const at = this.address + MEMO.rows;
    if (this.isTree || this.#bytesOf(this.#bits) < from || this.#heap.ints[at >> 2] !== 0) return;
    const { lanes } = this.#plan;
    const bytes = ((8 * (lanes + 1)) << ROWS.changeBits) + (rowBytes(lanes) << ROWS.bits);
    if (this.#heap.canSpare(bytes)) this.#heap.write(at, this.#heap.allocate(bytes));
  }

  keepInTree(path: ReadPath | undefined, answer: number): void {
    if (path !== undefined)
      addTreePath(this.#heap, this.#plan, this.address + MEMO.table, path, answer);
  }

  #bytesOf(bits: number): number {
    return (4 * (2 + this.#keyWords)) << bits;
  }

  #makeRoom(): void {
    const larger = this.#bytesOf(this.#bits + 2);
    const [from, end] = [this.#table, this.#table + this.#bytesOf(this.#bits)];
    if (larger <= this.#mostBytes && this.#heap.canSpare(larger)) {
      this.#newTable(this.#bits + 2);
      this.#heap.rehash(this.address, from, end, this.#bytesOf(0));
    } else {
      this.#entries = 0;
      this.#heap.ints.fill(0, from >> 2, end >> 2);
    }
  }

  #newTable(bits: number): void {
    this.#table = this.#heap.allocate(this.#bytesOf(bits));
    this.#bits = bits;
    this.#heap.write(this.address + MEMO.table, this.#table);
    this.#heap.write(this.address + MEMO.end, this.#table + this.#bytesOf(bits));
    this.#heap.write(this.address + MEMO.shift, 32 - bits);
  }
}
