// One node in virtual time. It schedules its host's timers and disk syncs, and can crash or pause.
import type { Input, Lsn, NodeId, Protocol } from "../core.ts";
import { createReplacementDisk, emptyDisk, type HostStep, lastLsn, type UpHost } from "../host.ts";
import { bootHost, crashHost, dropRecords, handleInput, syncHost } from "../host-steps.ts";
import type { World } from "./world.ts";

type ExternalInputKind = Exclude<Input<Protocol>["kind"], "durable" | "choice">;

export type Deliver<P extends Protocol> = (from: NodeId, message: P["message"]) => void;

export class SimulatedNode<P extends Protocol> {
  readonly node: NodeId;
  /** Clock skew: the factor by which the delays of its timers are multiplied. */
  drift = 1;
  /** The node is paused until this virtual time. */
  pausedUntil = 0;
  diskIsFull = false;
  /** Whether the node is down for so long that clients do not wait for it. */
  isGone = false;
  /** Takes a message from the network. Real code around the core may replace this function. */
  receive: Deliver<P> = (from, message) => this.take({ kind: "message", from, message });
  private isHeldDown = false;
  private readonly world: World<P>;
  private timers = new Map<P["timer"], object>();
  /** Identifies the sync in progress. A crash clears it, which cancels that sync. */
  private syncing: object | undefined;

  constructor(world: World<P>, node: NodeId) {
    this.world = world;
    this.node = node;
  }

  get isUp(): boolean {
    return this.world.nodes[this.node].up;
  }

  /** The remaining length of the current pause, in virtual milliseconds. */
  get pause(): number {
    return Math.max(0, this.pausedUntil - this.world.agenda.now);
  }

  /** Boots for the first time. Returns a function that schedules the boot's timers and writes. */
  boot(): () => void {
    const step = bootHost(this.world.driver, this.node, emptyDisk);
    this.world.boot(this.node, step);
    return () => this.applyEffects(step);
  }

  /** Passes an input to the core. The node must be up and not paused. */
  take(input: Extract<Input<P>, { kind: ExternalInputKind }>): void {
    const { world, node } = this;
    const step = handleInput(world.driver, node, world.nodes[node] as UpHost<P>, input);
    switch (input.kind) {
      case "message":
        world.moved(
          { action: "deliver", args: { from: input.from, to: node, message: input.message } },
          node,
          step,
        );
        break;
      case "timer":
        world.moved({ action: "timer", args: { node, timer: input.timer } }, node, step);
        break;
      case "request": {
        const { session, seq, command } = input;
        world.moved({ action: "request", args: { node, session, seq, command } }, node, step);
      }
    }
    this.applyEffects(step);
  }

  /** Crashes, and schedules a restart. The disk keeps a random prefix of the pending records. */
  crash(): void {
    const { world, node } = this;
    const { disk } = world.nodes[node];
    const { faults } = world.statistics;
    const lost = world.tape.choose(disk.pending.length + 1);
    faults.crash++;
    if (lost > 0) faults.crashBeforeSync++;
    if (lost > 0 && lost < disk.pending.length) faults.tornTail++;
    const lsn = lastLsn(disk) - lost;
    world.nodes[node] = crashHost(world.nodes[node], lsn);
    this.timers = new Map();
    this.syncing = undefined;
    world.happened({ action: "crash", args: { node, lsn } });
    world.agenda.after(world.drawOutageMs(1_000), () => this.restart());
  }

  crashForGood(): void {
    this.isGone = true;
    this.crash();
  }

  /** Crashes, unless the node is already down, and does not restart until `release`. */
  holdDown(): void {
    this.isHeldDown = true;
    if (this.isUp) this.crash();
  }

  release(): void {
    this.isHeldDown = false;
    this.isGone = false;
    this.restart();
  }

  restart(): void {
    const { world, node } = this;
    const { disk, up } = world.nodes[node];
    if (up || this.isGone || this.isHeldDown) return;
    const gone = disk.lsn - disk.records.length;
    const forgotten = disk.discarded - world.tape.choose(disk.discarded - gone + 1);
    const step = bootHost(world.driver, node, disk, forgotten);
    world.moved({ action: "restart", args: { node, forgotten } }, node, step);
    world.onRestart(node);
    this.applyEffects(step);
  }

  /** Restarts a node that is held down, on a new disk that has only this record. */
  replace(record: P["record"]): void {
    const { world, node } = this;
    this.isHeldDown = false;
    const step = bootHost(world.driver, node, createReplacementDisk(record));
    world.moved(
      { action: "restart", args: { node, forgotten: 0, isReplacement: true } },
      node,
      step,
    );
    this.applyEffects(step);
  }

  spaceIsBack(): void {
    this.diskIsFull = false;
    this.startSync();
  }

  /** Schedules a step's timers and writes, and answers choices until the core requests no more. */
  private applyEffects(first: HostStep<P>): void {
    const { world, node } = this;
    let step = first;
    for (;;) {
      let appends = false;
      for (const effect of step.effects) {
        if (effect.kind === "setTimer") this.arm(effect.timer, effect.milliseconds);
        else if (effect.kind === "cancelTimer") this.timers.delete(effect.timer);
        else if (effect.kind === "append") appends = true;
      }
      if (
        appends &&
        world.rates.crashesOnAppend > 0 &&
        world.tape.chance(world.rates.crashesOnAppend)
      )
        return this.crash();
      const { choice } = step.host;
      if (choice === undefined) break;
      const index = world.tape.choose(choice.of);
      step = handleInput(world.driver, node, step.host, {
        kind: "choice",
        label: choice.label,
        index,
      });
      world.moved({ action: "choice", args: { node, label: choice.label, index } }, node, step);
    }
    this.startSync();
  }

  private arm(timer: P["timer"], [minMs, maxMs]: readonly [number, number]): void {
    const token = {};
    this.timers.set(timer, token);
    this.world.agenda.after(this.world.tape.between(minMs, maxMs) * this.drift, () =>
      this.fire(timer, token),
    );
  }

  private fire(timer: P["timer"], token: object): void {
    if (this.timers.get(timer) !== token) return;
    const { pause } = this;
    if (pause > 0) return this.world.agenda.after(pause, () => this.fire(timer, token));
    this.timers.delete(timer);
    this.take({ kind: "timer", timer });
  }

  /** Starts to sync the pending records. Records appended meanwhile wait for the next sync. */
  private startSync(): void {
    const { world } = this;
    const { up, disk } = world.nodes[this.node];
    if (!up || disk.pending.length === 0 || this.syncing !== undefined) return;
    const token = {};
    const lsn = lastLsn(disk);
    this.syncing = token;
    world.agenda.after(1 + world.tape.choose(world.rates.latency), () =>
      this.finishSync(lsn, token),
    );
  }

  private finishSync(lsn: Lsn, token: object): void {
    const { world, node, pause } = this;
    if (this.syncing !== token) return;
    if (pause > 0) return world.agenda.after(pause, () => this.finishSync(lsn, token));
    this.syncing = undefined;
    if (this.diskIsFull) return;
    if (world.rates.syncErrors > 0 && world.tape.chance(world.rates.syncErrors)) {
      world.statistics.faults.syncError++;
      return this.crash();
    }
    let host = world.nodes[node] as UpHost<P>;
    const { disk } = host;
    if (disk.discarded - (disk.lsn - disk.records.length) > world.maxDiscardedRecords)
      host = { ...host, disk: dropRecords(disk, disk.discarded) };
    const step = syncHost(world.driver, node, host, lsn);
    world.moved({ action: "sync", args: { node, lsn } }, node, step);
    this.applyEffects(step);
  }
}
