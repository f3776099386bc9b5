// Drives one node by hand, and returns the effects of each input as lines of text:
//
//   append 3: RECORD       appends a record at log position 3
//   b after 3: MESSAGE     sends a message to b once the log is durable up to 3 (0: at once)
//   s#1 after 3: RESULT    replies to request 1 of session s, on the same condition
//   set TIMER 150-300      sets a timer to between 150 and 300 ms
//   cancel TIMER           cancels a timer
//   discard to 4 after 5   drops the records up to 4 once the log is durable up to 5
//   reject b: REASON       ignores an invalid message from b
import type { Core, Durable, Effect, Input, Protocol } from "../../../impl/runtime/core.ts";

export interface Formatters<P extends Protocol> {
  readonly record: (record: P["record"]) => string;
  readonly message: (message: P["message"]) => string;
  readonly result: (result: P["result"]) => string;
}

export class NodeDriver<P extends Protocol> {
  readonly #core: Core<P>;
  readonly #format: Formatters<P>;
  memory: P["state"];
  /** The effects of starting the node. */
  readonly bootEffects: readonly string[];
  /** All effects since then, unformatted. */
  readonly effects: Effect<P>[] = [];

  constructor(
    core: Core<P>,
    format: Formatters<P>,
    config: P["config"],
    self: string,
    disk: Durable<P>,
  ) {
    this.#core = core;
    this.#format = format;
    const { state, effects } = core.boot(config, self, disk);
    this.memory = state;
    this.bootEffects = effects.flatMap((effect) => formatEffect(effect, format));
  }

  receive(from: string, message: P["message"]): readonly string[] {
    return this.#step({ kind: "message", from, message });
  }

  request(seq: number, command: P["command"], session = "s"): readonly string[] {
    return this.#step({ kind: "request", session, seq, command });
  }

  /** Reports that the log is durable up to this position. */
  syncTo(lsn: number): readonly string[] {
    return this.#step({ kind: "durable", lsn });
  }

  fireTimer(timer: {
    readonly type: string;
    readonly [field: string]: unknown;
  }): readonly string[] {
    return this.#step({ kind: "timer", timer: JSON.stringify(timer) });
  }

  #step(input: Input<P>): readonly string[] {
    const { state, effects } = this.#core.step(this.memory, input);
    this.memory = state;
    this.effects.push(...effects);
    return effects.flatMap((effect) => formatEffect(effect, this.#format));
  }
}

const formatTimer = (json: string): string => Object.values(JSON.parse(json)).join(" ");

const formatEffect = <P extends Protocol>(
  effect: Effect<P>,
  format: Formatters<P>,
): string | string[] => {
  switch (effect.kind) {
    case "append":
      return effect.records.map(
        (record, i) => `append ${effect.lsn + i}: ${format.record(record)}`,
      );
    case "discard":
      return `discard to ${effect.upTo} after ${effect.after}`;
    case "send":
      return `${effect.to} after ${effect.after}: ${format.message(effect.message)}`;
    case "reply":
      return `${effect.session}#${effect.seq} after ${effect.after}: ${format.result(effect.result)}`;
    case "setTimer":
      return `set ${formatTimer(effect.timer)} ${effect.milliseconds.join("-")}`;
    case "cancelTimer":
      return `cancel ${formatTimer(effect.timer)}`;
    case "choose":
      return `choose ${effect.label}`;
    case "reject":
      return `reject ${effect.from}: ${effect.why}`;
  }
};
