// The host of a running node. It follows the rules of `performEffects` in host-steps.ts, but
// updates its state in place. A server never needs earlier states, so the cost of a step does not
// depend on the number of deferred messages or armed timers.
import { validateEffect } from "../contract.ts";
import type { Effect, Lsn, NodeId, Protocol, Step } from "../core.ts";
import type { Choice, DeferredEffect, OutgoingEffect } from "../host.ts";

/** Callbacks for the effects that do not leave the node. */
export interface EffectHandlers<P extends Protocol> {
  append(records: readonly P["record"][]): void;
  setTimer(timer: P["timer"], milliseconds: readonly [min: number, max: number]): void;
  cancelTimer(timer: P["timer"]): void;
  rejected(from: NodeId, why: string): void;
  /** Records up to here are no longer needed. */
  discard(upTo: Lsn): void;
}

export class LiveHost<P extends Protocol> {
  readonly #core: string;
  readonly #self: NodeId;
  readonly #nodes: readonly NodeId[];
  readonly #handlers: EffectHandlers<P>;
  /** The effects that wait for the disk, in the order the core returned them. */
  #deferred: DeferredEffect<P>[] = [];
  #durable: Lsn;
  #last: Lsn;
  choice: Choice | undefined;

  constructor(
    core: string,
    self: NodeId,
    nodes: readonly NodeId[],
    durable: Lsn,
    handlers: EffectHandlers<P>,
  ) {
    this.#core = core;
    this.#self = self;
    this.#nodes = nodes;
    this.#durable = durable;
    this.#last = durable;
    this.#handlers = handlers;
  }

  /** The number of records that are not known to be on disk. */
  get pending(): number {
    return this.#last - this.#durable;
  }

  /**
   * Performs a step's effects, and returns the messages and replies that may leave now, in order.
   * @throws ContractError if any effect is invalid. None is performed in that case.
   */
  perform({ effects }: Step<P>): readonly OutgoingEffect<P>[] {
    this.#check(effects);
    const outgoing: OutgoingEffect<P>[] = [];
    for (const effect of effects) this.#perform(effect, outgoing);
    return outgoing;
  }

  #check(effects: readonly Effect<P>[]): void {
    const context = {
      core: this.#core,
      self: this.#self,
      nodes: this.#nodes,
      last: this.#last,
      choice: this.choice,
    };
    for (const effect of effects) {
      validateEffect(effect, context);
      if (effect.kind === "append") context.last += effect.records.length;
      else if (effect.kind === "choose") context.choice = effect;
    }
  }

  /** Marks the log durable up to `lsn`, and returns the output that was waiting for that. */
  sync(lsn: Lsn): readonly OutgoingEffect<P>[] {
    this.#durable = lsn;
    const outgoing: OutgoingEffect<P>[] = [];
    const deferred = this.#deferred;
    this.#deferred = [];
    for (const effect of deferred) this.#whenDurable(effect, outgoing);
    return outgoing;
  }

  #perform(effect: Effect<P>, outgoing: OutgoingEffect<P>[]): void {
    switch (effect.kind) {
      case "append":
        this.#last += effect.records.length;
        return this.#handlers.append(effect.records);
      case "send":
      case "reply":
      case "discard":
        return this.#whenDurable(effect, outgoing);
      case "setTimer":
        return this.#handlers.setTimer(effect.timer, effect.milliseconds);
      case "cancelTimer":
        return this.#handlers.cancelTimer(effect.timer);
      case "choose":
        this.choice = { label: effect.label, of: effect.of };
        return;
      case "reject":
        return this.#handlers.rejected(effect.from, effect.why);
    }
  }

  #whenDurable(effect: DeferredEffect<P>, outgoing: OutgoingEffect<P>[]): void {
    if (effect.after > this.#durable) this.#deferred.push(effect);
    else if (effect.kind === "discard") this.#handlers.discard(effect.upTo);
    else outgoing.push(effect);
  }
}
