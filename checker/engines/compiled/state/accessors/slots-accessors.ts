// The view and draft of a set or an unordered network that is stored in sorted slots.

import { addressReply } from "../../../../model/schema/endpoints.ts";
import type { NetworkSchema } from "../../../../model/schema/schema.ts";
import { findMissingField } from "../../../../model/schema/type-check.ts";
import { SpecRuleError } from "../encoding/errors.ts";
import type { SlotsLayout } from "../encoding/layout.ts";
import { LOSSES } from "../encoding/losses.ts";
import type { WordStore } from "../encoding/words.ts";
import { tracingStore } from "../tracer.ts";
import { isSentSlots } from "./message-query.ts";
import type { QueryFinder } from "./quantifier-queries.ts";
import { createQueryCompiler, type QueryCompiler } from "./query-compiler.ts";
import { createSentLookups, type SentLookups } from "./sent-lookups.ts";
import { createSlots, type Slots, TracedSlots } from "./slots.ts";
import { specialize } from "./specialize.ts";
import { wrapCollection } from "./strict-objects.ts";

type Message = Readonly<Record<string, unknown>>;
type ReplyAddresser = (request: Message, response: Message) => Message;
type MemberPredicate = (value: unknown) => boolean;

/** Called through `specialize`, so it may refer only to its arguments. */
const defineSlotsClasses = (RuleError: typeof SpecRuleError) => {
  /** Rejects other results than booleans, as the reference engine does. */
  const requireBoolean = (answer: unknown): boolean => {
    if (answer === true || answer === false) return answer;
    throw new RuleError("a predicate returned something other than true or false");
  };
  class SlotsView {
    #slots: Slots;
    #compileQuery: QueryCompiler;
    #isMessage: (value: unknown) => boolean;
    #overflow: () => void;
    #lookups: SentLookups | undefined;
    #findQueries: QueryFinder | undefined;
    constructor(
      slots: Slots,
      compileQuery: QueryCompiler,
      isMessage: (value: unknown) => boolean,
      overflow: () => void,
      lookups: SentLookups | undefined,
    ) {
      this.#slots = slots;
      this.#compileQuery = compileQuery;
      this.#isMessage = isMessage;
      this.#overflow = overflow;
      this.#lookups = lookups;
      this.#findQueries = lookups?.findQueries;
    }
    get size(): number {
      return this.#slots.total;
    }
    has(value: unknown): boolean {
      const isSent = this.#lookups?.has(value);
      if (isSent !== undefined) return isSent;
      if (this.#slots.find(value) >= 0) return true;
      if (!this.#isMessage(value))
        throw new RuleError("the argument of has() is not a whole message");
      return false;
    }
    copies(value: unknown): number {
      const slot = this.#slots.find(value);
      return slot < 0 ? 0 : this.#slots.copiesAt(slot);
    }
    /** Lists each member once, as a parameter takes them. */
    members(): unknown[] {
      const members: unknown[] = [];
      for (let i = 0, n = this.#slots.distinct; i < n; i++) members.push(this.#slots.valueAt(i));
      return members;
    }
    /** Lists the members, with a message repeated for each copy. */
    #listAll(): unknown[] {
      const all: unknown[] = [];
      for (let i = 0, n = this.#slots.distinct; i < n; i++)
        this.#pushCopies(all, i, this.#slots.valueAt(i));
      return all;
    }
    #pushCopies(list: unknown[], slot: number, value: unknown): void {
      for (let copies = this.#slots.copiesAt(slot); copies > 0; copies--) list.push(value);
    }
    /** Lists the sent messages that can affect a quantifier, if a trace can tell them apart. */
    #listRelevant(holds: MemberPredicate, neutral: boolean): unknown[] | undefined {
      return this.#findQueries?.(holds, neutral)?.flatMap((query) => this.where(query));
    }
    /** In an effect, a predicate may change the collection. It is still asked about the old members. */
    #takeSnapshot(): unknown[] | undefined {
      return this instanceof SlotsDraft ? this.#listAll() : undefined;
    }
    some(holds: MemberPredicate): boolean {
      const relevant = this.#listRelevant(holds, false) ?? this.#takeSnapshot();
      if (relevant !== undefined) return relevant.some((value) => requireBoolean(holds(value)));
      for (let i = 0, n = this.#slots.distinct; i < n; i++)
        for (let copies = this.#slots.copiesAt(i); copies > 0; copies--)
          if (requireBoolean(holds(this.#slots.valueAt(i)))) return true;
      return false;
    }
    every(holds: MemberPredicate): boolean {
      const relevant = this.#listRelevant(holds, true) ?? this.#takeSnapshot();
      if (relevant !== undefined) return relevant.every((value) => requireBoolean(holds(value)));
      for (let i = 0, n = this.#slots.distinct; i < n; i++)
        for (let copies = this.#slots.copiesAt(i); copies > 0; copies--)
          if (!requireBoolean(holds(this.#slots.valueAt(i)))) return false;
      return true;
    }
    filter(keep: MemberPredicate): unknown[] {
      const members = this.#listRelevant(keep, false) ?? this.#listAll();
      return members.filter((value) => requireBoolean(keep(value)));
    }
    count(keep: MemberPredicate): number {
      return this.filter(keep).length;
    }
    where(query: Message): unknown[] {
      const sent = this.#lookups?.where(query);
      if (sent !== undefined) return sent;
      const matches = this.#compileQuery(query);
      const found: unknown[] = [];
      for (let i = 0, n = this.#slots.distinct; i < n; i++) {
        const message = this.#slots.valueAt(i) as Message;
        if (matches(message)) this.#pushCopies(found, i, message);
      }
      return found;
    }
    [Symbol.iterator](): IterableIterator<unknown> {
      return this.#listAll()[Symbol.iterator]();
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
    #address: ReplyAddresser;
    constructor(address: ReplyAddresser, ...view: ConstructorParameters<typeof SlotsView>) {
      super(...view);
      this.#address = address;
    }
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
      if (!this.take(message)) throw new RuleError("the consumed message is not in flight");
    }
    reply(request: Message, response: Message): void {
      this.consume(request);
      this.put(this.#address(request, response));
    }
  }
  return { SlotsView, SlotsDraft };
};

/** The view and the draft of a set or a network kept in slots, over a store. */
export const createSlotsAccessors = (
  part: SlotsLayout,
  store: WordStore,
): { readonly view: object; readonly draft: object } => {
  const { schema } = part;
  const { slots: untraced, shape } = createSlots(part, store);
  const slots = store === tracingStore ? new TracedSlots(part, untraced) : untraced;
  const { SlotsView, SlotsDraft } = specialize(
    `${shape} accessors`,
    defineSlotsClasses,
    SpecRuleError,
  );
  const isNetwork = schema.kind === "network";
  const matches: QueryCompiler = isNetwork ? createQueryCompiler(schema) : () => () => true;
  const isMessage = (value: unknown) =>
    !isNetwork || findMissingField(schema.shapes, value) === undefined;
  const overflow = () => {
    if (!isNetwork || schema.whenFull !== "loseNewest")
      throw new SpecRuleError("the set or network is full");
    LOSSES.add(schema);
  };
  const address: ReplyAddresser = (request, response) =>
    addressReply(schema as NetworkSchema, request, response);
  const lookups = isSentSlots(part) ? createSentLookups(part, store, untraced) : undefined;
  return {
    view: wrapCollection(new SlotsView(slots, matches, isMessage, overflow, lookups), schema),
    draft: wrapCollection(
      new SlotsDraft(address, slots, matches, isMessage, overflow, lookups),
      schema,
    ),
  };
};
