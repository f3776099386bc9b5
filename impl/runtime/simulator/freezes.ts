// Ends a simulated run with storms and freezes, after the liveness mode of TigerBeetle's simulator.
//
// Random faults can hide a stall, because the next fault or repair ends it by chance. Suppose that
// a leader can send but not receive, and that its heartbeats keep the others from electing a new
// one. The cluster is stuck, but only until the link heals, so no client waits long enough to tell.
//
// So the run alternates two phases. A *storm* is a short time of random faults, which leaves the
// cluster in some awkward state. A *freeze* then chooses a few nodes, no more than the protocol
// tolerates, and gives each one a lasting fault. Everything else is repaired, and from then on the
// faults do not change. The nodes keep running: it is the faults that are frozen. For example:
//
//   storm    Messages are lost, and b crashes and restarts.
//   freeze   The leader a cannot receive from b or c. These two are the healthy nodes. They must
//            answer the clients and *settle*, which means that the plan's `unsettled` finds no work
//            left. If they do not within the simulation's `healing` time, the run fails.
//   thaw     The links of a are repaired, and the next storm begins.
//
// Now and then a freeze kills a node that the protocol cannot do without, and then demands less.
//
// `run` lists the phases. lasting-faults.ts has the kinds of fault, and freeze-odds.ts has the
// probabilities. The code uses these terms:
//
//   plan       Says how to test one protocol (docs/reference/plans.md). Its options arrive here as
//              the `Simulation`.
//   observer   Whatever watches the run's steps. In a plan, it compares each step with the spec.
//   tape       The source of the run's random decisions. It records them for a replay.
//   events     The number of steps that the run has taken.
import type { Cluster } from "../cluster.ts";
import type { NodeId, Protocol } from "../core.ts";
import { crashHost } from "../host-steps.ts";
import type { Clients } from "./clients.ts";
import { drawRates, noFaults, resolveFaults } from "./faults.ts";
import { FREEZE_ODDS } from "./freeze-odds.ts";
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
/**
 * Limits the freezes that the observer sees. If the run has 1,000 steps after its first freeze,
 * observed storms begin until it has 1,600.
 */
const OBSERVED_GROWTH = 1.6;
/** By default, no storm begins after this many steps that the observer has not seen. */
const MAX_UNOBSERVED_STEPS = 5_000;
/** Nor does one begin once those steps have made the run grow by this factor. */
const MAX_UNOBSERVED_GROWTH = 4;
/**
 * A simulated disk keeps the records that its node has discarded, and each sync copies the whole
 * list. That would make a long run quadratic, so without an observer it keeps only this many.
 */
const MAX_DISCARDED_RECORDS = 200;
/**
 * A storm, or a pause of the clients, draws one of these limits and then a duration up to it. With a
 * single large limit, very short ones would be rare.
 */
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
  /**
   * Whether the current freeze demands nothing more. The protocol tolerated the faulty nodes when
   * the freeze began, but may since have come to need one. For example, a change of members that was
   * under way has removed a healthy node, and those that remain are no majority.
   */
  #isExcused = false;
  /**
   * Whether the last freeze has begun. `canRecover` spares nodes that the cluster needs because it has
   * not recovered from a storm. No storm precedes the last freeze, so it does not apply there.
   */
  #isLast = false;
  /**
   * Whether the cluster has once failed to settle at `settlesAtRate`. Later freezes do not try that
   * rate again, because a few such tries would use up the run's steps.
   */
  #usesFallbackRate = false;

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

  /**
   * Takes over when the run's random faults have ended. They count as its first storm.
   *
   * 1. A few freezes follow that the observer sees, with a storm between each two. If the workload
   *    limits its requests, the whole cluster must only answer and settle instead.
   * 2. With `lostDisks`, the cluster may recover and then lose one node's disk.
   * 3. The observer stops, unless `isFullyObserved` is set, because it takes most of a run's time.
   * 4. Storms and freezes alternate, until their number or the run's budget of steps is used up.
   * 5. The whole cluster recovers. Then as many nodes as it tolerates die for good, and the others
   *    must make progress once more.
   *
   * @throws RunFailure if the cluster makes no progress.
   */
  run(): void {
    const { freezes = DEFAULT_FREEZES, isFullyObserved } = this.#options;
    const observedFreezes = this.#runObservedFreezes(freezes);
    if (this.#simulation.lostDisks && this.#world.tape.chance(FREEZE_ODDS.loseDisk)) {
      this.#recover();
      this.#progress.loseDisk();
    }
    if (!isFullyObserved) {
      this.#world.stopObserving();
      this.#world.maxDiscardedRecords = MAX_DISCARDED_RECORDS;
    }
    this.#alternate(freezes - observedFreezes, this.#getStepBudget());
    this.#recover();
    this.#freezeForGood();
  }

  /**
   * Starts lasting faults at as many nodes as the protocol tolerates, until `thaw`. This is for runs
   * with real client code (async-clients.ts). `run` can only stop and start the simulated clients, so
   * the real ones must finish during these faults instead.
   */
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

  /** Runs the first freezes, which the observer sees. Returns how many there were. */
  #runObservedFreezes(maxFreezes: number): number {
    // A workload limits its requests if its spec has room for no more, and a freeze would add some.
    if (!hasEndlessRequests(this.#simulation.workload)) {
      this.#progress.requireProgress();
      return 0;
    }
    this.#freeze(undefined);
    return 1 + this.#alternate(maxFreezes - 1, this.#world.statistics.events * OBSERVED_GROWTH);
  }

  /** Runs a storm and then a freeze, until either limit is reached. Returns the number of freezes. */
  #alternate(maxFreezes: number, maxSteps: number): number {
    let count = 0;
    for (; count < maxFreezes && this.#world.statistics.events < maxSteps; count++)
      this.#freeze(this.#storm());
    return count;
  }

  /** Returns the number of steps after which no storm begins. A plan that sets `freezes` has no limit. */
  #getStepBudget(): number {
    if (this.#options.freezes !== undefined) return Number.POSITIVE_INFINITY;
    const { events } = this.#world.statistics;
    return Math.min(events + MAX_UNOBSERVED_STEPS, events * MAX_UNOBSERVED_GROWTH);
  }

  /**
   * Injects random faults for a short time. It may return a victim for the next freeze: a node
   * whose loss would hurt just now, such as one that is in the middle of a broadcast.
   */
  #storm(): Victim | undefined {
    const world = this.#world;
    const { core, faults, targetedFaults, gracefulStops, tolerance, replayProbability } =
      this.#simulation;
    this.#clients.resumeUnderFaults();
    // If members can change, a storm may inject no faults. The clients work until a change makes the
    // busiest node dispensable. It becomes the victim, before all nodes have heard of the change.
    if (tolerance?.isDynamic && world.tape.chance(FREEZE_ODDS.awaitMemberChange)) {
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
    const victim = world.tape.chance(FREEZE_ODDS.chooseVictim)
      ? this.#progress.awaitRole()
      : undefined;
    world.rates = noFaults;
    nemesis.heal();
    return victim;
  }

  /**
   * Runs one freeze:
   *
   * 1. It picks a first node: the storm's victim, the busiest node or a random one. If the protocol
   *    cannot do without that node, it either runs `#freezeWithoutQuorum` instead, or spares it.
   * 2. It adds further faulty nodes, while the protocol tolerates them. A few freezes have none.
   * 3. It gives each faulty node a lasting fault.
   * 4. It requires progress of the healthy nodes.
   * 5. It repairs the faults, and sometimes lets the repaired nodes catch up.
   */
  #freeze(victim: Victim | undefined): void {
    const { tape, driver } = this.#world;
    const first =
      victim?.node ??
      (tape.chance(FREEZE_ODDS.startWithBusiestNode)
        ? this.#network.findBusiestNode()
        : drawOneOf(tape, driver.nodes));
    const isTolerated = this.#tolerates([first]);
    if (!isTolerated && this.#kinds.includes("deadNode") && tape.chance(FREEZE_ODDS.killNeededNode))
      return this.#freezeWithoutQuorum(first, victim);
    const faulty = tape.chance(FREEZE_ODDS.haveFaultyNodes)
      ? this.#extend(isTolerated ? [first] : [], FREEZE_ODDS.addFaultyNode)
      : [];
    // `loss` is the probability that each message that the victim has just sent is lost. Only a crash
    // loses those messages, so a victim that is to lose them all must die.
    const mustDie = victim?.loss === 1 && this.#kinds.includes("deadNode");
    this.#strike(faulty, mustDie ? ["deadNode"] : this.#kinds, victim);
    this.#requireProgress();
    this.thaw();
    // Mostly the next storm begins at once, and meets nodes that have not caught up.
    if (faulty.length > 0 && tape.chance(FREEZE_ODDS.recoverBeforeStorm)) this.#recover();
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

  /** Whether the protocol promises progress without these nodes, from the cluster's present state. */
  #tolerates(faulty: readonly NodeId[]): boolean {
    if (!this.#progress.tolerates(faulty)) return false;
    return this.#isLast || (this.#options.canRecover?.(faulty, this.#world.cluster) ?? true);
  }

  /**
   * Gives each of the nodes a lasting fault of one of these kinds. `isTolerated` is false if the
   * others need such a node. Clients then keep waiting for it, and otherwise they turn elsewhere.
   */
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
      // Some messages that the dead node has just sent are lost, so a broadcast reaches only some nodes.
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

  /**
   * Makes these demands of the healthy nodes, one after another:
   *
   * 1. In some freezes, the clients stop, and the nodes must finish their work without them.
   * 2. The clients keep asking, and must get answers.
   * 3. With `settlesAtRate`, and unless the clients have stopped in 1, the nodes must settle under
   *    a steady load.
   * 4. Each client must finish its last request, and the nodes must settle.
   *
   * A correct protocol cannot meet them all in every freeze. `#isExcused`, `#mayFaultyNodeLead` and
   * `#mayMissLeader` say when it need not, and why.
   */
  #requireProgress(): void {
    const { tape, statistics } = this.#world;
    const { workload } = this.#simulation;
    const { settlesAtRate } = this.#options;
    const clients = this.#clients;
    this.#isExcused = false;
    // A client repeats a failed command until it succeeds. But one that failed before this freeze
    // may need a node that is now faulty.
    clients.forgetFailures();
    clients.leavesSilentNodes = this.#mayMissLeader;
    const isIdle = tape.chance(FREEZE_ODDS.beginIdle);
    if (isIdle) {
      // A new request or a retry could wake a node that has stalled, and so hide the stall.
      clients.hold();
      this.#progress.runFor(this.#drawDurationMs());
      this.#require("without new requests, ", () => this.#listUnfinished());
    }
    if (this.#faulty.length > 0 && tape.chance(FREEZE_ODDS.announceOutage)) workload.onOutage?.();
    // A pause could also hide a stall, such as a timer that every request restarts.
    clients.keepBusy();
    this.#requests.startPeriod();
    const minAnswered = statistics.answered + workload.clients;
    this.#require("", () =>
      statistics.answered < minAnswered ? clients.waiting : this.#listSilentNodes(),
    );
    if (!isIdle && settlesAtRate !== undefined) this.#requireSettlingUnderLoad(settlesAtRate);
    clients.finish();
    if (!this.#mayMissLeader)
      this.#require("", () => (clients.areDone ? this.#listUnsettled() : clients.waiting));
    if (this.#isExcused) return;
    for (const { kind } of this.#faults) this.survived[kind] = (this.survived[kind] ?? 0) + 1;
  }

  /** With `fallbackRate`, a cluster that does not settle gets a second try under that lighter load. */
  #requireSettlingUnderLoad(requestsPerSecond: number): void {
    const { fallbackRate } = this.#options;
    const load = "under a steady load, ";
    const listMissing = () => (this.#checkExcused() ? [] : this.#listUnsettled());
    if (fallbackRate !== undefined && !this.#usesFallbackRate) {
      this.#clients.keepBusy(requestsPerSecond);
      if (this.#progress.tryUntilNone(listMissing, load).length === 0) return;
      this.#usesFallbackRate = true;
    }
    this.#clients.keepBusy(fallbackRate ?? requestsPerSecond);
    this.#progress.runUntilNone(listMissing, load);
  }

  /** Runs the cluster until nothing is missing. `load` describes the clients, for a stall's report. */
  #require(load: string, listMissing: () => readonly string[]): void {
    this.#progress.runUntilNone(() => (this.#checkExcused() ? [] : listMissing()), load);
  }

  /** Updates `#isExcused` from the cluster's present state, and returns it. */
  #checkExcused(): boolean {
    this.#isExcused ||= this.#faulty.length > 0 && !this.#tolerates(this.#faulty);
    return this.#isExcused;
  }

  /**
   * Whether a faulty node can still talk with a healthy one, as when only its disk is stalled. It
   * may then rightly go on leading. The healthy nodes alone would look like a cluster without a
   * leader, so they are not required to settle. They must still answer.
   */
  get #mayFaultyNodeLead(): boolean {
    return this.#faults.some(({ mayLead }) => mayLead);
  }

  /**
   * Whether a faulty node that may lead is cut off from some healthy node. For example, the leader a
   * has lost only its link to c. With b it still has a majority, so nothing replaces it, and c may
   * never be able to answer. Then answers from any node suffice, and not every client must finish.
   */
  get #mayMissLeader(): boolean {
    return this.#faults.some(({ mayLead, blocked }) => mayLead && blocked.length > 0);
  }

  /** Names a healthy node that has kept a request waiting, and has completed none since. */
  #listSilentNodes(): string[] {
    // A simulation with `calm` promises that a lone request succeeds at its first try. Without it,
    // nothing says that every node serves clients.
    if (this.#simulation.calm === undefined) return [];
    if (this.#mayMissLeader && this.#requests.isAnyNodeServing) return [];
    const request = this.#findAtMember(this.#requests.listUnserved());
    return request ? [`${request.node} completes no request`] : [];
  }

  /** Asks the simulation's `unsettled` about a view of the cluster in which faulty nodes are down. */
  #listUnsettled(): string[] {
    if (this.#mayFaultyNodeLead) return [];
    const { cluster } = this.#world;
    const nodes = { ...cluster.nodes };
    for (const node of this.#faulty)
      if (nodes[node].up) nodes[node] = crashHost(nodes[node], nodes[node].disk.lsn);
    return toList(this.#simulation.unsettled?.({ ...cluster, nodes }));
  }

  /** Lists what the healthy nodes have yet to do while the clients are stopped. */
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
