// Flow control for the parts of one snapshot.
//
// It keeps enough parts in flight to fill the link, and no more, because heartbeats queue behind
// them. A timeout cannot tell a slow link from a lost part, so it sends only a small probe. Links
// keep their order, so a part is lost if a later probe is answered before it.
import { randomUUID } from "node:crypto";
import type { Tagged } from "../schema.ts";
import type { SnapshotPart } from "./snapshots.ts";

export interface PartMessage<M> extends SnapshotPart {
  readonly id: string;
  readonly message?: M | undefined;
}

export interface PartAck {
  readonly type: "SnapshotPartAck";
  readonly id: string;
  readonly next: number | null;
}

type Send = (part: PartMessage<Tagged>) => void;

const MAX_PARTS_IN_FLIGHT = 16;
const PROBE_INTERVAL_MS = 500;
/** A part that takes this many times the shortest round trip has waited for the link. */
const MAX_DELAY_FACTOR = 3;

export class PartSender {
  readonly #id = randomUUID();
  readonly #parts: Iterator<string>;
  readonly #inFlight: { readonly part: PartMessage<Tagged>; readonly sentAt: number }[] = [];
  /** The parts to send again, in order. */
  readonly #lost: PartMessage<Tagged>[] = [];
  #partCount = 0;
  #window = 1;
  #minRoundTripMs = Number.POSITIVE_INFINITY;
  /** Changes with each acknowledgement and resend, which make earlier probes meaningless. */
  #probeNumber = 0;
  #probedAt = 0;
  #hasSentMessage = false;
  acknowledgedAt = performance.now();
  isRejected = false;

  constructor(parts: Iterable<string>) {
    this.#parts = parts[Symbol.iterator]();
  }

  get isDone(): boolean {
    return this.#hasSentMessage && this.#inFlight.length === 0;
  }

  get #probeId(): string {
    return `${this.#id} ${this.#probeNumber}`;
  }

  /** Starts sending, or probes a silent receiver, or sends `message` once all parts have arrived. */
  advance(send: Send, message: Tagged): void {
    this.#fillWindow(send);
    const now = performance.now();
    if (this.#inFlight.length === 0) {
      this.#hasSentMessage = true;
      this.#transmit(send, { ...this.#createPart("{}"), message });
    } else if (now - Math.max(this.#probedAt, this.acknowledgedAt) >= PROBE_INTERVAL_MS) {
      this.#probedAt = now;
      // Every release rejects a later part of an unknown snapshot, and changes nothing.
      send({ type: "SnapshotPart", id: this.#probeId, at: 1, text: "" });
    }
  }

  handleAck(send: Send, { id, next }: PartAck): void {
    if (id === this.#probeId) return this.#resend(send);
    if (id !== this.#id) return;
    if (next === null) this.isRejected = true;
    const acknowledged = this.#inFlight.findIndex(({ part }) => part.at + 1 === next);
    if (acknowledged < 0) return;
    this.acknowledgedAt = performance.now();
    this.#adjustWindow(this.acknowledgedAt - this.#inFlight[acknowledged].sentAt);
    this.#inFlight.splice(0, acknowledged + 1);
    this.#probeNumber++;
    this.#fillWindow(send);
  }

  #adjustWindow(roundTripMs: number): void {
    this.#minRoundTripMs = Math.min(this.#minRoundTripMs, roundTripMs);
    const isLinkFull = roundTripMs > MAX_DELAY_FACTOR * this.#minRoundTripMs;
    this.#window = isLinkFull
      ? Math.max(1, this.#window - 1)
      : Math.min(MAX_PARTS_IN_FLIGHT, this.#window + 1);
  }

  #fillWindow(send: Send): void {
    while (this.#inFlight.length < this.#window) {
      const part = this.#lost.shift() ?? this.#readPart();
      if (part === undefined) return;
      this.#transmit(send, part);
    }
  }

  #readPart(): PartMessage<Tagged> | undefined {
    const next = this.#parts.next();
    return next.done === true ? undefined : this.#createPart(next.value);
  }

  #createPart(text: string): PartMessage<Tagged> {
    return { type: "SnapshotPart", id: this.#id, at: this.#partCount++, text };
  }

  #transmit(send: Send, part: PartMessage<Tagged>): void {
    this.#inFlight.push({ part, sentAt: performance.now() });
    send(part);
  }

  /** The receiver has also ignored all parts after the lost one. */
  #resend(send: Send): void {
    this.#lost.unshift(...this.#inFlight.splice(0).map(({ part }) => part));
    this.#probeNumber++;
    this.#window = 1;
    this.#fillWindow(send);
  }
}
