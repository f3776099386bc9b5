// The view and draft of an ordered network, which has a FIFO queue for each pair of processes.

import {
  addressReply,
  type Endpoint,
  findChannel,
  listChannels,
} from "../../../../model/schema/endpoints.ts";
import { findMissingField } from "../../../../model/schema/type-check.ts";
import { readField, readFrom, writeTo } from "../encoding/bit-fields.ts";
import { SpecRuleError } from "../encoding/errors.ts";
import type { QueuesLayout } from "../encoding/layout.ts";
import { LOSSES } from "../encoding/losses.ts";
import { CURRENT, type WordStore } from "../encoding/words.ts";
import { createQueryCompiler, type QueryCompiler } from "./query-compiler.ts";
import type { Slots } from "./slots.ts";
import { wrapCollection } from "./strict-objects.ts";

type Message = Readonly<Record<string, unknown>>;
type MemberPredicate = (value: unknown) => boolean;
/** The ranks of a message's components. */
type Row = readonly number[];

/** Rejects other results than booleans, as the reference engine does. */
const requireBoolean = (answer: unknown): boolean => {
  if (answer === true || answer === false) return answer;
  throw new SpecRuleError("a predicate returned something other than true or false");
};

const areRowsEqual = (a: Row, other: Row): boolean => a.every((rank, i) => rank === other[i]);

class QueuesView {
  readonly #part: QueuesLayout;
  readonly #store: WordStore;
  readonly #compileQuery: QueryCompiler;
  constructor(part: QueuesLayout, store: WordStore) {
    this.#part = part;
    this.#store = store;
    this.#compileQuery = createQueryCompiler(part.schema);
  }
  protected queueOf(message: Message): number {
    return findChannel(this.#part.schema, message);
  }
  /** Lists the queues from `from` to `to`. An omitted process matches all processes. */
  #queuesBetween({ from, to }: Message): number[] {
    const matches = ({ value }: Endpoint, wanted: unknown) =>
      wanted === undefined || wanted === value;
    return listChannels(this.#part.schema).flatMap((channel, queue) =>
      matches(channel.from, from) && matches(channel.to, to) ? [queue] : [],
    );
  }
  protected addressReply(request: Message, response: Message): Message {
    return addressReply(this.#part.schema, request, response);
  }
  protected lengthOf(queue: number): number {
    return readFrom(this.#store, this.#part.queues[queue].length);
  }
  protected rowAt(queue: number, i: number): number[] {
    const { queues, encoding } = this.#part;
    return queues[queue].items[i].map((field) =>
      encoding.toRank(queue, readFrom(this.#store, field)),
    );
  }
  protected rows(queue: number): number[][] {
    return Array.from({ length: this.lengthOf(queue) }, (_, i) => this.rowAt(queue, i));
  }
  protected messageOf(row: Row): Message {
    return this.#part.codec.join(row, 0) as Message;
  }
  /** Appends a message. It reads only the queue's length, so a memo depends on nothing else. */
  protected push(queue: number, row: Row): void {
    const { length, items } = this.#part.queues[queue];
    const size = this.lengthOf(queue);
    if (size === items.length) {
      if (this.#part.schema.whenFull !== "loseNewest") throw new SpecRuleError("the queue is full");
      LOSSES.add(this.#part.schema);
      return;
    }
    this.#write(queue, size, row);
    writeTo(this.#store, length, size + 1);
  }
  protected shift(queue: number): void {
    const rows = this.rows(queue);
    for (let i = 0; i < rows.length; i++) this.#write(queue, i, rows[i + 1]);
    writeTo(this.#store, this.#part.queues[queue].length, rows.length - 1);
  }
  /** Writes position `i` of a queue. Without a row it writes zeros, as unused positions need. */
  #write(queue: number, i: number, row: Row | undefined): void {
    this.#part.queues[queue].items[i].forEach((field, component) => {
      writeTo(
        this.#store,
        field,
        row === undefined ? 0 : this.#part.encoding.toStored(row[component]),
      );
    });
  }
  protected rowOf(message: unknown): number[] | undefined {
    const row: number[] = [];
    return this.#part.codec.split(message, row, 0) ? row : undefined;
  }
  /** All messages, queue after queue. */
  members(): Message[] {
    return this.#part.queues.flatMap((_, queue) =>
      this.rows(queue).map((row) => this.messageOf(row)),
    );
  }
  /** The messages that can be received. */
  heads(): Message[] {
    return this.#part.queues.flatMap((_, queue) =>
      this.lengthOf(queue) > 0 ? [this.messageOf(this.rowAt(queue, 0))] : [],
    );
  }
  get size(): number {
    return this.#part.queues.reduce((sum, _, queue) => sum + this.lengthOf(queue), 0);
  }
  copies(message: Message): number {
    const queue = this.queueOf(message);
    const target = this.rowOf(message);
    if (queue < 0 || !target) return 0;
    return this.rows(queue).filter((row) => areRowsEqual(row, target)).length;
  }
  has(message: Message): boolean {
    if (this.copies(message) > 0) return true;
    if (findMissingField(this.#part.schema.shapes, message) !== undefined)
      throw new SpecRuleError("the argument of has() is not a whole message");
    return false;
  }
  some(holds: MemberPredicate): boolean {
    return this.members().some((message) => requireBoolean(holds(message)));
  }
  every(holds: MemberPredicate): boolean {
    return this.members().every((message) => requireBoolean(holds(message)));
  }
  filter(keep: MemberPredicate): Message[] {
    return this.members().filter((message) => requireBoolean(keep(message)));
  }
  count(keep: MemberPredicate): number {
    return this.filter(keep).length;
  }
  where(query: Message): Message[] {
    const matches = this.#compileQuery(query);
    return this.#queuesBetween(query)
      .flatMap((queue) => this.rows(queue))
      .map((row) => this.messageOf(row))
      .filter(matches);
  }
  [Symbol.iterator](): IterableIterator<Message> {
    return this.members()[Symbol.iterator]();
  }
}

class QueuesDraft extends QueuesView {
  send(message: Message): void {
    const row = this.rowOf(message);
    if (!row) throw new SpecRuleError("the sent message is outside its domain");
    this.push(this.queueOf(message), row);
  }
  consume(message: Message): void {
    const queue = this.queueOf(message);
    const target = this.rowOf(message);
    if (
      queue < 0 ||
      !target ||
      this.lengthOf(queue) === 0 ||
      !areRowsEqual(this.rowAt(queue, 0), target)
    )
      throw new SpecRuleError("the consumed message is not the first of its queue");
    this.shift(queue);
  }
  reply(request: Message, response: Message): void {
    this.consume(request);
    this.send(this.addressReply(request, response));
  }
}

/** The view and the draft of an ordered network, over a store. */
export const createQueuesAccessors = (
  part: QueuesLayout,
  store: WordStore,
): { readonly view: object; readonly draft: object } => ({
  view: wrapCollection(new QueuesView(part, store), part.schema),
  draft: wrapCollection(new QueuesDraft(part, store), part.schema),
});

/**
 * The ranks of the messages that can be received in the current state. `rankAt` returns -1 after
 * the last. An iteration must start at index 0, which is when `QueueHeads` reads the state.
 */
export type ReceivableMessages = Required<Pick<Slots, "rankAt">>;

/** The first message of each non-empty queue, in the order of the queues. */
export class QueueHeads implements ReceivableMessages {
  readonly #part: QueuesLayout;
  readonly #ranks: Int32Array;
  #count = 0;

  constructor(part: QueuesLayout) {
    this.#part = part;
    this.#ranks = new Int32Array(part.queues.length);
  }

  rankAt(index: number): number {
    if (index === 0) this.#read();
    return index < this.#count ? this.#ranks[index] : -1;
  }

  #read(): void {
    this.#count = 0;
    const { queues, encoding } = this.#part;
    for (let queue = 0; queue < queues.length; queue++) {
      const { length, items } = queues[queue];
      if (readField(CURRENT, length) > 0)
        this.#ranks[this.#count++] = encoding.toRank(queue, readField(CURRENT, items[0][0]));
    }
  }
}
