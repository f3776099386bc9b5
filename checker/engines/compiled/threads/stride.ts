/** What is surveyed behind a run cannot be stored before the run is. */
const MAX_CHUNKS_PER_BATCH = 128;
/** The others may have to wait so long for a thread at the end of a window. */
const TARGET_BATCH_MS = 60;

/**
 * How many chunks a thread takes at once. A thread that is still learning the spec is many times slower than the others, and takes
 * few, so that they do not wait for it.
 */
export class BatchSizer {
  #chunks = 1;
  #spent = 0;
  #surveyed = 0;

  /** One more chunk is surveyed, in so many milliseconds. */
  record(milliseconds: number): void {
    this.#spent += milliseconds;
    this.#surveyed++;
  }

  /** For the next run, by the speed since it was last asked. */
  next(): number {
    if (this.#surveyed > 0) {
      const fitting = Math.floor((TARGET_BATCH_MS * this.#surveyed) / this.#spent);
      this.#chunks = Math.max(1, Math.min(fitting, 2 * this.#chunks, MAX_CHUNKS_PER_BATCH));
    }
    this.#spent = this.#surveyed = 0;
    return this.#chunks;
  }
}
