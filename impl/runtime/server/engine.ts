// The event loop of a running node. It passes inputs to the core, performs the effects, and syncs
// the log. Effects are validated by the same rules as in the transition system and the simulator.

import { randomInt } from "node:crypto";
import type { Durable, Effect, Input, NodeId, Protocol, Step } from "../core.ts";
import type { Driver } from "../driver.ts";
import type { OutgoingEffect } from "../host.ts";
import { toClientReply } from "../refused-copies.ts";
import type { Log } from "../wal/log.ts";
import { LiveHost } from "./live-host.ts";
import { createTimers } from "./timers.ts";

/** The log, the network and the callbacks that an engine uses. */
export interface EngineContext<P extends Protocol> {
  readonly log: Pick<Log<P>, "append" | "sync" | "discard">;
  /** Sends to a peer. The engine delivers messages to this node itself. */
  send(to: NodeId, message: P["message"]): void;
  reply(session: string, seq: number, result: P["result"]): void;
  rejected(from: NodeId, why: string): void;
  /** Called after each sync, with the number of records that are still not on disk. */
  synced?(pending: number): void;
  /**
   * Called after each step, before its effects are performed. For the boot, `input` is undefined.
   */
  stepped?(input: Input<P> | undefined, effects: readonly Effect<P>[], state: P["state"]): void;
  /** Called once if the disk fails or the core breaks its contract. Nothing is sent afterward. */
  failed(error: unknown): void;
  /**
   * The core's timers start only once this resolves. A node that reads no input yet would otherwise
   * conclude that its peers are down.
   */
  readonly ready?: Promise<void>;
}

export interface Engine<P extends Protocol> {
  take(input: Extract<Input<P>, { kind: "message" | "request" }>): void;
  /**
   * Stops taking inputs. Resolves when the log is durable and all output has left, or on failure.
   */
  drain(): Promise<void>;
  /** Stops immediately, without writing or sending anything more. */
  halt(): void;
  /** The number of records that are not on disk yet. */
  readonly pending: number;
  readonly state: P["state"];
}

/** Boots a core from its log. A failed boot throws, and later failures go to `context.failed`. */
export const startEngine = <P extends Protocol>(
  baseDriver: Driver<P>,
  self: NodeId,
  { lsn, records }: Durable<P>,
  context: EngineContext<P>,
): Engine<P> => {
  const driver = context.stepped ? withTracing(baseDriver, context.stepped) : baseDriver;
  let phase: "working" | "draining" | "halted" = "working";
  let syncing: Promise<void> | undefined;
  const timers = createTimers<P["timer"]>((timer) =>
    runGuarded(() => handleInput({ kind: "timer", timer })),
  );
  let heldTimers = context.ready && new Map<P["timer"], readonly [min: number, max: number]>();
  void context.ready?.then(() => {
    if (phase === "working")
      for (const [timer, milliseconds] of heldTimers ?? []) timers.set(timer, milliseconds);
    heldTimers = undefined;
  });
  let discarded = lsn - records.length;
  const host = new LiveHost<P>(driver.name, self, driver.nodes, lsn, {
    append: (added) => void context.log.append(added),
    setTimer: (timer, milliseconds) => {
      if (phase === "working") (heldTimers ?? timers).set(timer, milliseconds);
    },
    cancelTimer: (timer) => {
      heldTimers?.delete(timer);
      timers.cancel(timer);
    },
    rejected: context.rejected,
    discard: (upTo) => {
      if (upTo <= discarded) return;
      discarded = upTo;
      context.log.discard(upTo).catch(fail);
    },
  });
  let state: P["state"];

  const halt = (): void => {
    phase = "halted";
    timers.cancelAll();
  };

  const fail = (error: unknown): void => {
    if (isHalted()) return;
    halt();
    context.failed(error);
  };

  const isHalted = () => phase === "halted";

  const runGuarded = (work: () => void): void => {
    if (isHalted()) return;
    try {
      work();
    } catch (error) {
      fail(error);
    }
  };

  /** Performs a step's effects and answers its choices, before the core gets any other input. */
  const runStep = (first: Step<P>, released: readonly OutgoingEffect<P>[] = []): void => {
    let step = first;
    // Send these before the step sets timers. Sockets are flushed at the end of the event loop's
    // turn, and the flush must not queue behind those timers.
    for (const effect of released) release(effect);
    for (;;) {
      const outgoing = host.perform(step);
      state = step.state;
      for (const effect of outgoing) release(effect);
      const { choice } = host;
      if (!choice) break;
      host.choice = undefined;
      step = driver.step(self, state, {
        kind: "choice",
        label: choice.label,
        index: randomInt(choice.of),
      });
    }
    if (host.pending > 0) syncing ??= syncAll();
  };

  const release = (effect: OutgoingEffect<P>): void => {
    if (effect.kind === "reply") context.reply(effect.session, effect.seq, toClientReply(effect));
    else if (effect.to !== self) context.send(effect.to, effect.message);
    // A message to this node arrives later, like any other, and never in the middle of a step.
    else
      setImmediate(() =>
        runGuarded(() => handleInput({ kind: "message", from: self, message: effect.message })),
      );
  };

  const handleInput = (input: Extract<Input<P>, { kind: "message" | "request" | "timer" }>): void =>
    runStep(driver.step(self, state, input));

  /** Group commit: all records appended during one sync share the next one. */
  const syncAll = async (): Promise<void> => {
    try {
      while (!isHalted() && host.pending > 0) {
        const upTo = await context.log.sync();
        if (isHalted()) break;
        // The output that waited for the disk leaves before the effects of the `durable` input.
        const released = host.sync(upTo);
        runStep(driver.step(self, state, { kind: "durable", lsn: upTo }), released);
        context.synced?.(host.pending);
      }
    } catch (error) {
      fail(error);
    }
    syncing = undefined;
  };

  const drain = async (): Promise<void> => {
    timers.endTurn();
    if (phase === "working") phase = "draining";
    timers.cancelAll();
    while (!isHalted() && host.pending > 0) await syncing;
  };

  try {
    runStep(driver.boot(self, { lsn, records }));
  } catch (error) {
    // No timer may fire for a node that never ran.
    halt();
    throw error;
  }
  return {
    take: (input) => {
      if (phase === "working") runGuarded(() => handleInput(input));
    },
    drain,
    halt,
    get pending() {
      return host.pending;
    },
    get state() {
      return state;
    },
  };
};

/** Wraps a driver so that every step is reported to `onStep`. */
const withTracing = <P extends Protocol>(
  driver: Driver<P>,
  onStep: NonNullable<EngineContext<P>["stepped"]>,
): Driver<P> => ({
  ...driver,
  boot: (node, disk) => {
    const step = driver.boot(node, disk);
    onStep(undefined, step.effects, step.state);
    return step;
  },
  step: (node, state, input) => {
    const step = driver.step(node, state, input);
    onStep(input, step.effects, step.state);
    return step;
  },
});
