// Injects crashes, pauses, partitions, full disks and clock skew, like Jepsen's nemesis. Faults of
// single messages are injected in network.ts.
import type { Core, NodeId, Protocol } from "../core.ts";
import type { SimulatedNetwork } from "./network.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import type { DiskReplacements, TargetedFaults } from "./simulation.ts";
import type { World } from "./world.ts";

/** The mean virtual time between two opportunities for a fault. */
const MEAN_INTERVAL_MS = 50;
const MAX_STOP_INTERVAL_MS = 3_000;
/** As in a server, a node that has not handed over by then stops anyway. */
const HAND_OVER_TIMEOUT_MS = 1_000;
const HAND_OVER_POLL_MS = 5;
const REPLACEMENT_POLL_MS = 5;
/** The catch-up of a node with a new disk is interrupted at one of this many first records. */
const MAX_RECORDS_BEFORE_STRIKE = 8;

type Stopping<P extends Protocol> = NonNullable<Core<P>["stopping"]>;

/** Injects faults at random times until `heal` is called. */
export class Nemesis<P extends Protocol> {
  private readonly world: World<P>;
  private readonly network: SimulatedNetwork<P>;
  private readonly machines: readonly SimulatedNode<P>[];
  private isHealed = false;

  constructor(
    world: World<P>,
    network: SimulatedNetwork<P>,
    machines: readonly SimulatedNode<P>[],
  ) {
    this.world = world;
    this.network = network;
    this.machines = machines;
    this.skewClocks();
    this.scheduleNext();
  }

  /** Ends all faults: restarts and resumes nodes, reopens links, frees disks and resets clocks. */
  heal(): void {
    this.isHealed = true;
    this.network.heal();
    for (const machine of this.machines) {
      machine.drift = 1;
      machine.pausedUntil = 0;
      machine.release();
      machine.spaceIsBack();
    }
  }

  /** Keeps striking the busiest node. Random faults alone seldom depose a leader. */
  targetBusiestNode(faults: TargetedFaults, onStrike: (node: NodeId) => void): void {
    const { tape, agenda } = this.world;
    const { kinds, intervalMs } = faults;
    if (kinds.length === 0) return;
    agenda.after(intervalMs / 2 + tape.choose(intervalMs), () => {
      if (this.isHealed) return;
      // The decision 0 injects nothing, so that shrinking can remove a strike.
      if (tape.chance(0.9)) {
        const node = this.network.findBusiestNode();
        this.strike(node, kinds[tape.choose(kinds.length)]);
        onStrike(node);
      }
      this.targetBusiestNode(faults, onStrike);
    });
  }

  /** Takes the busiest node, or any other, down until the faults end. */
  scheduleLongOutage(delayMs: number): void {
    const { tape, agenda, driver } = this.world;
    agenda.after(delayMs, () => {
      // The decision 0 injects nothing, so that shrinking can remove the outage.
      if (this.isHealed || !tape.chance(0.9)) return;
      const busiest = this.machines[driver.nodes.indexOf(this.network.findBusiestNode())];
      (tape.chance(0.3) ? busiest : this.randomNode()).holdDown();
    });
  }

  /** Keeps shutting the busiest node down, since that is the one with a role to hand over. */
  scheduleGracefulStops(stopping: Stopping<P>): void {
    const { tape, agenda, driver } = this.world;
    agenda.after(MAX_STOP_INTERVAL_MS - tape.choose(MAX_STOP_INTERVAL_MS), () => {
      if (this.isHealed) return;
      const machine = this.machines[driver.nodes.indexOf(this.network.findBusiestNode())];
      // The decision 0 injects nothing, so that shrinking can remove a stop.
      if (machine.isUp && machine.pause === 0 && tape.chance(0.9))
        this.stopGracefully(machine, stopping);
      this.scheduleGracefulStops(stopping);
    });
  }

  /** Gives a node a new disk soon after that becomes allowed, while there are spare ones. */
  scheduleReplacements(replacements: DiskReplacements<P>, spares = replacements.spares): void {
    const { tape, agenda, cluster } = this.world;
    if (spares === 0) return;
    agenda.after(REPLACEMENT_POLL_MS, () => {
      if (this.isHealed) return;
      // The decision 0 injects nothing, so that shrinking can remove a replacement.
      const machine = this.machines.find(
        ({ node }) => replacements.allows(node, cluster) && tape.chance(0.5),
      );
      if (machine === undefined) return this.scheduleReplacements(replacements, spares);
      machine.holdDown();
      this.network.loseAllTo(machine.node);
      machine.replace(replacements.createRecord(machine.node));
      this.interruptCatchUp(machine, 1 + tape.choose(MAX_RECORDS_BEFORE_STRIKE));
      this.scheduleReplacements(replacements, spares - 1);
    });
  }

  /** Cuts a node off once it has stored this many records. Random faults seldom hit that moment. */
  private interruptCatchUp(machine: SimulatedNode<P>, records: number): void {
    const { tape, agenda, nodes } = this.world;
    agenda.after(1, () => {
      if (this.isHealed) return;
      if (nodes[machine.node].disk.lsn <= records) return this.interruptCatchUp(machine, records);
      if (tape.chance(0.8)) this.cutOff([machine.node]);
      if (tape.chance(0.3)) this.crash([machine]);
    });
  }

  private stopGracefully(machine: SimulatedNode<P>, stopping: Stopping<P>): void {
    const { agenda, nodes } = this.world;
    const deadlineMs = agenda.now + HAND_OVER_TIMEOUT_MS;
    const stopWhenDone = (): void => {
      const host = nodes[machine.node];
      if (this.isHealed || !host.up) return;
      if (stopping.isDone(host.core) || agenda.now >= deadlineMs) machine.crash();
      else agenda.after(HAND_OVER_POLL_MS, stopWhenDone);
    };
    machine.take({ kind: "message", from: machine.node, message: stopping.message });
    stopWhenDone();
  }

  private strike(node: NodeId, kind: TargetedFaults["kinds"][number]): void {
    const machine = this.machines[this.world.driver.nodes.indexOf(node)];
    switch (kind) {
      case "partitions":
        return this.cutOff([node]);
      case "crashes":
        return this.crash([machine]);
      case "pauses":
        return this.pause(machine);
      case "fullDisks":
        return this.fillDisk(machine);
    }
  }

  private skewClocks(): void {
    const { skew } = this.world.rates;
    if (skew <= 1) return;
    for (const machine of this.machines) {
      machine.drift = skew ** [0, 1, -1, 0.5, -0.5][this.world.tape.choose(5)];
      if (machine.drift !== 1) this.world.statistics.faults.skew++;
    }
  }

  private scheduleNext(): void {
    const { tape, agenda } = this.world;
    agenda.after(MEAN_INTERVAL_MS / 2 + tape.choose(MEAN_INTERVAL_MS), () => {
      if (this.isHealed) return;
      this.injectFault();
      this.scheduleNext();
    });
  }

  private injectFault(): void {
    const { crashes, pauses, partitions, fullDisks } = this.world.rates;
    // One crash in ten takes down the whole cluster.
    const probabilities = [crashes * 0.9, crashes * 0.1, pauses, partitions, fullDisks].map(
      (rate) => (rate * MEAN_INTERVAL_MS) / 1_000,
    );
    const total = probabilities.reduce((sum, rate) => sum + rate, 0);
    if (total === 0) return;
    switch (this.world.tape.pick([Math.max(0, 1 - total), ...probabilities])) {
      case 1:
        return this.crash([this.randomNode()]);
      case 2:
        return this.crash(this.machines);
      case 3:
        return this.pause(this.randomNode());
      case 4:
        return this.partition();
      case 5:
        return this.fillDisk(this.randomNode());
    }
  }

  private randomNode(): SimulatedNode<P> {
    return this.machines[this.world.tape.choose(this.machines.length)];
  }

  private crash(machines: readonly SimulatedNode<P>[]): void {
    for (const machine of machines) if (machine.isUp) machine.crash();
  }

  private pause(machine: SimulatedNode<P>): void {
    this.world.statistics.faults.pause++;
    machine.pausedUntil = this.world.agenda.now + this.world.drawOutageMs(1_000);
  }

  private fillDisk(machine: SimulatedNode<P>): void {
    this.world.statistics.faults.fullDisk++;
    machine.diskIsFull = true;
    this.scheduleRepair(() => machine.spaceIsBack());
  }

  private partition(): void {
    const { tape, driver } = this.world;
    if (driver.nodes.length < 2) return;
    const one = driver.nodes[tape.choose(driver.nodes.length)];
    this.cutOff(driver.nodes.filter((node) => node === one || tape.chance(0.3)));
  }

  /** Blocks the links between a group of nodes and the rest, in one direction or both. */
  private cutOff(side: readonly NodeId[]): void {
    const { tape, driver } = this.world;
    const others = driver.nodes.filter((node) => !side.includes(node));
    const direction = tape.choose(3);
    const cut: (readonly [NodeId, NodeId])[] = side.flatMap((a) =>
      others.flatMap((b) => [
        ...(direction !== 1 ? [[a, b] as const] : []),
        ...(direction !== 0 ? [[b, a] as const] : []),
      ]),
    );
    for (const [from, to] of cut) this.network.block(from, to);
    this.scheduleRepair(() => {
      for (const [from, to] of cut) this.network.unblock(from, to);
    });
  }

  private scheduleRepair(run: () => void): void {
    this.world.agenda.after(this.world.drawOutageMs(2_000), () => {
      if (!this.isHealed) run();
    });
  }
}
