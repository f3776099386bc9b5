// The transitions of one node: boot, handle an input, sync the disk, and crash. Each is a pure
// function from one host to the next.
import { validateEffect } from "./contract.ts";
import type { Effect, Input, Lsn, NodeId, Protocol, Step } from "./core.ts";
import type { Driver } from "./driver.ts";
import {
  type ArmedTimers,
  type Choice,
  type DeferredEffect,
  type Disk,
  type DownHost,
  firstLsn,
  type Host,
  type HostStep,
  lastLsn,
  type OutgoingEffect,
  type UpHost,
} from "./host.ts";

/**
 * Performs a step's effects in order, and defers those that must wait for the disk. Effects that
 * were deferred earlier go first.
 * @throws ContractError if an effect is invalid.
 */
export const performEffects = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  host: UpHost<P>,
  step: Step<P>,
): HostStep<P> => {
  const runner = new EffectRunner(driver, node, host);
  for (const effect of step.effects) runner.perform(effect);
  const { disk, held, timers, choice, leaving } = runner;
  return {
    host: { up: true, core: step.state, disk, held, timers, choice },
    leaving,
    effects: step.effects,
  };
};

const SHARED_EMPTY: readonly never[] = Object.freeze([]);

/** Accumulates the changes that the effects of one step make to a host. */
class EffectRunner<P extends Protocol> {
  disk: Disk<P>;
  held: readonly DeferredEffect<P>[];
  timers: ArmedTimers<P>;
  choice: Choice | undefined;
  leaving: readonly OutgoingEffect<P>[] = SHARED_EMPTY;
  private readonly driver: Driver<P>;
  private readonly node: NodeId;

  constructor(driver: Driver<P>, node: NodeId, host: UpHost<P>) {
    this.driver = driver;
    this.node = node;
    this.disk = host.disk;
    this.timers = host.timers;
    this.held = SHARED_EMPTY;
    for (const effect of host.held) this.whenDurable(effect);
  }

  perform(effect: Effect<P>): void {
    const { driver, node, disk, choice } = this;
    validateEffect(effect, {
      core: driver.name,
      self: node,
      nodes: driver.nodes,
      last: lastLsn(disk),
      choice,
    });
    switch (effect.kind) {
      case "append":
        return this.append(effect.records);
      case "send":
      case "reply":
      case "discard":
        return this.whenDurable(effect);
      case "setTimer":
        this.timers = { ...this.timers, [effect.timer as string]: effect.milliseconds };
        return;
      case "cancelTimer":
        return this.cancel(effect.timer);
      case "choose":
        this.choice = { label: effect.label, of: effect.of };
    }
  }

  private append(records: readonly P["record"][]): void {
    const { disk } = this;
    const pending = disk.pending.length === 0 ? records : disk.pending.concat(records);
    this.disk = { lsn: disk.lsn, records: disk.records, pending, discarded: disk.discarded };
  }

  private whenDurable(effect: DeferredEffect<P>): void {
    if (effect.after > this.disk.lsn) this.held = pushOrCreate(this.held, effect);
    else if (effect.kind !== "discard") this.leaving = pushOrCreate(this.leaving, effect);
    else if (effect.upTo > this.disk.discarded)
      this.disk = { ...this.disk, discarded: effect.upTo };
  }

  /** Cancelling an unarmed timer is allowed, so the core need not know whether it just fired. */
  private cancel(timer: P["timer"]): void {
    if (this.timers[timer] === undefined) return;
    const { [timer]: _, ...timers } = this.timers;
    this.timers = timers as ArmedTimers<P>;
  }
}

/** Allocates a list only when it gets its first item. */
const pushOrCreate = <T>(list: readonly T[], item: T): readonly T[] => {
  if (list === SHARED_EMPTY) return [item];
  (list as T[]).push(item);
  return list;
};

const NO_TIMERS: ArmedTimers<never> = Object.freeze({});
const EMPTY: readonly [] = Object.freeze([]);

/** Boots a node from its disk, omitting the records up to `forgotten`, which must be discarded. */
export const bootHost = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  disk: Disk<P>,
  forgotten: Lsn = 0,
): HostStep<P> => {
  if (forgotten > disk.discarded)
    throw new Error(
      `Cannot boot without the records up to ${forgotten}: only those up to ${disk.discarded} were discarded.`,
    );
  const kept = dropRecords(disk, forgotten);
  const booted = driver.boot(node, { lsn: kept.lsn, records: kept.records });
  const timers: ArmedTimers<P> = NO_TIMERS;
  return performEffects(
    driver,
    node,
    { up: true, core: booted.state, disk: kept, held: EMPTY, timers, choice: undefined },
    booted,
  );
};

/** Passes an input to the core. A timer must be armed, and a choice must have been requested. */
export const handleInput = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  host: UpHost<P>,
  input: Exclude<Input<P>, { kind: "durable" }>,
): HostStep<P> => {
  const ready = consumeInput(node, host, input);
  return performEffects(driver, node, ready, driver.step(node, host.core, input));
};

/** Checks that the host expects this input, and clears the timer or choice that it resolves. */
const consumeInput = <P extends Protocol>(
  node: NodeId,
  host: UpHost<P>,
  input: Input<P>,
): UpHost<P> => {
  if (host.choice !== undefined) {
    const { label, of } = host.choice;
    if (input.kind !== "choice" || input.label !== label || !(input.index >= 0 && input.index < of))
      throw new Error(
        `Node ${node} is waiting for the choice "${label}" among ${of}, but got a ${input.kind} input.`,
      );
    return {
      up: true,
      core: host.core,
      disk: host.disk,
      held: host.held,
      timers: host.timers,
      choice: undefined,
    };
  }
  if (input.kind === "choice")
    throw new Error(`Node ${node} got the choice "${input.label}", but did not request one.`);
  if (input.kind !== "timer") return host;
  if (host.timers[input.timer as P["timer"]] === undefined)
    throw new Error(
      `Node ${node} has no timer "${input.timer}". Armed timers: ${Object.keys(host.timers).join(", ") || "none"}.`,
    );
  const { [input.timer as P["timer"]]: _, ...timers } = host.timers;
  return {
    up: true,
    core: host.core,
    disk: host.disk,
    held: host.held,
    timers: timers as typeof host.timers,
    choice: undefined,
  };
};

/** Makes the log durable up to `lsn`, releases the effects that waited, and notifies the core. */
export const syncHost = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  host: UpHost<P>,
  lsn: Lsn,
): HostStep<P> => {
  const { disk } = host;
  if (host.choice !== undefined)
    throw new Error(
      `Node ${node} cannot sync while it is waiting for the choice "${host.choice.label}".`,
    );
  if (!(lsn > disk.lsn && lsn <= lastLsn(disk)))
    throw new Error(
      `Node ${node} cannot sync up to ${lsn}: the pending records are ${disk.lsn + 1} to ${lastLsn(disk)}.`,
    );
  const synced = {
    up: true,
    core: host.core,
    disk: markDurable(disk, lsn),
    held: host.held,
    timers: host.timers,
    choice: undefined,
  } as const;
  return performEffects(
    driver,
    node,
    synced,
    driver.step(node, host.core, { kind: "durable", lsn }),
  );
};

/** Crashes a node. Its disk keeps the records up to `lsn` and loses the rest. */
export const crashHost = <P extends Protocol>(host: Host<P>, lsn: Lsn): DownHost<P> => {
  const { disk } = host;
  if (!host.up) throw new Error("A node that is down cannot crash.");
  if (!(lsn >= disk.lsn && lsn <= lastLsn(disk)))
    throw new Error(
      `A crash cannot keep the log up to ${lsn}: it must keep the durable records (up to ${disk.lsn}) and can keep at most the appended ones (up to ${lastLsn(disk)}).`,
    );
  const kept = { ...markDurable(disk, lsn), pending: EMPTY };
  return {
    up: false,
    core: undefined,
    disk: kept,
    held: EMPTY,
    timers: NO_TIMERS as ArmedTimers<P>,
    choice: undefined,
  };
};

const markDurable = <P extends Protocol>(disk: Disk<P>, lsn: Lsn): Disk<P> => {
  const count = lsn - disk.lsn;
  if (count === 0) return disk;
  const isAll = count === disk.pending.length;
  return {
    lsn,
    records: disk.records.concat(isAll ? disk.pending : disk.pending.slice(0, count)),
    pending: isAll ? EMPTY : disk.pending.slice(count),
    discarded: disk.discarded,
  };
};

/** Drops the durable records up to a number. */
export const dropRecords = <P extends Protocol>(disk: Disk<P>, upTo: Lsn): Disk<P> => {
  const first = firstLsn(disk);
  if (upTo < first) return disk;
  return {
    lsn: disk.lsn,
    records: disk.records.slice(upTo - first + 1),
    pending: disk.pending,
    discarded: disk.discarded,
  };
};
