// Deterministic simulation of a cluster, in virtual time and with random faults.
//
// A `World` holds the cluster and a scheduler. Four kinds of actor schedule steps in it: the nodes
// (simulated-node.ts), the network (network.ts), the clients (clients.ts), and the nemesis, which
// injects faults (nemesis.ts). Every random decision goes through a `Tape`, so a run can be
// replayed and shrunk (shrink.ts). simulation.ts has the options and results.
import { ContractError } from "../contract.ts";
import type { NodeId, Protocol } from "../core.ts";
import { createCheckedDriver, createDirectDriver, type Driver } from "../driver.ts";
import { canonicalText } from "../plain-data.ts";
import { Clients } from "./clients.ts";
import { drawRates, noFaults, resolveFaults } from "./faults.ts";
import { Nemesis } from "./nemesis.ts";
import { SimulatedNetwork } from "./network.ts";
import { SimulatedNode } from "./simulated-node.ts";
import {
  createStatistics,
  RunFailure,
  type Simulation,
  type SimulationFailure,
  type SimulationResult,
  type Statistics,
} from "./simulation.ts";
import { Tape, type TapeSource } from "./tape.ts";
import { World } from "./world.ts";

/** Wraps a driver, so that an exception from the core fails the run and names the input. */
export const stopOnThrow = <P extends Protocol>(driver: Driver<P>): Driver<P> => ({
  name: driver.name,
  nodes: driver.nodes,
  boot: (node, disk) => {
    try {
      return driver.boot(node, disk);
    } catch (error) {
      throw toRunFailure(error, `node ${node}, boot`);
    }
  },
  step: (node, state, input) => {
    try {
      return driver.step(node, state, input);
    } catch (error) {
      throw toRunFailure(error, `node ${node}, step on ${canonicalText(input)}`);
    }
  },
});

const toRunFailure = (error: unknown, where: string): unknown =>
  error instanceof ContractError
    ? error
    : new RunFailure(
        "threw",
        `${where}: ${error instanceof Error ? error.message : String(error)}`,
      );

/**
 * Runs a cluster in two phases: first with faults, and then without, when it must make progress.
 * The same source gives the same run, and so does the tape in the result.
 */
export const simulate = <P extends Protocol>(
  simulation: Simulation<P>,
  source: TapeSource,
): SimulationResult => {
  const tape = new Tape(source);
  const statistics = createStatistics();
  const run = new Run(simulation, tape, statistics);
  const failure = catchFailure(run.world, () => run.run());
  statistics.milliseconds = run.now;
  return { failure, tape: tape.entries, statistics };
};

/** Takes a run, and returns why it failed, if it did. */
export const catchFailure = <P extends Protocol>(
  world: World<P>,
  run: () => void,
): SimulationFailure | undefined => {
  try {
    run();
    return undefined;
  } catch (error) {
    const at = { event: world.statistics.events, at: world.agenda.now };
    if (error instanceof ContractError) return { kind: "contract", what: error.message, ...at };
    if (!(error instanceof RunFailure)) throw error;
    const { kind, message: what, stuck } = error;
    return stuck === undefined ? { kind, what, ...at } : { kind, what, ...at, stuck };
  }
};

class Run<P extends Protocol> {
  private readonly simulation: Simulation<P>;
  readonly world: World<P>;
  private readonly machines: Readonly<Record<NodeId, SimulatedNode<P>>>;
  private readonly network: SimulatedNetwork<P>;

  constructor(simulation: Simulation<P>, tape: Tape, statistics: Statistics) {
    const { core, nodes, checked, events = 1_000_000, observe } = simulation;
    const driver = stopOnThrow((checked ? createCheckedDriver : createDirectDriver)(core, nodes));
    if (driver.nodes.length === 0)
      throw new RangeError("A simulation needs at least one node: `nodes` is empty.");
    const rates = drawRates(tape, resolveFaults(simulation.faults));
    const world = new World(driver, tape, rates, statistics, events, observe?.());
    world.maxOutageMs = simulation.maxOutageMs ?? world.maxOutageMs;
    this.simulation = simulation;
    this.world = world;
    this.machines = Object.fromEntries(
      driver.nodes.map((node) => [node, new SimulatedNode(world, node)]),
    );
    this.network = new SimulatedNetwork(world, this.machines, simulation.replayProbability);
  }

  get now(): number {
    return this.world.agenda.now;
  }

  run(): void {
    const { world } = this;
    const { workload, faulty = 10_000, targetedFaults } = this.simulation;
    const continuations = Object.values(this.machines).map((machine) => machine.boot());
    world.begin();
    for (const proceed of continuations) proceed();
    const clients = new Clients(world, workload, this.machines);
    const nemesis = new Nemesis(world, this.network, Object.values(this.machines));
    if (targetedFaults) nemesis.targetBusiestNode(targetedFaults, (node) => clients.rushTo(node));
    while (!clients.areDone && world.agenda.advance(faulty)) {}
    world.rates = noFaults;
    nemesis.heal();
    clients.heal();
    this.requireProgress(clients);
  }

  /** Runs the healed cluster until the clients are done and it has settled, or time runs out. */
  private requireProgress(clients: Clients<P>): void {
    const { world } = this;
    const { healing = 60_000, unsettled } = this.simulation;
    const until = this.now + healing;
    const missing = () =>
      clients.areDone ? unsettled?.(world.cluster) : "clients wait for answers";
    for (let what = missing(); what !== undefined; what = missing()) {
      if (world.agenda.advance(until)) continue;
      const stuck = clients.areDone ? [what] : clients.waiting;
      throw new RunFailure(
        "no progress",
        `The cluster made no progress within ${healing} virtual milliseconds after the faults ended: ${stuck.join("; ")}.`,
        stuck,
      );
    }
  }
}
