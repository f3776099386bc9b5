// Sets, sent messages and bags over sorted slots: what guards read and effects write.
import type { NetworkSchema } from "../../../../model/schema/schema.ts";
import { findMissingField, findUnknownField } from "../../../../model/schema/type-check.ts";
import { createCodec } from "../encoding/codec.ts";
import { SpecRuleError } from "../encoding/errors.ts";
import type { SlotsLayout } from "../encoding/layout.ts";
import { LOSSES } from "../encoding/losses.ts";
import { type WordStore } from "../encoding/words.ts";
import { tracingStore } from "../tracer.ts";
import { createSlots, type Slots, TracedSlots } from "./slots.ts";
import { specialize } from "./specialize.ts";
import { wrapCollection } from "./strict-objects.ts";

type Message = Readonly<Record<string, unknown>>;
type MemberPredicate = (value: unknown) => boolean;
/** What says of a message whether it has the values that a query gives; refuses a query by what no such message has. */
export type QueryCompiler = (query: Message) => (message: Message) => boolean;

const defineSlotsClasses = (Refused: typeof SpecRuleError) => {
  /** As in the reference engine, whose words are told. */
  const isTrue = (answer: unknown): boolean => {
    if (answer === true || answer === false) return answer;
    throw new Refused("a predicate that says neither true nor false");
  };
  class SlotsView {
    #slots: Slots;
    #matcherOf: QueryCompiler;
    #isMessage: (value: unknown) => boolean;
    #overflow: () => void;
    constructor(
      slots: Slots,
      matcherOf: QueryCompiler,
      isMessage: (value: unknown) => boolean,
      overflow: () => void,
    ) {
      this.#slots = slots;
      this.#matcherOf = matcherOf;
      this.#isMessage = isMessage;
      this.#overflow = overflow;
    }
    get size(): number {
      return this.#slots.total;
    }
    has(value: unknown): boolean {
      if (this.#slots.find(value) >= 0) return true;
      if (!this.#isMessage(value)) throw new Refused("a question for what is no message");
      return false;
    }
    copies(value: unknown): number {
      const place = this.#slots.find(value);
      return place < 0 ? 0 : this.#slots.copiesAt(place);
    }
    members(): unknown[] {
      const members: unknown[] = [];
      for (let i = 0, n = this.#slots.distinct; i < n; i++) members.push(this.#slots.valueAt(i));
      return members;
    }
    some(holds: MemberPredicate): boolean {
      for (let i = 0, n = this.#slots.distinct; i < n; i++)
        if (isTrue(holds(this.#slots.valueAt(i)))) return true;
      return false;
    }
    every(holds: MemberPredicate): boolean {
      for (let i = 0, n = this.#slots.distinct; i < n; i++)
        if (!isTrue(holds(this.#slots.valueAt(i)))) return false;
      return true;
    }
    filter(keep: MemberPredicate): unknown[] {
      return this.members().filter((value) => isTrue(keep(value)));
    }
    count(keep: MemberPredicate): number {
      return this.members().filter((value) => isTrue(keep(value))).length;
    }
    where(query: Message): unknown[] {
      const matches = this.#matcherOf(query);
      const found: unknown[] = [];
      for (let i = 0, n = this.#slots.distinct; i < n; i++) {
        const message = this.#slots.valueAt(i) as Message;
        if (matches(message)) found.push(message);
      }
      return found;
    }
    [Symbol.iterator](): IterableIterator<unknown> {
      return this.members()[Symbol.iterator]();
    }
    protected put(value: unknown): void {
      if (!this.#slots.put(value)) this.#overflow();
    }
    protected take(value: unknown): boolean {
      return this.#slots.take(value);
    }
    protected empty(): void {
      this.#slots.clear();
    }
  }
  class SlotsDraft extends SlotsView {
    add(value: unknown): void {
      this.put(value);
    }
    remove(value: unknown): void {
      this.take(value);
    }
    clear(): void {
      this.empty();
    }
    assign(values: Iterable<unknown>): void {
      const members = [...values];
      this.empty();
      for (const member of members) this.put(member);
    }
    send(message: unknown): void {
      this.put(message);
    }
    consume(message: unknown): void {
      if (!this.take(message)) throw new Refused("a message that is not in flight");
    }
    reply(request: Message, response: Message): void {
      this.consume(request);
      this.put({ ...response, from: request.to, to: request.from });
    }
  }
  return { SlotsView, SlotsDraft };
};

/** Fields are compared by rank, since a query may give a literal. */
export const createQueryCompiler = (schema: NetworkSchema): QueryCompiler => {
  const codecs = Object.fromEntries(
    Object.entries(schema.shapes).map(([tag, fields]) => [
      tag,
      Object.fromEntries(
        Object.entries(fields).map(([name, field]) => [name, createCodec(field)!]),
      ),
    ]),
  );
  const same = (tag: string, name: string, one: unknown, other: unknown) => {
    if (typeof one !== "object" || typeof other !== "object" || one === null || other === null)
      return false;
    const left: number[] = [];
    const right: number[] = [];
    const codec = codecs[tag][name];
    return (
      codec.split(one, left, 0) &&
      codec.split(other, right, 0) &&
      left.every((rank, i) => rank === right[i])
    );
  };
  return (query) => {
    if (findUnknownField(schema.shapes, query) !== undefined)
      throw new SpecRuleError("a query by what no such message has");
    const type = query.type as string;
    return (message) => {
      if (message.type !== type) return false;
      for (const name in query) {
        const value = query[name];
        if (
          value !== undefined &&
          message[name] !== value &&
          !same(type, name, message[name], value)
        )
          return false;
      }
      return true;
    };
  };
};

/** The view and the draft of a set or a network kept in slots, over a store. */
export const createSlotsAccessors = (
  place: SlotsLayout,
  store: WordStore,
): { readonly view: object; readonly draft: object } => {
  const { schema } = place;
  const { slots: plain, shape } = createSlots(place, store);
  const slots = store === tracingStore ? new TracedSlots(place, plain) : plain;
  const { SlotsView, SlotsDraft } = specialize(`${shape} faces`, defineSlotsClasses, SpecRuleError);
  const isNetwork = schema.kind === "network";
  const matches: QueryCompiler = isNetwork ? createQueryCompiler(schema) : () => () => true;
  const isMessage = (value: unknown) =>
    !isNetwork || findMissingField(schema.shapes, value) === undefined;
  const overflow = () => {
    if (!isNetwork || schema.whenFull !== "loseNewest") throw new SpecRuleError("full");
    LOSSES.add(schema);
  };
  return {
    view: wrapCollection(new SlotsView(slots, matches, isMessage, overflow), schema),
    draft: wrapCollection(new SlotsDraft(slots, matches, isMessage, overflow), schema),
  };
};
