// The host of a node that runs: the rules of `perform.ts`, but in place. Nobody looks at its earlier states, so a step costs the same
// however many messages wait for the disk and however many timers are set.
import { validateEffect } from "../contract.ts";
import type { Effect, Lsn, NodeId, Protocol, Step } from "../core.ts";
import type { Choice, DeferredEffect, OutgoingEffect } from "../host.ts";

export interface EffectHandlers<P extends Protocol> {
  append(records: readonly P["record"][]): void;
  setTimer(timer: P["timer"], milliseconds: readonly [least: number, most: number]): void;
  cancelTimer(timer: P["timer"]): void;
  rejected(from: NodeId, why: string): void;
  /** Records up to here are no longer needed. */
  discard(upTo: Lsn): void;
}

export class LiveHost<P extends Protocol> {
  readonly #core: string;
  readonly #self: NodeId;
  readonly #nodes: readonly NodeId[];
  readonly #does: EffectHandlers<P>;
  /** In the order in which they were wanted. */
  #held: DeferredEffect<P>[] = [];
  #durable: Lsn;
  #last: Lsn;
  choice: Choice | undefined;

  constructor(
    core: string,
    self: NodeId,
    nodes: readonly NodeId[],
    durable: Lsn,
    does: EffectHandlers<P>,
  ) {
    this.#core = core;
    this.#self = self;
    this.#nodes = nodes;
    this.#durable = durable;
    this.#last = durable;
    this.#does = does;
  }

  /** Records that are not known to be on disk. */
  get pending(): number {
    return this.#last - this.#durable;
  }

  /**
   * Does what a step wants, and gives what leaves the node now, in order.
   * @throws ContractError when some of it makes no sense; then nothing of it is done.
   */
  perform({ effects }: Step<P>): readonly OutgoingEffect<P>[] {
    this.#check(effects);
    const leaving: OutgoingEffect<P>[] = [];
    for (const effect of effects) this.#perform(effect, leaving);
    return leaving;
  }

  #check(effects: readonly Effect<P>[]): void {
    const standing = {
      core: this.#core,
      self: this.#self,
      nodes: this.#nodes,
      last: this.#last,
      choice: this.choice,
    };
    for (const effect of effects) {
      validateEffect(effect, standing);
      if (effect.kind === "append") standing.last += effect.records.length;
      else if (effect.kind === "choose") standing.choice = effect;
    }
  }

  /** The log is durable up to here: gives what waited for that. */
  sync(lsn: Lsn): readonly OutgoingEffect<P>[] {
    this.#durable = lsn;
    const leaving: OutgoingEffect<P>[] = [];
    const held = this.#held;
    this.#held = [];
    for (const effect of held) this.#whenDurable(effect, leaving);
    return leaving;
  }

  #perform(effect: Effect<P>, leaving: OutgoingEffect<P>[]): void {
    switch (effect.kind) {
      case "append":
        this.#last += effect.records.length;
        return this.#does.append(effect.records);
      case "send":
      case "reply":
      case "discard":
        return this.#whenDurable(effect, leaving);
      case "setTimer":
        return this.#does.setTimer(effect.timer, effect.milliseconds);
      case "cancelTimer":
        return this.#does.cancelTimer(effect.timer);
      case "choose":
        this.choice = { label: effect.label, of: effect.of };
        return;
      case "reject":
        return this.#does.rejected(effect.from, effect.why);
    }
  }

  #whenDurable(effect: DeferredEffect<P>, leaving: OutgoingEffect<P>[]): void {
    if (effect.after > this.#durable) this.#held.push(effect);
    else if (effect.kind === "discard") this.#does.discard(effect.upTo);
    else leaving.push(effect);
  }
}
