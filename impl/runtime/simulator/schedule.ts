// Runs a cluster by a list of steps, without time or randomness. Removing one decision from a tape
// changes the meaning of all later ones, but removing a step from a schedule leaves the others as
// they are. That makes schedules much easier to shrink.
import type { ClusterAction } from "../cluster.ts";
import type { Core, Input, NodeId, Protocol } from "../core.ts";
import { createDirectDriver } from "../driver.ts";
import { createReplacementDisk, emptyDisk, lastLsn, type UpHost } from "../host.ts";
import { bootHost, crashHost, handleInput, syncHost } from "../host-steps.ts";
import { noFaults } from "./faults.ts";
import { catchFailure, stopOnThrow } from "./simulate.ts";
import {
  createStatistics,
  type DiskReplacements,
  type ObservedStep,
  type Simulation,
  type SimulationResult,
} from "./simulation.ts";
import { Tape } from "./tape.ts";
import { type InFlightMessage, World } from "./world.ts";

/**
 * A step of one node, in terms that stay meaningful when earlier steps are removed. A message that
 * no step delivers is lost.
 */
export type ScheduledStep = { readonly id: number; readonly node: NodeId } & (
  | {
      readonly action: "request";
      readonly session: string;
      readonly seq: number;
      readonly command: Protocol["command"];
    }
  | ({
      readonly action: "deliver" | "duplicate";
      readonly from: NodeId;
      readonly type: string;
    } & MessageOrigin)
  | { readonly action: "timer"; readonly timer: string }
  | { readonly action: "choice"; readonly index: number }
  /** `unsynced` counts the last records, which stay pending in a sync and are lost in a crash. */
  | { readonly action: "sync" | "crash"; readonly unsynced: number }
  /** `kept` counts the discarded records that are still on the disk. */
  | { readonly action: "restart"; readonly kept: number }
  /** `stop` delivers the core's `stopping` message, and `replace` restarts on a new disk. */
  | { readonly action: "stop" | "replace" }
);

/** The id of the step that sent a message, and the message's position among those of that step. */
interface MessageOrigin {
  readonly sentIn: number;
  readonly position: number;
}

const AT_BOOT: MessageOrigin = { sentIn: 0, position: 0 };

/** Writes down the steps of a run as a schedule. */
export class ScheduleRecorder {
  readonly steps: ScheduledStep[] = [];
  /** The origin of each message by its receiver, because a broadcast may share one object. */
  private readonly origins = new Map<unknown, Map<NodeId, MessageOrigin>>();

  add(step: ObservedStep<Protocol>): void {
    const id = this.steps.length + 1;
    const scheduled = this.describe(step, id);
    if (scheduled === undefined) return;
    this.steps.push(scheduled);
    if (step.action === "duplicate") return;
    const older = step.before.network.length - (scheduled.action === "deliver" ? 1 : 0);
    for (const [position, { to, message }] of step.after.network.slice(older).entries()) {
      const byReceiver = this.origins.get(message) ?? new Map();
      this.origins.set(message, byReceiver.set(to, { sentIn: id, position }));
    }
  }

  private describe(
    { action, args, before }: ObservedStep<Protocol>,
    id: number,
  ): ScheduledStep | undefined {
    switch (action) {
      case "lose":
        return undefined;
      case "deliver":
      case "duplicate": {
        const { from, to, message } = args;
        // Only the message that stops a node does not come through the network.
        if (from === to && !before.network.some((sent) => sent.message === message))
          return { id, action: "stop", node: to };
        const origin = this.origins.get(message)?.get(to) ?? AT_BOOT;
        return { id, action, node: to, from, type: message.type, ...origin };
      }
      case "sync":
      case "crash":
        return {
          id,
          action,
          node: args.node,
          unsynced: lastLsn(before.nodes[args.node].disk) - args.lsn,
        };
      case "restart":
        if (args.isReplacement) return { id, action: "replace", node: args.node };
        return {
          id,
          action,
          node: args.node,
          kept: before.nodes[args.node].disk.discarded - args.forgotten,
        };
      default:
        return { id, action, ...args } as ScheduledStep;
    }
  }
}

/** Takes the steps in order, and skips those that are not possible. */
export const runSchedule = (
  { core, nodes, observe, replacedDisks }: Simulation<Protocol>,
  steps: readonly ScheduledStep[],
): SimulationResult => {
  const driver = stopOnThrow(createDirectDriver(core, nodes));
  const statistics = createStatistics();
  const world = new World(
    driver,
    new Tape({ tape: [] }),
    noFaults,
    statistics,
    steps.length,
    observe?.(),
  );
  const failure = catchFailure(world, () =>
    new ScheduleRunner(world, core, replacedDisks).run(steps),
  );
  return { failure, tape: [], statistics };
};

type StepOf<A extends ScheduledStep["action"]> = ScheduledStep & { readonly action: A };

class ScheduleRunner {
  private readonly world: World<Protocol>;
  private readonly core: Core<Protocol>;
  private readonly replacedDisks: DiskReplacements<Protocol> | undefined;
  private inFlight: (MessageOrigin & { readonly flight: InFlightMessage<Protocol> })[] = [];
  private nextOrigin = { ...AT_BOOT };

  constructor(
    world: World<Protocol>,
    core: Core<Protocol>,
    replacedDisks?: DiskReplacements<Protocol>,
  ) {
    this.replacedDisks = replacedDisks;
    this.core = core;
    this.world = world;
    world.onSend = (flight) => {
      this.inFlight.push({ flight, ...this.nextOrigin });
      this.nextOrigin.position++;
    };
    world.onReply = () => world.statistics.answered++;
  }

  run(steps: readonly ScheduledStep[]): void {
    const { world } = this;
    for (const node of world.driver.nodes)
      world.boot(node, bootHost(world.driver, node, emptyDisk));
    world.begin();
    for (const step of steps) {
      this.nextOrigin = { sentIn: step.id, position: 0 };
      if (Object.hasOwn(world.nodes, step.node)) this.take(step);
    }
  }

  private take(step: ScheduledStep): void {
    const { node } = step;
    const host = this.world.nodes[node];
    if (step.action === "duplicate") return this.duplicate(step as StepOf<"duplicate">);
    if (!host.up && step.action === "replace") return this.replace(step);
    if (!host.up) return step.action === "restart" ? this.restart(step) : undefined;
    if (step.action === "crash") return this.crash(node, host, step.unsynced);
    if (host.choice !== undefined) {
      if (step.action !== "choice") return;
      const choice = { label: host.choice.label, index: step.index % host.choice.of };
      return this.handle(
        node,
        { action: "choice", args: { node, ...choice } },
        { kind: "choice", ...choice },
      );
    }
    switch (step.action) {
      case "request":
        return this.request(step);
      case "deliver":
        return this.deliver(step as StepOf<"deliver">);
      case "sync":
        return this.sync(node, host, step.unsynced);
      case "stop":
        return this.stop(node);
      case "timer": {
        const { timer } = step;
        if (Object.hasOwn(host.timers, timer))
          this.handle(node, { action: "timer", args: { node, timer } }, { kind: "timer", timer });
      }
    }
  }

  private request({ node, session, seq, command }: StepOf<"request">): void {
    const { ledger, statistics } = this.world;
    // A simulated client has only one request outstanding.
    if (ledger.requests.some((other) => other.session === session && other.seq !== seq)) return;
    const request = { session, seq, command };
    ledger.asked(request);
    statistics.asked++;
    this.handle(
      node,
      { action: "request", args: { node, ...request } },
      { kind: "request", ...request },
    );
  }

  /** If the step that sent the message is gone, the latest one of its type on that link stands in. */
  private findMessage({ from, node, type, sentIn, position }: StepOf<"deliver" | "duplicate">) {
    const similar = this.inFlight.filter(
      ({ flight: { envelope } }) =>
        envelope.from === from && envelope.to === node && envelope.message.type === type,
    );
    const ofSameStep = similar.filter((sent) => sent.sentIn === sentIn);
    return ofSameStep.find((sent) => sent.position === position) ?? ofSameStep[0] ?? similar.at(-1);
  }

  private deliver(step: StepOf<"deliver">): void {
    const sent = this.findMessage(step);
    if (sent === undefined) return;
    this.inFlight.splice(this.inFlight.indexOf(sent), 1);
    this.world.flights.remove(sent.flight);
    const { envelope } = sent.flight;
    const { from, to, message } = envelope;
    this.handle(to, { action: "deliver", args: envelope }, { kind: "message", from, message });
  }

  private duplicate(step: StepOf<"duplicate">): void {
    const { world } = this;
    const sent = this.findMessage(step);
    if (sent === undefined) return;
    this.inFlight.push({ ...sent, flight: world.flights.add(sent.flight.envelope) });
    world.statistics.faults.duplication++;
    world.happened({ action: "duplicate", args: sent.flight.envelope });
  }

  private sync(node: NodeId, host: UpHost<Protocol>, unsynced: number): void {
    const { world } = this;
    if (host.disk.pending.length === 0) return;
    const lsn = Math.max(host.disk.lsn + 1, lastLsn(host.disk) - unsynced);
    world.moved(
      { action: "sync", args: { node, lsn } },
      node,
      syncHost(world.driver, node, host, lsn),
    );
  }

  private crash(node: NodeId, host: UpHost<Protocol>, unsynced: number): void {
    const { world } = this;
    const lsn = Math.max(host.disk.lsn, lastLsn(host.disk) - unsynced);
    world.nodes[node] = crashHost(host, lsn);
    world.statistics.faults.crash++;
    world.happened({ action: "crash", args: { node, lsn } });
  }

  private restart({ node, kept }: StepOf<"restart">): void {
    const { world } = this;
    const { disk } = world.nodes[node];
    const forgotten = Math.max(disk.lsn - disk.records.length, disk.discarded - kept);
    world.moved(
      { action: "restart", args: { node, forgotten } },
      node,
      bootHost(world.driver, node, disk, forgotten),
    );
  }

  private stop(node: NodeId): void {
    const message = this.core.stopping?.message;
    if (message === undefined) return;
    const args = { from: node, to: node, message };
    this.handle(node, { action: "deliver", args }, { kind: "message", from: node, message });
  }

  /** A schedule has no clock, so the step's id stands for the time of the replacement. */
  private replace({ node, id }: ScheduledStep): void {
    const { world, replacedDisks } = this;
    // Shrinking may have dropped the steps that removed the node.
    const isRemoved = replacedDisks?.allows(node, world.cluster);
    const record = isRemoved ? replacedDisks?.createRecord(node) : this.core.replacing?.(id);
    if (record === undefined) return;
    this.inFlight = this.inFlight.filter(
      ({ flight: { envelope } }) => envelope.to !== node && (isRemoved || envelope.from !== node),
    );
    world.moved(
      { action: "restart", args: { node, forgotten: 0, isReplacement: true } },
      node,
      bootHost(world.driver, node, createReplacementDisk(record)),
    );
  }

  private handle(
    node: NodeId,
    action: ClusterAction<Protocol>,
    input: Exclude<Input<Protocol>, { kind: "durable" }>,
  ): void {
    const { world } = this;
    world.moved(
      action,
      node,
      handleInput(world.driver, node, world.nodes[node] as UpHost<Protocol>, input),
    );
  }
}
