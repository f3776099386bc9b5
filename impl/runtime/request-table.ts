// Requests by number, in the order in which they were made. One Map would do, but V8 rebuilds its table as entries come and go, and
// once a table is old, so are all that follow it. Each dead one then keeps its requests alive until the next full collection, which
// made a busy client's collections five times as long. A new Map starts young again.

/** Entries that are added to one Map, at least. */
const MIN_ADDS_PER_MAP = 1_024;

export class RequestTable<T> {
  #all = new Map<number, T>();
  #left = MIN_ADDS_PER_MAP;

  get size(): number {
    return this.#all.size;
  }

  get(seq: number): T | undefined {
    return this.#all.get(seq);
  }

  /** Not while `values` is being read. */
  add(seq: number, request: T): void {
    if (--this.#left < 0) {
      this.#all = new Map(this.#all);
      this.#left = Math.max(MIN_ADDS_PER_MAP, 4 * this.#all.size);
    }
    this.#all.set(seq, request);
  }

  delete(seq: number): void {
    this.#all.delete(seq);
  }

  values(): IterableIterator<T> {
    return this.#all.values();
  }
}
