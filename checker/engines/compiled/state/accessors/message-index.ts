// The answers to the queries of sent messages, as bits that are derived from the sorted slots.
//
// A message's slot depends on which others were sent. A `has` or `where` that scans the slots would
// therefore depend on the whole network, and could not be memoized. While tracing, these read the
// index instead, so they depend only on the messages that they ask about. The index follows the
// state's words in `CURRENT` and in `BEFORE`. It is not part of the state, and is never stored.
// Quantifiers are turned into calls of `where` by quantifier-queries.ts.
//
// Its size depends on the messages and queries that occur, not on those that are possible. A query
// gets a block of bits when it is first asked, and a message gets one of them when it is first
// seen. A query reads its whole block, including the bits that are still free. So a memo never
// becomes wrong: where it saw a zero, the message that gets this bit later was absent. The last
// bit of a block that can fill up says that the state has messages in the query's next block.
import { memoizeByObject } from "../../../../model/schema/memoize.ts";
import { readField } from "../encoding/bit-fields.ts";
import type { Layout, PartLayout, SlotsLayout } from "../encoding/layout.ts";
import { computeMasks, type WordMasks } from "../encoding/masks.ts";
import { BEFORE, BOTH_STATES, CURRENT, MAX_WORDS } from "../encoding/words.ts";
import { type BitAccess, tracingBeforeStore, tracingStore } from "../tracer.ts";
import { isSentSlots, type MessageQuery, type SentSlots } from "./message-query.ts";
import { QUANTIFIER_QUERIES } from "./quantifier-queries.ts";

/** Most queries match few of the messages that occur. Each further block is twice as large. */
const FIRST_BLOCK_BITS = 4;
const MAX_BLOCK_BITS = 32;

/** Adjacent bits in one word, for the messages of one query. */
interface Block {
  readonly firstBit: number;
  readonly word: number;
  readonly mask: number;
  /** The ranks of the messages that have a bit here, in the order of their bits. */
  readonly ranks: number[];
  readonly capacity: number;
  /** The mask of the bit that leads to the next block, or 0 if no more messages can match. */
  readonly overflowMask: number;
}

interface IndexedNetwork {
  readonly part: SentSlots;
  /** The queries that were asked so far, with their blocks. */
  readonly queries: Map<MessageQuery, Block[]>;
  /** The messages that were seen so far, by rank, with the bits that each one sets. */
  readonly messages: Map<number, number[]>;
}

/** The index of one state, and the contents of the slots that it was built from. */
interface BuiltIndex {
  version: number;
  readonly slotWords: Int32Array;
  readonly words: Int32Array;
}

/** Reads of a ghost must go to the ghost's own bits, by which they are recognized. */
const findSentSlots = (part: PartLayout): readonly SentSlots[] => {
  if (part.kind === "record") return part.ghost ? [] : part.fields.flatMap(findSentSlots);
  if (part.kind === "map") return part.items.flatMap(findSentSlots);
  return isSentSlots(part) ? [part] : [];
};

/** Returns a layout's index, or undefined if it has no network of sent messages in slots. */
export const getMessageIndex = (layout: Layout): MessageIndex | undefined =>
  createOnce(layout).index;

const createOnce = memoizeByObject(({ root, words }: Layout) => {
  const parts = findSentSlots(root);
  return { index: parts.length === 0 ? undefined : new MessageIndex(parts, words) };
});

let tracedIndex: MessageIndex | undefined;

/** Returns the index through which the trace in progress reads a network, if there is one. */
export const getTracedIndex = (part: SlotsLayout): MessageIndex | undefined =>
  tracedIndex?.covers(part) ? tracedIndex : undefined;

/** Runs a trace in which `has`, `where` and quantifiers read the index, which must be up to date. */
export const traceWithIndex = <T>(index: MessageIndex | undefined, run: () => T): T => {
  const outer = tracedIndex;
  const wasEnabled = QUANTIFIER_QUERIES.isEnabled;
  tracedIndex = index;
  QUANTIFIER_QUERIES.isEnabled = true;
  try {
    return run();
  } finally {
    tracedIndex = outer;
    QUANTIFIER_QUERIES.isEnabled = wasEnabled;
  }
};

/** The offset of a state in `BOTH_STATES`: 0 for `CURRENT`, or `MAX_WORDS` for `BEFORE`. */
type StateOffset = number;

export class MessageIndex {
  readonly parts: readonly SentSlots[];
  /** The index starts at this word. It is even, because WebAssembly handles words in pairs. */
  readonly firstWord: number;
  /** The number of queries so far. Each new one adds bits to the messages that are known. */
  version = 0;
  readonly #networks: ReadonlyMap<SlotsLayout, IndexedNetwork>;
  /** The networks that have a query. */
  readonly #queried: IndexedNetwork[] = [];
  readonly #slotMasks: WordMasks;
  readonly #queriesByFirstBit = new Map<number, MessageQuery>();
  #nextBit: number;
  /** Two are kept, because a search alternates between a state and its successors. */
  #latest: BuiltIndex;
  #previous: BuiltIndex;
  /** For `CURRENT` and `BEFORE`: the value of `#nextBit` when the index was written there. */
  readonly #writtenBits = new Int32Array(2);

  constructor(parts: readonly SentSlots[], stateWords: number) {
    this.parts = parts;
    this.firstWord = 2 * Math.ceil(stateWords / 2);
    this.#nextBit = 32 * this.firstWord;
    this.#networks = new Map(
      parts.map((part) => [part, { part, queries: new Map(), messages: new Map() }]),
    );
    this.#slotMasks = parts.flatMap(computeMasks);
    const createEmpty = () => ({
      version: -1,
      slotWords: new Int32Array(this.#slotMasks.length),
      words: new Int32Array(MAX_WORDS),
    });
    this.#latest = createEmpty();
    this.#previous = createEmpty();
  }

  /** The word after the index. It grows during the search. */
  get endWord(): number {
    return (this.#nextBit + 31) >>> 5;
  }

  covers(part: SlotsLayout): boolean {
    return this.#networks.has(part);
  }

  /** Writes the index of the current state. Call it before looking up a memo that reads it. */
  readonly update = (): void => this.updateAt(0);

  /** Writes the indexes of both states of the current step. */
  readonly updateStep = (): void => {
    this.updateAt(MAX_WORDS);
    this.updateAt(0);
  };

  updateAt(at: StateOffset): void {
    const words = this.#build(at === 0 ? CURRENT : BEFORE);
    for (let word = this.firstWord, end = this.endWord; word < end; word++)
      BOTH_STATES[at + word] = words[word];
    this.#writtenBits[at === 0 ? 0 : 1] = this.#nextBit;
  }

  /**
   * Returns the ranks of the messages that match a query, and traces the bits that say so. Returns
   * undefined if the index has no room for them. The caller must then read the slots.
   */
  read(query: MessageQuery, at: StateOffset): number[] | undefined {
    const blocks = this.#getBlocks(query);
    this.#writeNewBits(at);
    const store = at === 0 ? tracingStore : tracingBeforeStore;
    const found: number[] = [];
    for (const { firstBit, word, mask, ranks, overflowMask } of blocks) {
      const bits = store.read(word, 0, mask);
      for (let i = 0; i < ranks.length; i++)
        if (((bits >>> ((firstBit & 31) + i)) & 1) === 1) found.push(ranks[i]);
      if ((bits & overflowMask) === 0) return found;
    }
    return undefined;
  }

  /** Lists the reads that determine a query's answer in a state, as if that were at offset `at`. */
  listReads(query: MessageQuery, state: Int32Array, at: StateOffset): BitAccess[] {
    const blocks = this.#getBlocks(query);
    const words = this.#build(state);
    const reads: BitAccess[] = [];
    for (const { word, mask, overflowMask } of blocks) {
      reads.push({ word: at + word, mask, value: words[word] & mask });
      if ((words[word] & overflowMask) === 0) return reads;
    }
    for (const { word, mask } of computeMasks(query.part))
      reads.push({ word: at + word, mask, value: state[word] & mask });
    return reads;
  }

  /** Returns the query that a traced read belongs to, or undefined for bits of the state. */
  findQuery(word: number, mask: number): MessageQuery | undefined {
    return word < this.firstWord
      ? undefined
      : this.#queriesByFirstBit.get(32 * word + 31 - Math.clz32(mask & -mask));
  }

  /** Returns the bit of a query for one whole message, or undefined if the index has no room. */
  getBit(query: MessageQuery): number | undefined {
    return this.#getBlocks(query)[0]?.firstBit;
  }

  /** Lists the bits that a message sets, for the queries so far. Empty for another collection. */
  listBits(part: SlotsLayout, rank: number): readonly number[] {
    const network = this.#networks.get(part);
    return network === undefined ? [] : this.#getMessageBits(network, rank);
  }

  /** Leaves the other bits alone, because structural-sharing.ts edits them for its trace. */
  #writeNewBits(at: StateOffset): void {
    const side = at === 0 ? 0 : 1;
    const from = Math.max(this.#writtenBits[side], 32 * this.firstWord);
    if (from === this.#nextBit) return;
    const words = this.#build(at === 0 ? CURRENT : BEFORE);
    for (let word = from >>> 5; word < this.endWord; word++) {
      const mask = word === from >>> 5 ? -1 << (from & 31) : -1;
      BOTH_STATES[at + word] = (BOTH_STATES[at + word] & ~mask) | (words[word] & mask);
    }
    this.#writtenBits[side] = this.#nextBit;
  }

  /** Returns an array that holds a state's index from `firstWord` on, until the next call. */
  #build(state: Int32Array): Int32Array {
    if (this.#isBuiltFrom(this.#latest, state)) return this.#latest.words;
    const built = this.#previous;
    this.#previous = this.#latest;
    this.#latest = built;
    if (this.#isBuiltFrom(built, state)) return built.words;
    const { words, slotWords } = built;
    built.version = -1;
    for (let word = this.firstWord, end = this.endWord; word < end; word++) words[word] = 0;
    for (const network of this.#queried) {
      const { slots } = network.part;
      for (let slot = 0; slot < slots.length; slot++) {
        const member = readField(state, slots[slot][0]);
        if (member === 0) break;
        const bits = this.#getMessageBits(network, member - 1);
        for (let i = 0; i < bits.length; i++) words[bits[i] >>> 5] |= 1 << (bits[i] & 31);
      }
    }
    for (let i = 0; i < slotWords.length; i++)
      slotWords[i] = state[this.#slotMasks[i].word] & this.#slotMasks[i].mask;
    built.version = this.version;
    return words;
  }

  #isBuiltFrom({ version, slotWords }: BuiltIndex, state: Int32Array): boolean {
    if (version !== this.version) return false;
    for (let i = 0; i < slotWords.length; i++) {
      const { word, mask } = this.#slotMasks[i];
      if ((state[word] & mask) !== slotWords[i]) return false;
    }
    return true;
  }

  #getMessageBits({ messages, queries }: IndexedNetwork, rank: number): readonly number[] {
    const known = messages.get(rank);
    if (known !== undefined) return known;
    const bits: number[] = [];
    for (const [query, blocks] of queries)
      if (query.matches(rank)) bits.push(...this.#assignBits(query, blocks, rank));
    messages.set(rank, bits);
    return bits;
  }

  #getBlocks(query: MessageQuery): readonly Block[] {
    const network = this.#networks.get(query.part)!;
    const known = network.queries.get(query);
    if (known !== undefined) return known;
    const blocks: Block[] = [];
    if (network.queries.size === 0) this.#queried.push(network);
    network.queries.set(query, blocks);
    this.#addBlock(query, blocks);
    for (const [rank, bits] of network.messages)
      if (query.matches(rank)) bits.push(...this.#assignBits(query, blocks, rank));
    this.version++;
    return blocks;
  }

  /** Gives a message a free bit of a query. Returns it, after the overflow bits that lead to it. */
  #assignBits(query: MessageQuery, blocks: Block[], rank: number): number[] {
    const bits: number[] = [];
    for (let i = 0; i < blocks.length || this.#addBlock(query, blocks); i++) {
      const { firstBit, ranks, capacity } = blocks[i];
      bits.push(firstBit + ranks.length);
      if (ranks.length === capacity) continue;
      ranks.push(rank);
      break;
    }
    return bits;
  }

  /** Returns false if the index has no room, and then does so for this query from now on. */
  #addBlock(query: MessageQuery, blocks: Block[]): boolean {
    const remaining = blocks.reduce((count, { capacity }) => count - capacity, query.size);
    const width = Math.min(remaining, MAX_BLOCK_BITS, FIRST_BLOCK_BITS * 2 ** blocks.length);
    const next = this.#nextBit;
    const firstBit = (next & 31) + width > 32 ? (next | 31) + 1 : next;
    if (firstBit + width > 32 * MAX_WORDS) return false;
    const isLast = width === remaining;
    blocks.push({
      firstBit,
      word: firstBit >>> 5,
      mask: (2 ** width - 1) << (firstBit & 31),
      ranks: [],
      capacity: isLast ? width : width - 1,
      overflowMask: isLast ? 0 : 1 << ((firstBit + width - 1) & 31),
    });
    this.#queriesByFirstBit.set(firstBit, query);
    this.#nextBit = firstBit + width;
    return true;
  }
}
