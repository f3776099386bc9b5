// Tracks whether a peer can have run without this node noticing. If it cannot, this node knows how
// long the peer's log was when it stopped, and may vouch for the folder that it comes back with.

/** A peer's first heartbeat comes two beats after its hello, and later ones come every beat. */
const MAX_GAP_BEATS = 2.5;

export class PeerWatch {
  readonly #beatMs: number;
  #lastSignAt = Number.NEGATIVE_INFINITY;
  /** After a gap, such as a pause of this node, the bytes that arrive first may be old. */
  #upToDateAt = 0;
  #hasSeenStop = false;

  constructor(beatMs: number) {
    this.#beatMs = beatMs;
  }

  /** Whether this node was connected until the peer stopped, and has not lost sight of it since. */
  get isWitness(): boolean {
    return this.#hasSeenStop && !this.#hasGap();
  }

  /** Call this when the peer sends anything, and when its host answers that nothing is listening. */
  noteSign(): void {
    if (this.#hasGap()) {
      this.#hasSeenStop = false;
      this.#upToDateAt = performance.now() + this.#beatMs;
    }
    this.#lastSignAt = performance.now();
  }

  noteConnected(): void {
    this.noteSign();
    this.#upToDateAt = this.#lastSignAt;
  }

  noteDisconnected(): void {
    this.noteSign();
    this.#hasSeenStop = this.#lastSignAt >= this.#upToDateAt;
  }

  #hasGap(): boolean {
    return performance.now() - this.#lastSignAt > MAX_GAP_BEATS * this.#beatMs;
  }
}
