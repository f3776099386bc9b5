// This folder keeps the API of earlier releases working. `paths.json` maps each old import path to
// the files that now hold its names, and the other files are adapters for names whose shape
// changed.
//
// This file is the base of two adapters. The quorum store and two-phase commit export cores with a
// flat state: one object that holds both the protocol's fields and the kit's. A "turn" is one step
// of such a core.

import { MAX_FRAGMENT_SIZE, splitRecord } from "../kit/fragments.ts";
import { createRequestCache, type NodeMemory } from "../kit/node-memory.ts";
import { type AnyHandlers, Runner } from "../kit/runner.ts";
import type { Tagged } from "../kit/schema.ts";
import { estimateSize, noCopy } from "../kit/values.ts";
import type { Effect, Input, Lsn, Protocol } from "../runtime/core.ts";

type Flat = Readonly<
  Pick<NodeMemory<unknown>, "config" | "self" | "lsn" | "durable" | "discarded">
>;
export type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Both protocols deduplicate requests themselves, so this cache stays empty. */
const requests = createRequestCache();

/**
 * Runs the kit's handlers on a flat state. The input state is not modified, unless `tables` is
 * null. Handlers get shallow copies of the fields in `tables`, which costs far less than an immer
 * draft.
 */
export abstract class FlatTurn<P extends Protocol, S extends Flat> extends Runner<Writable<S>> {
  declare readonly effects: Effect<P>[];
  protected readonly memory: NodeMemory<Writable<S>>;
  readonly #before: S;
  readonly #tables: readonly (keyof S)[];

  constructor(handlers: object, before: S, tables: readonly (keyof S)[] | null) {
    const { config, self, lsn, durable, discarded } = before;
    const state: Writable<S> = tables ? { ...before } : before;
    for (const name of tables ?? []) state[name] = copyOf(before[name]);
    const memory = {
      config,
      self,
      state,
      lsn,
      durable,
      discarded,
      checkpoint: 0,
      rewriting: null,
      toItself: [],
      requests,
    };
    super(handlers as AnyHandlers<Writable<S>>, memory, noCopy);
    this.memory = memory;
    this.#before = before;
    this.#tables = tables ?? [];
  }

  override get config(): S["config"] {
    return this.state.config;
  }
  get lsn(): Lsn {
    return this.memory.lsn;
  }
  set lsn(lsn: Lsn) {
    this.memory.lsn = lsn;
  }
  override get durable(): Lsn {
    return this.memory.durable;
  }
  override set durable(lsn: Lsn) {
    this.memory.durable = lsn;
  }

  /** Returns a writable version of a part of the state. The caller must store it back. */
  own<T extends object>(part: T): Writable<T> {
    return this.state === this.#before ? part : copyOf(part);
  }

  override take(input: Input<Protocol>): void {
    if (input.kind === "choice") this.reject(this.self, `no choice was pending: ${input.label}`);
    super.take(input);
  }

  /** Emits one `append` effect for each call. */
  override log(given: Iterable<Tagged>): void {
    const records = [...given].flatMap((record) =>
      estimateSize(record) > MAX_FRAGMENT_SIZE ? splitRecord(record, MAX_FRAGMENT_SIZE) : record,
    );
    if (records.length > 0) this.effects.push({ kind: "append", lsn: this.lsn + 1, records });
    this.lsn += records.length;
  }

  protected abstract discardAfter(first: Lsn, last: Lsn): Lsn;

  override checkpoint(): void {
    const { lsn, discarded } = this.memory;
    super.checkpoint();
    const upTo = this.memory.discarded;
    if (upTo === discarded) return;
    this.state.discarded = upTo;
    this.effects.splice(-1, 1, {
      kind: "discard",
      upTo,
      after: this.discardAfter(lsn + 1, this.lsn),
    });
  }

  /** Returns the new state and the effects. Unchanged parts keep their identity. */
  step(): { readonly state: S; readonly effects: readonly Effect<P>[] } {
    const { effects } = this;
    const before = this.#before;
    // The turn keeps its own tables, so it never edits those of the earlier state.
    const state = this.state === before ? this.state : { ...this.state };
    state.lsn = this.lsn;
    state.durable = this.durable;
    for (const name of this.#tables)
      if (isAlike(state[name], before[name])) state[name] = before[name];
    return { state: state === before || isAlike(state, before) ? before : state, effects };
  }
}

const copyOf = <T>(table: T): T => (Array.isArray(table) ? ([...table] as T) : { ...table });

const isAlike = <T>(one: T, other: T): boolean => {
  for (const name in one) if (one[name] !== other[name]) return false;
  return Object.keys(one as object).length === Object.keys(other as object).length;
};

/** Memoizes `make` for each set of rules. */
export const byRules = <R extends object, T>(make: (rules: R) => T): ((rules: R) => T) => {
  const made = new WeakMap<R, T>();
  return (rules) => made.get(rules) ?? made.set(rules, make(rules)).get(rules)!;
};
