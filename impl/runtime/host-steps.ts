// What can happen to a node, each as a function from a host to the next.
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
 * Does what a core wants, in the order in which it wants it, as far as the disk allows; what was held back before goes first.
 * @throws ContractError for an effect that makes no sense.
 */
export const performEffects = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  host: UpHost<P>,
  step: Step<P>,
): HostStep<P> => {
  const work = new EffectRunner(driver, node, host);
  for (const effect of step.effects) work.perform(effect);
  const { disk, held, timers, choice, leaving } = work;
  return {
    host: { up: true, core: step.state, disk, held, timers, choice },
    leaving,
    effects: step.effects,
  };
};

const SHARED_EMPTY: readonly never[] = Object.freeze([]);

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

  /** A timer that is not armed may be cancelled: the core need not know whether it has just fired. */
  private cancel(timer: P["timer"]): void {
    if (this.timers[timer] === undefined) return;
    const { [timer]: _, ...timers } = this.timers;
    this.timers = timers as ArmedTimers<P>;
  }
}

const pushOrCreate = <T>(list: readonly T[], item: T): readonly T[] => {
  if (list === SHARED_EMPTY) return [item];
  (list as T[]).push(item);
  return list;
};

const NO_TIMERS: ArmedTimers<never> = Object.freeze({});
const EMPTY: readonly [] = Object.freeze([]);

/** Boots a node from its disk, which hands over its records except those up to `forgotten`, which must have been discarded. */
export const bootHost = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  disk: Disk<P>,
  forgotten: Lsn = 0,
): HostStep<P> => {
  if (forgotten > disk.discarded)
    throw new Error(
      `Records up to ${forgotten} are not all discarded: ${disk.discarded} is the last.`,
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

/** Hands an input to the core. A timer has to be armed, and is not any more; a choice has to have been asked for. */
export const handleInput = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  host: UpHost<P>,
  input: Exclude<Input<P>, { kind: "durable" }>,
): HostStep<P> => {
  const ready = consumeInput(node, host, input);
  return performEffects(driver, node, ready, driver.step(node, host.core, input));
};

const consumeInput = <P extends Protocol>(
  node: NodeId,
  host: UpHost<P>,
  input: Input<P>,
): UpHost<P> => {
  if (host.choice !== undefined) {
    const { label, of } = host.choice;
    if (input.kind !== "choice" || input.label !== label || !(input.index >= 0 && input.index < of))
      throw new Error(
        `Node ${node} waits for the choice "${label}" of ${of}, and got a ${input.kind}.`,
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
    throw new Error(`Node ${node} asked for no choice, and got "${input.label}".`);
  if (input.kind !== "timer") return host;
  if (host.timers[input.timer as P["timer"]] === undefined)
    throw new Error(
      `Node ${node} has no timer "${input.timer}"; armed are: ${Object.keys(host.timers).join(", ") || "none"}.`,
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

/** What was pending up to `lsn` is durable: what waited for it leaves, and then the core hears of it. */
export const syncHost = <P extends Protocol>(
  driver: Driver<P>,
  node: NodeId,
  host: UpHost<P>,
  lsn: Lsn,
): HostStep<P> => {
  const { disk } = host;
  if (host.choice !== undefined)
    throw new Error(`Node ${node} waits for the choice "${host.choice.label}", and cannot sync.`);
  if (!(lsn > disk.lsn && lsn <= lastLsn(disk)))
    throw new Error(
      `Node ${node} cannot sync up to ${lsn}: pending are ${disk.lsn + 1} to ${lastLsn(disk)}.`,
    );
  const synced = {
    up: true,
    core: host.core,
    disk: markDurable(disk, lsn),
    held: host.held,
    timers: host.timers,
  } as const;
  return performEffects(
    driver,
    node,
    { ...synced, choice: undefined },
    driver.step(node, host.core, { kind: "durable", lsn }),
  );
};

/** The node stops. Its disk keeps what was pending up to `lsn`, and nothing of what follows. */
export const crashHost = <P extends Protocol>(host: Host<P>, lsn: Lsn): DownHost<P> => {
  const { disk } = host;
  if (!host.up) throw new Error("A node that is down cannot crash.");
  if (!(lsn >= disk.lsn && lsn <= lastLsn(disk)))
    throw new Error(
      `A crash keeps what is durable, up to ${disk.lsn}, and at most what was appended, up to ${lastLsn(disk)}; not up to ${lsn}.`,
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
  const whole = count === disk.pending.length;
  return {
    lsn,
    records: disk.records.concat(whole ? disk.pending : disk.pending.slice(0, count)),
    pending: whole ? EMPTY : disk.pending.slice(count),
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
