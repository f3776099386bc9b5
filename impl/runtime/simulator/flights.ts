import type { Envelope } from "../cluster.ts";
import type { Protocol } from "../core.ts";

export interface InFlightMessage<P extends Protocol> {
  readonly envelope: Envelope<P>;
  /** Messages are numbered as they are sent. */
  readonly order: number;
  /** Where it is among those in flight. */
  index: number;
}

/** The messages in flight: added and removed without moving the others. */
export class InFlightMessages<P extends Protocol> {
  readonly envelopes: Envelope<P>[] = [];
  private readonly flights: InFlightMessage<P>[] = [];
  private sent = 0;

  add(envelope: Envelope<P>): InFlightMessage<P> {
    const flight = { envelope, order: ++this.sent, index: this.flights.length };
    this.flights.push(flight);
    this.envelopes.push(envelope);
    return flight;
  }

  /** The last one takes its place. */
  remove({ index }: InFlightMessage<P>): void {
    const last = this.flights.pop() as InFlightMessage<P>;
    const envelope = this.envelopes.pop() as Envelope<P>;
    if (last.index === index) return;
    last.index = index;
    this.flights[index] = last;
    this.envelopes[index] = envelope;
  }
}
