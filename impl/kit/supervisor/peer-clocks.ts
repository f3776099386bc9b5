// Compares this node's clock with those of its peers, so that one wrong clock cannot put a wrong
// time into the log. Clocks are kept as offsets from the monotonic clock, which never jumps.
import type { NodeId } from "../../runtime/core.ts";
import { defineLimit } from "../../runtime/limit.ts";
import { MAX_CLOCK_SKEW_MS } from "../clock.ts";
import type { Clock } from "../environment.ts";

/** A slower reply says too little about when the peer read its clock. */
const MAX_ROUND_TRIP_MS = defineLimit("clocks.maxRoundTripMs", 1_000, { tiny: 100 });
const MAX_SAMPLE_AGE_MS = defineLimit("clocks.maxSampleAgeMs", 30_000, { tiny: 1_000 });

const readOffset = (clock: Clock): number => clock.wallMs() - clock.monotonicMs();

const isClose = (a: number, b: number): boolean => Math.abs(a - b) <= MAX_CLOCK_SKEW_MS;

export class PeerClocks {
  readonly #samples = new Map<NodeId, { readonly offset: number; readonly takenAt: number }>();
  readonly #warn: (text: string) => void;
  readonly #clock: Clock;
  /** The clock on which a majority agrees. */
  #agreedOffset: number | undefined;
  #lastConfirmedTime = 0;
  #isAlone = false;
  #hasWarned = false;

  constructor(warn: (text: string) => void, clock: Clock) {
    this.#warn = warn;
    this.#clock = clock;
  }

  /** Returns this node's time, or that of the majority if the two differ by too much. */
  now(): number {
    const own = this.#clock.wallMs();
    if (this.#agreedOffset === undefined) return own;
    // Many requests arrive within one millisecond, and reading a second clock is not free.
    if (own === this.#lastConfirmedTime) return own;
    const agreed = Math.round(this.#clock.monotonicMs() + this.#agreedOffset);
    if (!isClose(own, agreed)) return agreed;
    this.#lastConfirmedTime = own;
    return own;
  }

  /** Whether a majority agrees on the time. */
  get isKnown(): boolean {
    return this.#isAlone || this.#agreedOffset !== undefined;
  }

  /** Whether this node belongs to that majority. */
  get isConfirmed(): boolean {
    return (
      this.#isAlone ||
      (this.#agreedOffset !== undefined && isClose(readOffset(this.#clock), this.#agreedOffset))
    );
  }

  hasSample(peer: NodeId): boolean {
    return this.#samples.has(peer);
  }

  /** Records the time that a peer gave in reply to a ping, which was sent at `sentAt`. */
  record(peer: NodeId, time: number, sentAt: number): void {
    const takenAt = this.#clock.monotonicMs();
    if (sentAt <= takenAt && takenAt - sentAt <= MAX_ROUND_TRIP_MS.value)
      this.#samples.set(peer, { offset: time - (sentAt + takenAt) / 2, takenAt });
  }

  /** Finds the majority's clock among this node and `peers`, and warns if this node's differs. */
  update(peers: readonly NodeId[]): void {
    for (const [peer, { takenAt }] of this.#samples)
      if (!peers.includes(peer) || this.#clock.monotonicMs() - takenAt > MAX_SAMPLE_AGE_MS.value)
        this.#samples.delete(peer);
    const own = readOffset(this.#clock);
    const others = [...this.#samples.values()].map(({ offset }) => offset);
    const offsets = [own, ...others];
    this.#lastConfirmedTime = 0;
    this.#isAlone = peers.length === 0;
    this.#agreedOffset = this.#isAlone
      ? undefined
      : offsets.find(
          (offset) =>
            offsets.filter((other) => isClose(offset, other)).length > (peers.length + 1) / 2,
        );
    const hasHeardAll = others.length === peers.length;
    this.#warnOfSkew(own - (this.#agreedOffset ?? (hasHeardAll ? others[0] : undefined) ?? own));
  }

  #warnOfSkew(skewMs: number): void {
    const isSkewed = !isClose(skewMs, 0);
    if (isSkewed && !this.#hasWarned) {
      const skew = `${Math.round(Math.abs(skewMs) / 1_000)} s ${skewMs > 0 ? "ahead of" : "behind"}`;
      this.#warn(
        this.#agreedOffset === undefined
          ? `this node's clock is ${skew} another node's, and no majority agrees on the time. Synchronize the clocks.`
          : `this node's clock is ${skew} those of the majority, so it uses their time for requests. Correct the clock.`,
      );
    }
    this.#hasWarned = isSkewed;
  }
}
