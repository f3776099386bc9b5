// The views and drafts of sets and unordered networks that have bits for each possible member.
import { memoizeByObject } from "../../../model/schema/memoize.ts";
import type { NetworkSchema, Untyped } from "../../../model/schema/schema.ts";
import { findMissingField } from "../../../model/schema/type-check.ts";
import { compileQueryKey } from "../../compiled/state/accessors/bitset-accessors.ts";
import { createQueryCompiler } from "../../compiled/state/accessors/query-compiler.ts";
import { wrapCollection } from "../../compiled/state/accessors/strict-objects.ts";
import { SpecRuleError } from "../../compiled/state/encoding/errors.ts";
import { LOSSES } from "../../compiled/state/encoding/losses.ts";
import type { Cell, CollectionCells } from "../state/bit-layout.ts";
import { registerSelection, type Selection } from "./lazy-array.ts";
import type { Quantifiers } from "./quantifiers.ts";

/** Access to the bits of one state on the current path. */
export interface BitAccess {
  /** `max` is 0 if no valid state has the bit set here. */
  read(bit: number, max?: number): number;
  write(bit: number, value: number): void;
}

export const readNumber = (bits: BitAccess, { firstBit, width, size }: Cell): number => {
  let value = 0;
  for (let i = 0; i < width; i++) {
    const weight = 2 ** (width - 1 - i);
    value += weight * bits.read(firstBit + i, value + weight < size ? 1 : 0);
  }
  return value;
};

export const writeNumber = (bits: BitAccess, { firstBit, width }: Cell, value: number): void => {
  for (let i = 0; i < width; i++) bits.write(firstBit + i, (value >>> (width - 1 - i)) & 1);
};

type Predicate = (value: never) => boolean;
type Message = Readonly<Record<string, unknown>>;

/** One copy of a member. Only an unordered network has an `index` above 0. */
interface Copy {
  readonly rank: number;
  readonly index: number;
}

/** Finds the ranks of the messages that match a query. Queries repeat on every path. */
const getQueryIndex = memoizeByObject(({ part, members }: CollectionCells) => {
  const compileQuery = createQueryCompiler(part.schema as NetworkSchema);
  const { keyOf, sizes, codecs } = compileQueryKey((part.schema as NetworkSchema).shapes);
  const known = new Map<number, readonly number[]>();
  return (query: Message): readonly number[] => {
    const matches = compileQuery(query);
    const key = keyOf(query, sizes, codecs);
    if (key < 0) return [];
    if (!known.has(key))
      known.set(
        key,
        members.flatMap((member, rank) => (matches(member as Message) ? [rank] : [])),
      );
    return known.get(key)!;
  };
});

/** The operations on one collection. The functions below choose which of them a spec can call. */
class Members {
  readonly #layout: CollectionCells;
  readonly #bits: BitAccess;
  readonly #ranks: ReadonlyMap<unknown, number>;
  readonly quantifiers: Quantifiers;
  readonly all: Selection;

  constructor(layout: CollectionCells, bits: BitAccess, quantifiers: Quantifiers) {
    this.#layout = layout;
    this.#bits = bits;
    this.#ranks = new Map(layout.members.map((member, rank) => [member, rank]));
    this.quantifiers = quantifiers;
    const all = this.#select([...layout.members.keys()]);
    this.all = layout.total ? { ...all, listTests: () => undefined } : all;
  }

  /** Selects every copy of the members with these ranks. */
  #select(ranks: readonly number[]): Selection {
    const { cells, members } = this.#layout;
    const select = (copies: readonly Copy[]) =>
      this.quantifiers.select(
        copies.map(({ rank }) => members[rank]),
        (i) => this.#isPresent(copies[i]),
      );
    const distinct = select(ranks.map((rank) => ({ rank, index: 0 })));
    if (ranks.every((rank) => cells[rank].width === 1)) return distinct;
    const copies = ranks.flatMap((rank) =>
      Array.from({ length: cells[rank].width }, (_, index) => ({ rank, index })),
    );
    const all = select(copies);
    // Unless a test has side effects, further copies cannot change whether some or all pass it.
    const getTested = () => (this.quantifiers.isPure ? distinct : all);
    return {
      ...all,
      every: (holds) => getTested().every(holds),
      some: (holds) => getTested().some(holds),
    };
  }

  /** It reads the earlier copies first, so that no path has a gap that a valid state cannot have. */
  #isPresent({ rank, index }: Copy): boolean {
    const { firstBit } = this.#layout.cells[rank];
    for (let i = 0; i <= index; i++) if (this.#bits.read(firstBit + i) !== 1) return false;
    return true;
  }

  #findCell(value: unknown): Cell | undefined {
    const { cells, part } = this.#layout;
    return cells[this.#ranks.get(value) ?? part.codec.rank(value)];
  }

  get size(): number {
    const { total } = this.#layout;
    return total ? readNumber(this.#bits, total) : this.all.count(() => true);
  }

  has(value: unknown): boolean {
    const cell = this.#findCell(value);
    const { schema } = this.#layout.part;
    if (!cell && schema.kind === "network" && findMissingField(schema.shapes, value) !== undefined)
      throw new SpecRuleError("the argument of has() is not a whole message");
    return this.countCopies(value, 1) > 0;
  }

  countCopies(value: unknown, max = Number.POSITIVE_INFINITY): number {
    const cell = this.#findCell(value);
    let copies = 0;
    while (cell && copies < Math.min(cell.width, max) && this.#bits.read(cell.firstBit + copies))
      copies++;
    return copies;
  }

  where(query: Message): unknown[] {
    return this.quantifiers.toArray(this.#select(getQueryIndex(this.#layout)(query)));
  }

  #requireCell(value: unknown): Cell {
    const cell = this.#findCell(value);
    if (!cell) throw new SpecRuleError("the added member is outside its domain");
    return cell;
  }

  addDistinct(value: unknown): void {
    const { firstBit } = this.#requireCell(value);
    if (!this.#layout.total) this.#bits.write(firstBit, 1);
    else if (!this.#bits.read(firstBit)) this.addCopy(value);
  }

  addCopy(value: unknown): void {
    const { firstBit } = this.#requireCell(value);
    const { total, part } = this.#layout;
    const { size } = this;
    if (size === part.schema.atMost) {
      if ((part.schema as NetworkSchema).whenFull !== "loseNewest")
        throw new SpecRuleError("the set or network is full");
      LOSSES.add(part.schema);
      return;
    }
    const bit = firstBit + this.countCopies(value, size);
    // The bit is zero. Unless the step says so, a union of steps must remember which messages
    // were present, and grows exponentially.
    this.#bits.read(bit, 0);
    this.#bits.write(bit, 1);
    writeNumber(this.#bits, total!, size + 1);
  }

  removeDistinct(value: unknown): void {
    const cell = this.#findCell(value);
    if (this.#layout.total) this.removeCopy(value);
    else if (cell) this.#bits.write(cell.firstBit, 0);
  }

  /** Returns false if there is no copy. */
  removeCopy(value: unknown): boolean {
    if (this.countCopies(value, 1) === 0) return false;
    const { size } = this;
    if (size === 0) return false;
    this.#bits.write(this.#requireCell(value).firstBit + this.countCopies(value, size) - 1, 0);
    writeNumber(this.#bits, this.#layout.total!, size - 1);
    return true;
  }

  clear(): void {
    const { cells, total } = this.#layout;
    for (const { firstBit } of cells) this.#bits.write(firstBit, 0);
    if (total) writeNumber(this.#bits, total, 0);
  }
}

const createReadMethods = (members: Members) => {
  const { all, quantifiers } = members;
  return {
    has: (value: unknown) => members.has(value),
    every: (holds: Predicate) => all.every(quantifiers.requireBoolean(holds)),
    some: (holds: Predicate) => all.some(quantifiers.requireBoolean(holds)),
    count: (keep: Predicate) => all.count(quantifiers.requireBoolean(keep)),
    filter: (keep: Predicate) => quantifiers.toArray(all.filter(quantifiers.requireBoolean(keep))),
    [Symbol.iterator]: () => all.list().values(),
  };
};

/** The methods that only one kind of collection has: those that read, and those that write. */
const createOwnMethods = (members: Members, kind: string): readonly [object, object] => {
  const add = (value: unknown) => members.addDistinct(value);
  const where = (query: Message) => members.where(query);
  if (kind === "sent") return [{ where }, { add }];
  if (kind === "set") {
    const assign = (values: Iterable<unknown>) => {
      const listed = [...values];
      members.clear();
      listed.forEach(add);
    };
    const remove = (value: unknown) => members.removeDistinct(value);
    return [{}, { add, remove, assign, clear: () => members.clear() }];
  }
  const send = (message: unknown) => members.addCopy(message);
  const consume = (message: unknown) => {
    if (!members.removeCopy(message))
      throw new SpecRuleError("the consumed message is not in flight");
  };
  const reply = (request: Message, response: Message) => {
    consume(request);
    send({ ...response, from: request.to, to: request.from });
  };
  const copies = (message: unknown) => members.countCopies(message);
  return [
    { where, copies },
    { send, consume, reply },
  ];
};

export const createCollectionAccessors = (
  layout: CollectionCells,
  bits: BitAccess,
  quantifiers: Quantifiers,
): { readonly view: object; readonly draft: object } => {
  const { schema } = layout.part;
  const members = new Members(layout, bits, quantifiers);
  const [reading, writing] = createOwnMethods(
    members,
    schema.kind === "set" ? "set" : schema.discipline,
  );
  const wrap = (more: object): object => {
    const methods: Untyped = { ...createReadMethods(members), ...reading, ...more };
    Object.defineProperty(methods, "size", { get: () => members.size });
    return registerSelection(wrapCollection(Object.create(methods), schema), members.all);
  };
  return { view: wrap({}), draft: wrap(writing) };
};
