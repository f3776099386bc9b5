// Holds copies of messages back, and delivers them much later. An ordinary duplicate arrives right
// after its original, when handling it twice seldom does harm. A replay arrives when the receiver
// has moved on, or has restarted and forgotten the original.
import type { NodeId, Protocol } from "../core.ts";
import { drawOneOf } from "./tape.ts";
import type { InFlightMessage, World } from "./world.ts";

/** A copy is held for up to one of these times, so that every time scale gets its share. */
const HOLD_LIMITS_MS = [100, 400, 1_600, 6_400];

export class MessageReplays<P extends Protocol> {
  /** The probability that a message is copied, unless one like it is already held. */
  probability = 0;
  private readonly world: World<P>;
  private readonly deliver: (copy: InFlightMessage<P>) => void;
  /** At most one copy for each receiver and type, or heartbeats would crowd out the rare types. */
  private readonly held = new Map<string, InFlightMessage<P>>();

  constructor(world: World<P>, deliver: (copy: InFlightMessage<P>) => void) {
    this.world = world;
    this.deliver = deliver;
  }

  /** May copy a message that is about to arrive. */
  considerCopying({ envelope }: InFlightMessage<P>): void {
    if (this.probability === 0) return;
    const { tape, flights, agenda, statistics } = this.world;
    const key = `${envelope.to} ${envelope.message.type}`;
    if (this.held.has(key) || !tape.chance(this.probability)) return;
    const copy = flights.add(envelope);
    this.held.set(key, copy);
    statistics.faults.replay++;
    this.world.happened({ action: "duplicate", args: envelope });
    agenda.after(1 + tape.choose(drawOneOf(tape, HOLD_LIMITS_MS)), () => this.release(key, copy));
  }

  /** Delivers about half of a node's copies before its peers can bring it up to date. */
  handleRestart(node: NodeId): void {
    const { tape, agenda } = this.world;
    for (const [key, copy] of this.held)
      if (copy.envelope.to === node && tape.chance(0.5))
        agenda.after(1, () => this.release(key, copy));
  }

  private release(key: string, copy: InFlightMessage<P>): void {
    if (this.held.get(key) !== copy) return;
    this.held.delete(key);
    this.deliver(copy);
  }
}
