// The codec and the view of a list in an untraced state. Each value is decoded once, and is then
// found by its bits.
import { memoizeByObject } from "../../../../model/schema/memoize.ts";
import type { ArrayLayout, PartLayout } from "../encoding/layout.ts";
import type { WordStore } from "../encoding/words.ts";
import { ArrayCodec, type ArrayValue } from "./array-codec.ts";
import { addListMethods, getMethodSwitch } from "./list-methods.ts";
import { PartBits } from "./part-bits.ts";

interface DecodedList {
  readonly bits: readonly number[];
  /** This array is not frozen, so no function of the spec ever gets it. */
  readonly items: readonly unknown[];
  view: readonly unknown[] | undefined;
}

/** The estimated size of an entry with its view, and of each slot of its three arrays. */
const ENTRY_BYTES = 350;
const SLOT_BYTES = 8;
const MAX_BYTES_PER_LIST = 2 ** 23;
/** The share of the search's memory limit that the caches of all lists may use. */
const MEMORY_SHARE = 1 / 32;
/** Caching ends for good if a full cache was consulted less often than this for each entry. */
const MIN_LOOKUPS_PER_ENTRY = 3;

/** The memory of one list's caches. Each accessor of the list has its own cache. */
interface CacheUsage {
  bytes: number;
  maxBytes: number;
  readonly caches: CachedList[];
}

const getUsage = memoizeByObject(
  (_: ArrayLayout): CacheUsage => ({ bytes: 0, maxBytes: MAX_BYTES_PER_LIST, caches: [] }),
);

export class CachedList extends ArrayCodec {
  readonly #bits: PartBits;
  readonly #usage: CacheUsage;
  readonly #byHash = new Map<number, DecodedList>();
  /** Two reads in one state must give the same object, even without the cache. */
  #last: DecodedList | undefined;
  #lookUps = 0;
  #isCaching = true;

  constructor(part: ArrayLayout, store: WordStore) {
    super(part, store);
    this.#bits = new PartBits(part, store);
    this.#usage = getUsage(part);
    this.#usage.caches.push(this);
  }

  read(): readonly unknown[] {
    const list = this.#find();
    return (list.view ??= this.#createView(list));
  }

  override load(target: ArrayValue): void {
    const { items } = this.#find();
    // Assigning to `length` is much slower.
    while (target.length > items.length) target.pop();
    for (let i = 0; i < items.length; i++) target[i] = items[i];
  }

  /** Encodes only the elements from the first changed one on. */
  override store(source: ArrayValue): void {
    const { items } = this.#find();
    let same = 0;
    while (same < items.length && same < source.length && source[same] === items[same]) same++;
    if (same === items.length && same === source.length) return;
    super.store(source, (i, isThere) => i >= same && (isThere || i < items.length));
  }

  dropViews(): void {
    for (const list of this.#byHash.values()) list.view = undefined;
    this.#last = undefined;
  }

  #createView({ items }: DecodedList): readonly unknown[] {
    const view = items.slice();
    // The methods cost more than they save on a view that is used in only one state.
    if (this.#isCaching && getMethodSwitch(this.part).isOn) addListMethods(view, items);
    return Object.freeze(view);
  }

  #find(): DecodedList {
    if (this.#last === undefined || !this.#bits.matches(this.#last.bits))
      this.#last = this.#isCaching ? this.#lookUp() : this.#decode();
    return this.#last;
  }

  #lookUp(): DecodedList {
    this.#lookUps++;
    const hash = this.#bits.hash();
    const known = this.#byHash.get(hash);
    if (known !== undefined && this.#bits.matches(known.bits)) return known;
    const list = this.#decode();
    const usage = this.#usage;
    usage.bytes += ENTRY_BYTES + SLOT_BYTES * (list.bits.length + 2 * list.items.length);
    this.#byHash.set(hash, list);
    if (usage.bytes > usage.maxBytes) {
      for (const cache of usage.caches) cache.#clear();
      usage.bytes = 0;
    }
    return list;
  }

  #decode(): DecodedList {
    const items = new Array(this.length);
    for (let i = 0; i < items.length; i++) items[i] = this.element(i);
    return { bits: this.#bits.copy(), items, view: undefined };
  }

  #clear(): void {
    if (this.#lookUps < MIN_LOOKUPS_PER_ENTRY * this.#byHash.size) this.#isCaching = false;
    this.#lookUps = 0;
    this.#byHash.clear();
  }
}

const findLists = (part: PartLayout): readonly ArrayLayout[] => {
  if (part.kind === "map") return part.items.flatMap(findLists);
  if (part.kind === "record") return part.fields.flatMap(findLists);
  return part.kind === "array" && part.schema.kind === "list" ? [part] : [];
};

/** Measures and controls the caches of all lists of a state. */
export class ListCaches {
  readonly #lists: readonly ArrayLayout[];
  readonly #usages: readonly CacheUsage[];

  constructor(root: PartLayout) {
    this.#lists = findLists(root);
    this.#usages = this.#lists.map(getUsage);
  }

  get bytes(): number {
    return this.#usages.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  get hasLists(): boolean {
    return this.#lists.length > 0;
  }

  /** Gives views the fast methods. Call this between states. */
  enableMethods(): void {
    for (const list of this.#lists) {
      getMethodSwitch(list).isOn = true;
      for (const cache of getUsage(list).caches) cache.dropViews();
    }
  }

  /** Sets the memory limit of the whole search. */
  setMemoryLimit(bytes: number): void {
    const share = (bytes * MEMORY_SHARE) / this.#usages.length;
    for (const usage of this.#usages) usage.maxBytes = Math.min(MAX_BYTES_PER_LIST, share);
  }
}
