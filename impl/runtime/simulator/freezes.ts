// Alternates short storms of random faults with freezes, after the liveness mode of TigerBeetle's
// simulator. A freeze repairs just enough nodes, and makes the faults of the others last until the
// healthy ones have answered and settled. So no later fault or repair can end a stall by chance.
import type { Cluster } from "../cluster.ts";
import type { NodeId, Protocol } from "../core.ts";
import { crashHost } from "../host-steps.ts";
import type { Clients } from "./clients.ts";
import { drawRates, noFaults, resolveFaults } from "./faults.ts";
import {
  describeLastingFault,
  drawLastingFault,
  type LastingFault,
  type LastingFaultKind,
  type LastingFaults,
  listLastingKinds,
} from "./lasting-faults.ts";
import { Nemesis } from "./nemesis.ts";
import type { SimulatedNetwork } from "./network.ts";
import { type ProgressCheck, toList, type Victim } from "./progress.ts";
import { RequestTracker, type TakenRequest } from "./request-tracker.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import { hasEndlessRequests, type Simulation } from "./simulation.ts";
import { drawOneOf } from "./tape.ts";
import type { World } from "./world.ts";

const DEFAULT_FREEZES = 12;
/** The observer sees further freezes until the run has grown by this factor since the first. */
const OBSERVED_GROWTH = 1.6;
/** By default, no storm begins after this many steps that the observer has not seen. */
const MAX_UNOBSERVED_STEPS = 5_000;
/** Nor does one begin once those steps have made the run grow by this factor. */
const MAX_UNOBSERVED_GROWTH = 4;
/** Each sync copies a disk's list of records, which would make a long run quadratic. */
const MAX_DISCARDED_RECORDS = 200;
/** A storm or an idle time lasts for up to one of these, so that every time scale gets its share. */
const DURATION_LIMITS_MS = [1, 100, 400, 1_200];

export class Freezes<P extends Protocol> {
  /** The number of lasting faults of each kind in spite of which the cluster made progress. */
  readonly survived: Partial<Record<LastingFaultKind, number>> = {};
  readonly #simulation: Simulation<P>;
  readonly #options: LastingFaults<Cluster<P>>;
  readonly #kinds: readonly LastingFaultKind[];
  readonly #world: World<P>;
  readonly #network: SimulatedNetwork<P>;
  readonly #machines: Readonly<Record<NodeId, SimulatedNode<P>>>;
  readonly #clients: Clients<P>;
  readonly #progress: ProgressCheck<P>;
  readonly #requests = new RequestTracker<P>();
  #faults: readonly LastingFault[] = [];
  #faulty: readonly NodeId[] = [];
  /** Whether the cluster has come to depend on a faulty node, as by a change of its members. */
  #isExcused = false;
  #isLast = false;

  constructor(
    simulation: Simulation<P>,
    world: World<P>,
    network: SimulatedNetwork<P>,
    machines: Readonly<Record<NodeId, SimulatedNode<P>>>,
    clients: Clients<P>,
    progress: ProgressCheck<P>,
  ) {
    this.#simulation = simulation;
    this.#options = simulation.lastingFaults ?? {};
    this.#kinds = listLastingKinds(resolveFaults(simulation.faults), this.#options.except);
    this.#world = world;
    this.#network = network;
    this.#machines = machines;
    this.#clients = clients;
    this.#progress = progress;
    world.requestTracker = this.#requests;
  }

  /** Call this after the run's first storm. @throws RunFailure if the cluster makes no progress. */
  run(): void {
    const { statistics, tape } = this.#world;
    const { workload, lostDisks } = this.#simulation;
    const { freezes = DEFAULT_FREEZES, isFullyObserved } = this.#options;
    let left = freezes;
    if (hasEndlessRequests(workload)) {
      this.#freeze(undefined);
      const maxSteps = statistics.events * OBSERVED_GROWTH;
      for (left--; left > 0 && statistics.events < maxSteps; left--) this.#freeze(this.#storm());
    } else {
      // The spec may have no room for the requests of a freeze.
      this.#progress.requireProgress();
    }
    if (lostDisks && tape.chance(0.5)) {
      this.#recover();
      this.#progress.loseDisk();
    }
    if (!isFullyObserved) {
      this.#world.stopObserving();
      this.#world.maxDiscardedRecords = MAX_DISCARDED_RECORDS;
    }
    const lastStep =
      this.#options.freezes === undefined
        ? Math.min(
            statistics.events + MAX_UNOBSERVED_STEPS,
            statistics.events * MAX_UNOBSERVED_GROWTH,
          )
        : Number.POSITIVE_INFINITY;
    for (; left > 0 && statistics.events < lastStep; left--) this.#freeze(this.#storm());
    this.#recover();
    this.#freezeForGood();
  }

  /** Starts lasting faults at as many nodes as the protocol tolerates, until `thaw`. */
  strikeMostNodes(): void {
    this.#strike(this.#extend([], 1), this.#kinds);
  }

  /** Repairs the lasting faults. */
  thaw(): void {
    this.#network.heal();
    for (const node of this.#faulty) this.#machines[node].spaceIsBack();
    if (this.#faulty.length > 0) this.#progress.endOutage(this.#faulty);
    this.#faults = [];
    this.#faulty = [];
    this.#clients.leavesSilentNodes = false;
  }

  /** Injects random faults for a short time. Returns a node whose loss would hurt just now. */
  #storm(): Victim | undefined {
    const world = this.#world;
    const { core, faults, targetedFaults, gracefulStops, tolerance, replayProbability } =
      this.#simulation;
    this.#clients.resumeUnderFaults();
    if (tolerance?.isDynamic && world.tape.chance(0.35)) {
      this.#clients.heal();
      return this.#progress.awaitDispensableNode();
    }
    world.rates = drawRates(world.tape, resolveFaults(faults));
    this.#network.startReplays(replayProbability ?? 0);
    const nemesis = new Nemesis(world, this.#network, Object.values(this.#machines));
    if (targetedFaults)
      nemesis.targetBusiestNode(targetedFaults, (node) => this.#clients.rushTo(node));
    if (gracefulStops && core.stopping) nemesis.scheduleGracefulStops(core.stopping);
    this.#progress.runFor(this.#drawDurationMs());
    const victim = world.tape.chance(0.5) ? this.#progress.awaitRole() : undefined;
    world.rates = noFaults;
    nemesis.heal();
    return victim;
  }

  #freeze(victim: Victim | undefined): void {
    const { tape, driver } = this.#world;
    const first =
      victim?.node ??
      (tape.chance(0.5) ? this.#network.findBusiestNode() : drawOneOf(tape, driver.nodes));
    const isTolerated = this.#tolerates([first]);
    if (!isTolerated && this.#kinds.includes("deadNode") && tape.chance(0.5))
      return this.#freezeWithoutQuorum(first, victim);
    const faulty = tape.chance(0.85) ? this.#extend(isTolerated ? [first] : [], 0.8) : [];
    // Only a crash takes all of the victim's last messages with it.
    const mustDie = victim?.loss === 1 && this.#kinds.includes("deadNode");
    this.#strike(faulty, mustDie ? ["deadNode"] : this.#kinds, victim);
    this.#requireProgress();
    this.thaw();
    // Otherwise the next storm meets nodes that have not caught up.
    if (faulty.length > 0 && tape.chance(0.3)) this.#recover();
  }

  /** Kills a node that the others need. They must finish what they can, and the rest afterward. */
  #freezeWithoutQuorum(node: NodeId, victim: Victim | undefined): void {
    this.#strike([node], ["deadNode"], victim, false);
    this.#simulation.workload.onOutage?.();
    this.#clients.heal();
    this.#progress.requireProgressWhileDown();
    this.thaw();
    this.#recover();
  }

  /** Kills as many nodes of a settled cluster as the protocol tolerates, and leaves them dead. */
  #freezeForGood(): void {
    this.#isLast = true;
    // With requests under way, a crash can interrupt any phase of the protocol.
    this.#clients.heal();
    this.#progress.runSomeTasks();
    this.#strike(this.#extend([], 1), ["deadNode"]);
    this.#requireProgress();
  }

  /** Requires progress of the whole cluster, whose requests meet nodes that have just returned. */
  #recover(): void {
    this.#clients.wake();
    this.#requireProgress();
  }

  /** Adds one random node after another, each with this probability, while that is tolerated. */
  #extend(faulty: readonly NodeId[], probability: number): readonly NodeId[] {
    return this.#progress.extendOutage(faulty, probability, (nodes) => this.#tolerates(nodes));
  }

  #tolerates(faulty: readonly NodeId[]): boolean {
    if (!this.#progress.tolerates(faulty)) return false;
    return this.#isLast || (this.#options.canRecover?.(faulty, this.#world.cluster) ?? true);
  }

  #strike(
    nodes: readonly NodeId[],
    kinds: readonly LastingFaultKind[],
    victim?: Victim,
    isTolerated = true,
  ): void {
    const { tape, driver } = this.#world;
    const faulty = kinds.length > 0 ? nodes : [];
    const healthy = driver.nodes.filter((node) => !faulty.includes(node));
    this.#faulty = faulty;
    this.#faults = faulty.map((node) => drawLastingFault(tape, kinds, node, healthy));
    for (const { node, kind, blocked } of this.#faults) {
      const machine = this.#machines[node];
      machine.isGone = isTolerated;
      machine.diskIsFull = kind === "stalledDisk";
      for (const [from, to] of blocked) this.#network.block(from, to);
      if (kind !== "deadNode") continue;
      machine.holdDown();
      // A broadcast may then reach only some nodes.
      if (resolveFaults(this.#simulation.faults).loss > 0)
        this.#network.loseSomeFrom(node, victim?.loss);
    }
    const descriptions = this.#faults.map((fault) => {
      const moment = fault.node === victim?.node ? victim.moment : "";
      return describeLastingFault(fault) + (moment && ` (struck${moment})`);
    });
    this.#progress.situation =
      faulty.length === 0 ? "after the faults ended" : `while ${descriptions.join(", and ")}`;
    if (isTolerated) this.#simulation.tolerance?.onChange?.(faulty);
  }

  #requireProgress(): void {
    const { tape, statistics } = this.#world;
    const { workload } = this.#simulation;
    const { settlesAtRate } = this.#options;
    const clients = this.#clients;
    this.#isExcused = false;
    // A command that has just failed may need the nodes that are now faulty.
    clients.forgetFailures();
    clients.leavesSilentNodes = this.#mayMissLeader;
    const isIdle = tape.chance(0.5);
    if (isIdle) {
      // No new request or retry may repair anything.
      clients.hold();
      this.#progress.runFor(this.#drawDurationMs());
      this.#require("without new requests, ", () => this.#listUnfinished());
    }
    if (this.#faulty.length > 0 && tape.chance(0.4)) workload.onOutage?.();
    // No pause in the requests may repair anything.
    clients.keepBusy();
    this.#requests.startPeriod();
    const minAnswered = statistics.answered + workload.clients;
    this.#require("", () =>
      statistics.answered < minAnswered ? clients.waiting : this.#listSilentNodes(),
    );
    if (!isIdle && settlesAtRate !== undefined) {
      clients.keepBusy(settlesAtRate);
      this.#require("under a steady load, ", () => this.#listUnsettled());
    }
    clients.finish();
    if (!this.#mayMissLeader)
      this.#require("", () => (clients.areDone ? this.#listUnsettled() : clients.waiting));
    if (this.#isExcused) return;
    for (const { kind } of this.#faults) this.survived[kind] = (this.survived[kind] ?? 0) + 1;
  }

  #require(load: string, listMissing: () => readonly string[]): void {
    this.#progress.runUntilNone(() => {
      this.#isExcused ||= this.#faulty.length > 0 && !this.#tolerates(this.#faulty);
      return this.#isExcused ? [] : listMissing();
    }, load);
  }

  /** The healthy nodes alone then cannot tell whether the cluster has settled. */
  get #mayFaultyNodeLead(): boolean {
    return this.#faults.some(({ mayLead }) => mayLead);
  }

  /** Whether a healthy node may be cut off from a leader that serves the others. */
  get #mayMissLeader(): boolean {
    return this.#faults.some(({ mayLead, blocked }) => mayLead && blocked.length > 0);
  }

  #listSilentNodes(): string[] {
    // Without `calm`, nothing says that every node serves clients.
    if (this.#simulation.calm === undefined) return [];
    if (this.#mayMissLeader && this.#requests.isAnyNodeServing) return [];
    const request = this.#findAtMember(this.#requests.listUnserved());
    return request ? [`${request.node} completes no request`] : [];
  }

  #listUnsettled(): string[] {
    if (this.#mayFaultyNodeLead) return [];
    const { cluster } = this.#world;
    const nodes = { ...cluster.nodes };
    for (const node of this.#faulty)
      if (nodes[node].up) nodes[node] = crashHost(nodes[node], nodes[node].disk.lsn);
    return toList(this.#simulation.unsettled?.({ ...cluster, nodes }));
  }

  #listUnfinished(): string[] {
    if (this.#mayFaultyNodeLead) return [];
    const missing = this.#listUnsettled();
    if (missing.length === 0)
      missing.push(...toList(this.#simulation.calm?.unready?.(this.#getHealthyStates())));
    const request =
      this.#options.repliesWithoutRetry && this.#findAtMember(this.#requests.listOpen());
    if (request) missing.push(`${request.node} owes a reply to ${JSON.stringify(request.command)}`);
    return missing;
  }

  /** Returns the first request whose node is a healthy member of the cluster. */
  #findAtMember(requests: readonly TakenRequest<P>[]): TakenRequest<P> | undefined {
    const states = this.#getHealthyStates();
    return requests.find(
      ({ node }) => node in states && !this.#simulation.calm?.isOutside?.(node, states),
    );
  }

  #getHealthyStates(): Record<NodeId, P["state"]> {
    const states: Record<NodeId, P["state"]> = {};
    for (const [node, host] of Object.entries(this.#world.nodes))
      if (host.up && !this.#faulty.includes(node)) states[node] = host.core;
    return states;
  }

  #drawDurationMs(): number {
    const { tape } = this.#world;
    return tape.choose(drawOneOf(tape, DURATION_LIMITS_MS));
  }
}
