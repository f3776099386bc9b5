// Takes a cluster through the situations in which no fault can be blamed: concurrent requests in a
// run without faults, and lone requests once it has settled, with and without nodes that are down.
//
// Each sequence is a generator that yields to let a little virtual time pass. So the same code
// serves synchronous runs, and those with real clients.
import type { NodeId, Protocol } from "../core.ts";
import type { Calm } from "./calm.ts";
import { CalmMonitor } from "./calm-monitor.ts";
import type { Clients } from "./clients.ts";
import { noFaults, resolveFaults } from "./faults.ts";
import type { SimulatedNetwork } from "./network.ts";
import type { ProgressCheck } from "./progress.ts";
import { DEFAULT_HEALING_MS, type Simulation } from "./simulation.ts";
import { drawOneOf } from "./tape.ts";
import type { World } from "./world.ts";

type Sequence = Generator<void, void>;

const TICK_MS = 4;
/** Messages on different links still overtake each other, but no sensible timeout is this short. */
const LATENCIES_MS = [1, 3, 5];
/** The longest pauses between a client's requests. The shortest makes them collide. */
const THINK_MS = [5, 20, 60];
const CONCURRENT_REQUESTS = 60;
/** The concurrent requests end after this time, even if most clients have had to wait. */
const MAX_LOAD_MS = 3_000;
/** Requests can stand in for missing heartbeats, so a run also has a time without any. */
const IDLE_MS = 400;
const LONE_REQUESTS = 6;
/** The first of these requests loses its first message, the second its second, and so on. */
const REQUESTS_WITH_LOSS = 8;
/** A lone request seldom needs more messages, so the count starts again here. */
const MAX_LOST_POSITION = 4;
/** The cluster gets this time between two losses, so that they do not add up. */
const LOSS_INTERVAL_MS = 120;
/** A cluster has settled once nothing was missing for this long, so that all nodes have heard. */
const QUIET_MS = 12;

const describeOutage = (down: readonly NodeId[]): string =>
  down.length === 0 ? "all nodes up" : `${down.join(" and ")} down`;

export class CalmPhase<P extends Protocol> {
  /** The number of requests that were answered as demanded. */
  readonly counts = { concurrent: 0, lone: 0 };
  readonly #simulation: Simulation<P>;
  readonly #calm: Calm<P>;
  readonly #world: World<P>;
  readonly #network: SimulatedNetwork<P>;
  readonly #clients: Clients<P>;
  readonly #progress: ProgressCheck<P>;
  readonly #monitor: CalmMonitor<P>;
  #isRunning = false;

  constructor(
    simulation: Simulation<P>,
    calm: Calm<P>,
    world: World<P>,
    network: SimulatedNetwork<P>,
    clients: Clients<P>,
    progress: ProgressCheck<P>,
  ) {
    this.#simulation = simulation;
    this.#calm = calm;
    this.#world = world;
    this.#network = network;
    this.#clients = clients;
    this.#progress = progress;
    world.monitor = this.#monitor = new CalmMonitor(world, calm, simulation.workload);
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Lets all clients work at once, from the time that a new cluster has settled. */
  startLoad(): void {
    this.#start(this.#sendConcurrently());
  }

  /** Sends lone requests to the cluster as it is, and again whenever nodes go down or return. */
  startLoneRequests(): void {
    this.#start(this.#sendThroughOutages());
  }

  #start(sequence: Sequence): void {
    const tick = (): void => {
      this.#monitor.checkDeadlines();
      this.#isRunning = !sequence.next().done;
      if (this.#isRunning) this.#world.agenda.after(TICK_MS, tick);
    };
    this.#clients.hold();
    tick();
  }

  get #timeoutMs(): number {
    return this.#calm.timeoutMs ?? this.#simulation.workload.patience;
  }

  *#sendConcurrently(): Sequence {
    const { tape, agenda } = this.#world;
    const monitor = this.#monitor;
    const timeoutMs = this.#timeoutMs;
    const situation = "In a run without faults";
    yield* this.#settle(situation);
    const maxLatencyMs = resolveFaults(this.#simulation.faults).latency;
    const latency = Math.min(drawOneOf(tape, LATENCIES_MS), Math.floor(maxLatencyMs));
    this.#world.rates = { ...noFaults, latency };
    monitor.start({ situation, timeoutMs });
    this.#clients.resume(drawOneOf(tape, THINK_MS), (request) => monitor.isDue(request));
    const endMs = agenda.now + MAX_LOAD_MS;
    while (monitor.requests < CONCURRENT_REQUESTS && agenda.now < endMs) yield;
    this.#clients.hold();
    while (monitor.isReplyDue) yield;
    if (this.#calm.faultTimers) yield* this.#sleep(IDLE_MS);
  }

  *#sendThroughOutages(): Sequence {
    const progress = this.#progress;
    this.counts.concurrent = this.#monitor.answered;
    this.#world.rates = noFaults;
    if (this.#simulation.workload.clients === 0) return;
    let down: readonly NodeId[] = progress.listDownNodes();
    yield* this.#sendOneByOne(down);
    // A run with faults already ends with an outage.
    if (this.#simulation.withoutFaults) {
      down = progress.startQuietOutage();
      if (down.length > 0) yield* this.#sendOneByOne(down);
      yield* this.#sendWithLosses(down);
    }
    if (down.length === 0) return;
    progress.endOutage(down);
    yield* this.#sendOneByOne([]);
  }

  *#sendOneByOne(down: readonly NodeId[]): Sequence {
    const monitor = this.#monitor;
    const nodes = describeOutage(down);
    const situation = `In a settled cluster with ${nodes} and one request at a time`;
    // A change of members can make the cluster depend on a node that is down.
    const applies = (): boolean => down.length === 0 || this.#progress.tolerates(down);
    const settle = (): Sequence => this.#settle(`With ${nodes} and no new requests`, applies);
    yield* this.#awaitMessagesInFlight();
    yield* settle();
    monitor.start({ situation, timeoutMs: this.#calm.loneTimeoutMs ?? this.#timeoutMs, applies });
    for (let i = 0; i < LONE_REQUESTS && applies(); i++) {
      const { answered } = monitor;
      this.#clients.sendAlone();
      do yield;
      while (monitor.isReplyDue);
      this.counts.lone += monitor.answered - answered;
      // A request that has a reason to wait may need the next one, as a vote needs the others.
      if (monitor.answered > answered) yield* settle();
    }
    while (monitor.isReplyDue) yield;
    monitor.stop();
  }

  /** A bare quorum needs every message, so a protocol that never resends one needs an election. */
  *#sendWithLosses(down: readonly NodeId[]): Sequence {
    const { lossDelayMs: extraMs, mayLose } = this.#calm;
    if (extraMs === undefined) return;
    const { requests } = this.#world.cluster;
    const monitor = this.#monitor;
    const settled = `In a settled cluster with ${describeOutage(down)}`;
    const applies = (): boolean => down.length === 0 || this.#progress.tolerates(down);
    for (let i = 0; i < REQUESTS_WITH_LOSS && applies(); i++) {
      const demand = { situation: settled, timeoutMs: this.#timeoutMs, extraMs, applies };
      const earlier = new Set(requests);
      let position = i % MAX_LOST_POSITION;
      this.#network.shouldLose = ({ from, to, message }) => {
        const request = requests.findLast((one) => !earlier.has(one));
        if (request === undefined || from === to || down.includes(to)) return false;
        if (mayLose?.(message, request.command) === false || position-- !== 0) return false;
        demand.situation = `${settled}, after one ${message.type} from ${from} to ${to} was lost`;
        return true;
      };
      monitor.start(demand);
      this.#clients.sendAlone();
      do yield;
      while (monitor.isReplyDue);
      this.#network.shouldLose = undefined;
      yield* this.#sleep(LOSS_INTERVAL_MS);
      yield* this.#settle(demand.situation, applies);
    }
    monitor.stop();
  }

  /** A message that a fault has delayed could still disturb the cluster. */
  *#awaitMessagesInFlight(): Sequence {
    const { network } = this.#world.cluster;
    const earlier = new Set(network);
    while (network.some((envelope) => earlier.has(envelope))) yield;
  }

  *#settle(situation: string, applies = (): boolean => true): Sequence {
    const { agenda, cluster, statistics } = this.#world;
    const { unsettled, healing = DEFAULT_HEALING_MS } = this.#simulation;
    const [startMs, firstStep] = [agenda.now, statistics.events];
    for (let quietFromMs = startMs; agenda.now - quietFromMs < QUIET_MS && applies(); ) {
      yield;
      const missing = unsettled?.(cluster) ?? this.#calm.unready?.(this.#monitor.states);
      if (missing === undefined) continue;
      quietFromMs = agenda.now;
      if (agenda.now - startMs > healing)
        throw this.#monitor.createFailure(
          `${situation}, the cluster did not settle within ${healing} virtual milliseconds: ${missing}.`,
          firstStep,
        );
    }
  }

  *#sleep(durationMs: number): Sequence {
    for (let sleptMs = 0; sleptMs < durationMs; sleptMs += TICK_MS) yield;
  }
}
