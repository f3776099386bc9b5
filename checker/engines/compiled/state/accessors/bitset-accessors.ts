// Sets and sent messages as one bit for each possible member: what guards read and effects write.
import type { Schema } from "../../../../model/schema/schema.ts";
import { findMissingField } from "../../../../model/schema/type-check.ts";
import { type Codec, createCodec } from "../encoding/codec.ts";
import { SpecRuleError } from "../encoding/errors.ts";
import type { BitsetLayout } from "../encoding/layout.ts";
import type { WordStore } from "../encoding/words.ts";
import { compileRank, type RankFunction, RankSource } from "./rank-source.ts";
import { getId, specialize } from "./specialize.ts";
import { wrapCollection } from "./strict-objects.ts";

// Queries by fields over messages kept as bits: one plan for each query that was ever made, which remembers its last answer.

type Shapes = Readonly<Record<string, Readonly<Record<string, Schema>>>>;

/** The words that hold the messages asked for, each with the bits that count, and what was found in them the last time. */
export interface QueryPlan {
  readonly words: Int32Array;
  readonly masks: Int32Array;
  readonly last: Int32Array;
  found: readonly unknown[];
}
/** What a query by a type or a field that there is not gives in place of a number. */
export const UNKNOWN_FIELD = -2;
/** A number for the type and the fields that a query gives, -1 when nothing can match, or UNKNOWN_FIELD. */
type QueryKeyFunction = (query: unknown, p: readonly number[], c: readonly Codec[]) => number;

export interface QueryPlanner {
  readonly plans: Map<number, QueryPlan>;
  readonly sizes: readonly number[];
  readonly codecs: readonly Codec[];
  readonly keyOf: QueryKeyFunction;
  /** The plan of a query that was not made before, given its number. */
  plan(query: Readonly<Record<string, unknown>>, number: number): QueryPlan;
}

/** Mixed radix over the fields: zero when a field is left out, else one more than the rank of its value. */
const queryKeySource = (shapes: Shapes, source: RankSource): string => {
  let base = 0;
  const cases = Object.entries(shapes).map(([tag, fields]) => {
    const start = source.size(base);
    let combinations = 1;
    const steps = Object.entries(fields).map(([name, schema]) => {
      const value = `query[${JSON.stringify(name)}]`;
      const rank = source.variable();
      const choices = createCodec(schema)!.sizes[0] + 1;
      combinations *= choices;
      const given = `if (${value} !== undefined) { ${source.statements(schema, value, rank, "return -1;")} number += ${rank} + 1; }`;
      return `number *= ${source.size(choices)}; ${given}`;
    });
    base += combinations;
    const known = ["type", ...Object.keys(fields)]
      .map((name) => `case ${JSON.stringify(name)}:`)
      .join(" ");
    const refused = `for (const name in query) switch (name) { ${known} continue; default: if (query[name] !== undefined) return ${UNKNOWN_FIELD}; }`;
    return `case ${JSON.stringify(tag)}: ${refused} ${steps.join("\n")} return ${start} + number;`;
  });
  return `let number = 0; switch (query.type) { ${cases.join("\n")} default: return ${UNKNOWN_FIELD}; }`;
};

const compiled = new Map<string, QueryKeyFunction>();

export const createQueryPlanner = (
  shapes: Shapes,
  codec: Codec,
  firstBit: number,
): QueryPlanner => {
  const source = new RankSource();
  const text = queryKeySource(shapes, source);
  let select = compiled.get(text);
  if (!select) {
    select = new Function("query", "p", "c", `"use strict"; ${text}`) as QueryKeyFunction;
    compiled.set(text, select);
  }
  const plans = new Map<number, QueryPlan>();

  const matches = (
    message: Readonly<Record<string, unknown>>,
    query: Readonly<Record<string, unknown>>,
  ) =>
    message.type === query.type &&
    Object.entries(shapes[query.type as string]).every(([name, schema]) => {
      const of = createCodec(schema)!;
      return query[name] === undefined || of.rank(message[name]) === of.rank(query[name]);
    });
  const plan: QueryPlanner["plan"] = (query, number) => {
    const masks = new Map<number, number>();
    for (let rank = 0; rank < codec.sizes[0]; rank++) {
      if (!matches(codec.unrank(rank) as Readonly<Record<string, unknown>>, query)) continue;
      const bit = firstBit + rank;
      masks.set(bit >>> 5, (masks.get(bit >>> 5) ?? 0) | (1 << (bit & 31)));
    }
    const made = {
      words: Int32Array.from(masks.keys()),
      masks: Int32Array.from(masks.values()),
      last: new Int32Array(masks.size),
      found: Object.freeze([]),
    };
    plans.set(number, made);
    return made;
  };
  return { plans, sizes: source.sizes, codecs: source.codecs, keyOf: select, plan };
};

/** What a face of bits is made from; shared by the view and the draft. */
interface BitsetConfig {
  readonly firstBit: number;
  readonly size: number;
  readonly sizes: readonly number[];
  readonly codecs: readonly Codec[];
  readonly unrank: (rank: number) => unknown;
  readonly queries: QueryPlanner | undefined;
  /** Of a network: whether the value has a known type and all its fields. */
  readonly isMessage: ((value: unknown) => boolean) | undefined;
  readonly atMost: number;
}

type MemberPredicate = (value: unknown) => boolean;

/** The classes over one store; every free name is an argument, as `fresh` asks. */
const defineBitsetClasses = (
  store: WordStore,
  rank: RankFunction,
  Refused: typeof SpecRuleError,
  select: QueryPlanner["keyOf"] | undefined,
  unknown: typeof UNKNOWN_FIELD,
) => {
  /** As in the reference engine, whose words are told. */
  const isTrue = (answer: unknown): boolean => {
    if (answer === true || answer === false) return answer;
    throw new Refused("a predicate that says neither true nor false");
  };
  class BitsView {
    #first: number;
    #size: number;
    #p: readonly number[];
    #c: readonly Codec[];
    #unrank: (rank: number) => unknown;
    #known: unknown[];
    #queries: QueryPlanner | undefined;
    #isMessage: BitsetConfig["isMessage"];
    protected atMost: number;
    constructor({
      firstBit,
      size,
      sizes,
      codecs,
      unrank,
      queries,
      isMessage,
      atMost,
    }: BitsetConfig) {
      this.#first = firstBit;
      this.#size = size;
      this.#p = sizes;
      this.#c = codecs;
      this.#unrank = unrank;
      this.#known = new Array(size).fill(undefined);
      this.#queries = queries;
      this.#isMessage = isMessage;
      this.atMost = atMost;
    }
    protected bit(value: unknown): number {
      const at = rank(value, this.#p, this.#c);
      return at < 0 ? -1 : this.#first + at;
    }
    has(value: unknown): boolean {
      const at = rank(value, this.#p, this.#c) + this.#first;
      if (at >= this.#first) return store.read(at >>> 5, at & 31, 1) === 1;
      if (this.#isMessage !== undefined && !this.#isMessage(value))
        throw new Refused("a question for what is no message");
      return false;
    }
    get size(): number {
      let count = 0;
      for (let word = this.#first >>> 5; word << 5 < this.#first + this.#size; word++) {
        for (let bits = this.#word(word); bits !== 0; bits &= bits - 1) count++;
      }
      return count;
    }
    /** The bits of one word that are this set's. */
    #word(word: number): number {
      let mask = -1;
      const low = this.#first - (word << 5);
      if (low > 0) mask &= -1 << low;
      const high = this.#first + this.#size - (word << 5);
      if (high < 32) mask &= (1 << high) - 1;
      return store.read(word, 0, mask);
    }
    #member(index: number): unknown {
      return (this.#known[index] ??= this.#unrank(index));
    }
    members(): unknown[] {
      const members: unknown[] = [];
      for (let word = this.#first >>> 5; word << 5 < this.#first + this.#size; word++) {
        for (let bits = this.#word(word); bits !== 0; bits &= bits - 1) {
          members.push(this.#member((word << 5) + 31 - Math.clz32(bits & -bits) - this.#first));
        }
      }
      return members;
    }
    some(holds: MemberPredicate): boolean {
      for (let word = this.#first >>> 5; word << 5 < this.#first + this.#size; word++) {
        for (let bits = this.#word(word); bits !== 0; bits &= bits - 1) {
          if (
            isTrue(holds(this.#member((word << 5) + 31 - Math.clz32(bits & -bits) - this.#first)))
          )
            return true;
        }
      }
      return false;
    }
    every(holds: MemberPredicate): boolean {
      for (let word = this.#first >>> 5; word << 5 < this.#first + this.#size; word++) {
        for (let bits = this.#word(word); bits !== 0; bits &= bits - 1) {
          if (
            !isTrue(holds(this.#member((word << 5) + 31 - Math.clz32(bits & -bits) - this.#first)))
          )
            return false;
        }
      }
      return true;
    }
    filter(keep: MemberPredicate): unknown[] {
      return this.members().filter((value) => isTrue(keep(value)));
    }
    count(keep: MemberPredicate): number {
      return this.members().filter((value) => isTrue(keep(value))).length;
    }
    where(query: Record<string, unknown>): readonly unknown[] {
      const queries = this.#queries!;
      const number = select!(query, queries.sizes, queries.codecs);
      if (number === unknown) throw new Refused("a query by what no such message has");
      if (number < 0) return [];
      const plan = queries.plans.get(number) ?? queries.plan(query, number);
      const { words, masks, last } = plan;
      for (let i = 0; i < words.length; i++)
        if (store.read(words[i], 0, masks[i]) !== last[i]) return this.#answer(plan);
      return plan.found;
    }
    #answer(plan: QueryPlan): readonly unknown[] {
      const { words, masks, last } = plan;
      const found: unknown[] = [];
      for (let i = 0; i < words.length; i++) {
        last[i] = store.read(words[i], 0, masks[i]);
        for (let bits = last[i]; bits !== 0; bits &= bits - 1)
          found.push(this.#member((words[i] << 5) + 31 - Math.clz32(bits & -bits) - this.#first));
      }
      plan.found = Object.freeze(found);
      return found;
    }
    [Symbol.iterator](): IterableIterator<unknown> {
      return this.members()[Symbol.iterator]();
    }
  }
  class BitsDraft extends BitsView {
    add(value: unknown): void {
      const at = this.bit(value);
      if (at < 0) throw new Refused("a value outside the domain of the set");
      if (this.atMost >= 0 && store.read(at >>> 5, at & 31, 1) === 0 && this.size >= this.atMost)
        throw new Refused("full");
      store.write(at >>> 5, at & 31, 1, 1);
    }
    remove(value: unknown): void {
      const at = this.bit(value);
      if (at >= 0) store.write(at >>> 5, at & 31, 1, 0);
    }
    clear(): void {
      for (const member of this.members()) this.remove(member);
    }
    assign(values: Iterable<unknown>): void {
      const members = [...values];
      this.clear();
      for (const member of members) this.add(member);
    }
  }
  return { BitsView, BitsDraft };
};

/** The view and the draft of a set, or of sent messages, over a store. */
export const createBitsetAccessors = (
  place: BitsetLayout,
  store: WordStore,
): { readonly view: object; readonly draft: object } => {
  const { schema, codec, firstBit, size } = place;
  const members: Schema =
    schema.kind === "set" ? schema.of : { kind: "variants", shapes: schema.shapes };
  const rank = compileRank(members);
  const queries =
    schema.kind === "network" ? createQueryPlanner(schema.shapes, codec, firstBit) : undefined;
  const key = `bits ${schema.kind} ${getId(store)} ${rank.text}`;
  const { BitsView, BitsDraft } = specialize(
    key,
    defineBitsetClasses,
    store,
    rank.of,
    SpecRuleError,
    queries?.keyOf,
    UNKNOWN_FIELD,
  );
  const parts: BitsetConfig = {
    firstBit,
    size,
    sizes: rank.source.sizes,
    codecs: rank.source.codecs,
    unrank: codec.unrank,
    queries,
    isMessage:
      schema.kind === "network"
        ? (value) => findMissingField(schema.shapes, value) === undefined
        : undefined,
    atMost: schema.atMost === undefined || schema.atMost >= size ? -1 : schema.atMost,
  };
  return {
    view: wrapCollection(new BitsView(parts), schema),
    draft: wrapCollection(new BitsDraft(parts), schema),
  };
};
