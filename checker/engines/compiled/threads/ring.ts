/**
 * A thread's room for candidates, used as a ring: the room of a chunk is free again once the chunk is stored. So a window can be
 * long although the room is small.
 */
export class CandidateRing {
  readonly #start: number;
  readonly #end: number;
  /** The chunks that are not stored yet, the oldest first. */
  #held: { readonly chunk: number; readonly begin: number; readonly end: number }[] = [];

  constructor(start: number, size: number) {
    this.#start = start;
    this.#end = start + size;
  }

  clear(): void {
    this.#held = [];
  }

  /** The longest free stretch that follows the newest chunk or begins the ring, given that all chunks before `stored` are stored. */
  findFreeRange(stored: number): readonly [begin: number, end: number] {
    while (this.#held.length > 0 && this.#held[0].chunk < stored) this.#held.shift();
    if (this.#held.length === 0) return [this.#start, this.#end];
    const [oldest, next] = [this.#held[0].begin, this.#held.at(-1)!.end];
    if (next <= oldest) return [next, oldest];
    return oldest - this.#start > this.#end - next ? [this.#start, oldest] : [next, this.#end];
  }

  hold(chunk: number, begin: number, end: number): void {
    if (end > begin) this.#held.push({ chunk, begin, end });
  }
}
