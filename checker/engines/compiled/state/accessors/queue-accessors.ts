import { findMissingField } from "../../../../model/schema/type-check.ts";
import { readField, readFrom, writeTo } from "../encoding/bit-fields.ts";
import { SpecRuleError } from "../encoding/errors.ts";
import type { QueuesLayout } from "../encoding/layout.ts";
import { LOSSES } from "../encoding/losses.ts";
import { CURRENT, type WordStore } from "../encoding/words.ts";
import type { Slots } from "./slots.ts";
import { createQueryCompiler, type QueryCompiler } from "./slots-accessors.ts";
import { wrapCollection } from "./strict-objects.ts";

// Ordered networks: a queue from each process to each other, what guards read and effects write.

type Message = Readonly<Record<string, unknown>>;
type MemberPredicate = (value: unknown) => boolean;
type Row = readonly number[];

/** As in the reference engine, whose words are told. */
const requireBoolean = (answer: unknown): boolean => {
  if (answer === true || answer === false) return answer;
  throw new SpecRuleError("a predicate that says neither true nor false");
};

const areRowsEqual = (one: Row, other: Row): boolean => one.every((rank, i) => rank === other[i]);

class QueuesView {
  readonly #place: QueuesLayout;
  readonly #store: WordStore;
  readonly #matcherOf: QueryCompiler;
  constructor(place: QueuesLayout, store: WordStore) {
    this.#place = place;
    this.#store = store;
    this.#matcherOf = createQueryCompiler(place.schema);
  }
  protected queueOf(message: Message): number {
    const { values } = this.#place.schema.between!;
    const from = values.indexOf(message.from);
    const to = values.indexOf(message.to);
    return from < 0 || to < 0 ? -1 : from * values.length + to;
  }
  /** The queues between these processes, or between any where one is not given. */
  #queuesBetween({ from, to }: Message): number[] {
    const { values } = this.#place.schema.between!;
    const senders = from === undefined ? values.map((_, i) => i) : [values.indexOf(from)];
    const receivers = to === undefined ? values.map((_, i) => i) : [values.indexOf(to)];
    return senders
      .flatMap((sender) =>
        receivers.map((receiver) =>
          sender < 0 || receiver < 0 ? -1 : sender * values.length + receiver,
        ),
      )
      .filter((queue) => queue >= 0);
  }
  protected lengthOf(queue: number): number {
    return readFrom(this.#store, this.#place.queues[queue].length);
  }
  protected rowAt(queue: number, i: number): number[] {
    const { queues, encoding: queued } = this.#place;
    return queues[queue].items[i].map((field) =>
      queued.toRank(queue, readFrom(this.#store, field)),
    );
  }
  protected rows(queue: number): number[][] {
    return Array.from({ length: this.lengthOf(queue) }, (_, i) => this.rowAt(queue, i));
  }
  protected messageOf(row: Row): Message {
    return this.#place.codec.join(row, 0) as Message;
  }
  /** Puts a message behind the others; nothing else of the queue matters to that. */
  protected push(queue: number, row: Row): void {
    const { length, items } = this.#place.queues[queue];
    const size = this.lengthOf(queue);
    if (size === items.length) {
      if (this.#place.schema.whenFull !== "loseNewest") throw new SpecRuleError("full");
      LOSSES.add(this.#place.schema);
      return;
    }
    this.#write(queue, size, row);
    writeTo(this.#store, length, size + 1);
  }
  protected shift(queue: number): void {
    const rows = this.rows(queue);
    for (let i = 0; i < rows.length; i++) this.#write(queue, i, rows[i + 1]);
    writeTo(this.#store, this.#place.queues[queue].length, rows.length - 1);
  }
  /** Behind the last message stand zeros. */
  #write(queue: number, i: number, row: Row | undefined): void {
    this.#place.queues[queue].items[i].forEach((field, part) => {
      writeTo(this.#store, field, row === undefined ? 0 : this.#place.encoding.toStored(row[part]));
    });
  }
  protected rowOf(message: unknown): number[] | undefined {
    const row: number[] = [];
    return this.#place.codec.split(message, row, 0) ? row : undefined;
  }
  /** All messages, queue after queue. */
  members(): Message[] {
    return this.#place.queues.flatMap((_, queue) =>
      this.rows(queue).map((row) => this.messageOf(row)),
    );
  }
  /** The messages that can be received. */
  heads(): Message[] {
    return this.#place.queues.flatMap((_, queue) =>
      this.lengthOf(queue) > 0 ? [this.messageOf(this.rowAt(queue, 0))] : [],
    );
  }
  get size(): number {
    return this.#place.queues.reduce((sum, _, queue) => sum + this.lengthOf(queue), 0);
  }
  copies(message: Message): number {
    const queue = this.queueOf(message);
    const wanted = this.rowOf(message);
    if (queue < 0 || !wanted) return 0;
    return this.rows(queue).filter((row) => areRowsEqual(row, wanted)).length;
  }
  has(message: Message): boolean {
    if (this.copies(message) > 0) return true;
    if (findMissingField(this.#place.schema.shapes, message) !== undefined)
      throw new SpecRuleError("a question for what is no message");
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
  /** Each message once, however often it is in its queue. */
  where(query: Message): Message[] {
    const matches = this.#matcherOf(query);
    const isFirst = (row: Row, i: number, rows: readonly Row[]) =>
      rows.findIndex((other) => areRowsEqual(other, row)) === i;
    return this.#queuesBetween(query)
      .flatMap((queue) => this.rows(queue).filter(isFirst))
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
    if (!row) throw new SpecRuleError("a message outside its domain");
    this.push(this.queueOf(message), row);
  }
  consume(message: Message): void {
    const queue = this.queueOf(message);
    const wanted = this.rowOf(message);
    if (
      queue < 0 ||
      !wanted ||
      this.lengthOf(queue) === 0 ||
      !areRowsEqual(this.rowAt(queue, 0), wanted)
    )
      throw new SpecRuleError("a message that is not the first of its queue");
    this.shift(queue);
  }
  reply(request: Message, response: Message): void {
    this.consume(request);
    this.send({ ...response, from: request.to, to: request.from });
  }
}

/** The view and the draft of an ordered network, over a store. */
export const createQueuesAccessors = (
  place: QueuesLayout,
  store: WordStore,
): { readonly view: object; readonly draft: object } => ({
  view: wrapCollection(new QueuesView(place, store), place.schema),
  draft: wrapCollection(new QueuesDraft(place, store), place.schema),
});

/** Messages that can be received in the state at hand, by rank; -1 behind the last. The first is to be asked for first. */
export type ReceivableMessages = Required<Pick<Slots, "rankAt">>;

/** The first messages of an ordered network's queues, in the order of these. */
export class QueueHeads implements ReceivableMessages {
  readonly #place: QueuesLayout;
  readonly #ranks: Int32Array;
  #count = 0;

  constructor(place: QueuesLayout) {
    this.#place = place;
    this.#ranks = new Int32Array(place.queues.length);
  }

  rankAt(place: number): number {
    if (place === 0) this.#read();
    return place < this.#count ? this.#ranks[place] : -1;
  }

  #read(): void {
    this.#count = 0;
    const { queues, encoding: queued } = this.#place;
    for (let queue = 0; queue < queues.length; queue++) {
      const { length, items } = queues[queue];
      if (readField(CURRENT, length) > 0)
        this.#ranks[this.#count++] = queued.toRank(queue, readField(CURRENT, items[0][0]));
    }
  }
}
