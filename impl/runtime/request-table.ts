// A client's pending requests by sequence number, in insertion order.
//
// A single Map would work, but V8 rebuilds its hash table as entries come and go, and once one
// table is in the old generation, so are all later ones. Each dead table then keeps its requests
// alive until the next full collection, which made a busy client's collections five times as long.
// So this class regularly moves to a new Map, which starts in the young generation.

/** A Map is replaced only after at least this many additions. */
const MIN_ADDS_PER_MAP = 1_024;

export class RequestTable<T> {
  #requests = new Map<number, T>();
  #addsLeft = MIN_ADDS_PER_MAP;

  get size(): number {
    return this.#requests.size;
  }

  get(seq: number): T | undefined {
    return this.#requests.get(seq);
  }

  /** Must not be called while iterating over `values`. */
  add(seq: number, request: T): void {
    if (--this.#addsLeft < 0) {
      this.#requests = new Map(this.#requests);
      this.#addsLeft = Math.max(MIN_ADDS_PER_MAP, 4 * this.#requests.size);
    }
    this.#requests.set(seq, request);
  }

  delete(seq: number): void {
    this.#requests.delete(seq);
  }

  values(): IterableIterator<T> {
    return this.#requests.values();
  }
}
