import { validateEffect } from "./contract.ts";
import type { Effect, NodeId, Protocol, Step } from "./core.ts";
import type { Driver } from "./driver.ts";
import {
  type ArmedTimers,
  type Choice,
  type DeferredEffect,
  type Disk,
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
