// The simulated network. It gives each message its own latency, and may lose, duplicate, delay or
// replay it.
import type { Envelope } from "../cluster.ts";
import type { NodeId, Protocol } from "../core.ts";
import { MessageReplays } from "./replays.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import type { InFlightMessage, World } from "./world.ts";

const RECENT_MESSAGES = 24;

export class SimulatedNetwork<P extends Protocol> {
  /** If set, it is asked about each new message, which is lost if it returns true. */
  shouldLose: ((envelope: Envelope<P>) => boolean) | undefined;
  private readonly world: World<P>;
  private readonly machines: Readonly<Record<NodeId, SimulatedNode<P>>>;
  /** For each sender and receiver, the number of partitions that block the link. */
  private readonly blocked = new Map<NodeId, Map<NodeId, number>>();
  /** For each sender and receiver, the highest `order` delivered. It detects reordering. */
  private readonly arrived = new Map<NodeId, Map<NodeId, number>>();
  private readonly recentSenders: NodeId[] = [];
  private readonly replays: MessageReplays<P>;
  private readonly sentByType = new Map<string, number>();
  /** Messages in flight that will be lost when they arrive. */
  private readonly doomed = new Set<Envelope<P>>();
  /** Messages from or to a node that has since been replaced. No copy of them arrives. */
  private readonly obsolete = new Set<Envelope<P>>();
  /** If links keep their order: when the latest message of each will arrive. */
  private lastArrivalsMs: Map<string, number> | undefined;

  constructor(
    world: World<P>,
    machines: Readonly<Record<NodeId, SimulatedNode<P>>>,
    replayProbability = 0,
  ) {
    this.world = world;
    this.machines = machines;
    for (const from of world.driver.nodes) {
      this.blocked.set(from, new Map());
      this.arrived.set(from, new Map());
    }
    this.replays = new MessageReplays(world, (copy) => this.arrive(copy));
    this.replays.probability = replayProbability;
    world.onSend = (flight) => this.send(flight);
    world.onRestart = (node) => this.replays.handleRestart(node);
  }

  /** Makes each link deliver its messages in order, as a connection does that never breaks. */
  keepOrder(): void {
    this.lastArrivalsMs = new Map();
  }

  block(from: NodeId, to: NodeId): void {
    const links = this.blocked.get(from);
    links?.set(to, (links.get(to) ?? 0) + 1);
  }

  unblock(from: NodeId, to: NodeId): void {
    const links = this.blocked.get(from);
    links?.set(to, Math.max(0, (links.get(to) ?? 0) - 1));
  }

  heal(): void {
    for (const links of this.blocked.values()) links.clear();
    this.replays.probability = 0;
  }

  startReplays(probability: number): void {
    this.replays.probability = probability;
  }

  /** Returns the node that has sent the most of the latest messages. */
  findBusiestNode(): NodeId {
    const countSent = (node: NodeId) => this.recentSenders.filter((from) => from === node).length;
    return this.world.driver.nodes.toSorted((a, b) => countSent(b) - countSent(a))[0];
  }

  /** Returns the number of messages of this type in the run so far. */
  countSent(type: string): number {
    return this.sentByType.get(type) ?? 0;
  }

  /** Loses each of the node's messages that are in flight with this probability. */
  loseSomeFrom(node: NodeId, probability = 0.5): void {
    const { cluster, tape } = this.world;
    for (const envelope of cluster.network)
      if (envelope.from === node && tape.chance(probability)) this.doomed.add(envelope);
  }

  /** Loses all messages from and to a node, whose replacement will open new connections. */
  disconnect(node: NodeId): void {
    for (const envelope of this.world.cluster.network)
      if (envelope.from === node || envelope.to === node) this.obsolete.add(envelope);
  }

  /** Loses all messages to a node. Those that it has sent may still arrive. */
  loseAllTo(node: NodeId): void {
    for (const envelope of this.world.cluster.network)
      if (envelope.to === node) this.obsolete.add(envelope);
  }

  private send(flight: InFlightMessage<P>): void {
    const { world } = this;
    const { type } = flight.envelope.message;
    if (this.shouldLose?.(flight.envelope)) this.doomed.add(flight.envelope);
    this.sentByType.set(type, this.countSent(type) + 1);
    this.recentSenders[flight.order % RECENT_MESSAGES] = flight.envelope.from;
    world.agenda.after(this.drawLatencyMs(flight.envelope), () => this.arrive(flight));
  }

  private drawLatencyMs({ from, to }: Envelope<P>): number {
    const { tape, rates, agenda } = this.world;
    const latencyMs = 1 + tape.choose(rates.latency);
    if (this.lastArrivalsMs === undefined) return latencyMs;
    const link = `${from} ${to}`;
    const arrivalMs = Math.max(agenda.now + latencyMs, this.lastArrivalsMs.get(link) ?? 0);
    this.lastArrivalsMs.set(link, arrivalMs);
    return arrivalMs - agenda.now;
  }

  private arrive(flight: InFlightMessage<P>): void {
    const { world } = this;
    const { from, to } = flight.envelope;
    const machine = this.machines[to];
    const { faults } = world.statistics;
    const { loss, duplication, delay } = world.rates;
    this.replays.considerCopying(flight);
    // The outcomes are 0: deliver, 1: lose, 2: duplicate, 3: delay.
    const outcome =
      loss + duplication + delay > 0
        ? world.tape.pick([1 - loss - duplication - delay, loss, duplication, delay])
        : 0;
    if (outcome === 1 || this.doomed.delete(flight.envelope)) {
      faults.loss++;
      return this.lose(flight);
    }
    if (outcome === 3) {
      faults.delay++;
      return world.agenda.after(world.rates.latency * (1 + world.tape.choose(50)), () =>
        this.arrive(flight),
      );
    }
    if (outcome === 2) this.duplicate(flight);
    if ((this.blocked.get(from)?.get(to) ?? 0) > 0) {
      faults.partition++;
      return this.lose(flight);
    }
    this.deliver(flight, machine);
  }

  private deliver(flight: InFlightMessage<P>, machine: SimulatedNode<P>): void {
    const { world } = this;
    if (!machine.isUp || this.obsolete.has(flight.envelope)) return this.lose(flight);
    const { pause } = machine;
    if (pause > 0) return world.agenda.after(pause, () => this.deliver(flight, machine));
    const { from, to, message } = flight.envelope;
    const links = this.arrived.get(from) as Map<NodeId, number>;
    const last = links.get(to) ?? 0;
    if (flight.order < last) world.statistics.faults.reordering++;
    else links.set(to, flight.order);
    world.flights.remove(flight);
    machine.receive(from, message);
  }

  private lose(flight: InFlightMessage<P>): void {
    this.world.flights.remove(flight);
    this.world.happened({ action: "lose", args: flight.envelope });
  }

  private duplicate(flight: InFlightMessage<P>): void {
    const { world } = this;
    world.statistics.faults.duplication++;
    const copy = world.flights.add(flight.envelope);
    world.happened({ action: "duplicate", args: flight.envelope });
    this.send(copy);
  }
}
