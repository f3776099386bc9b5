// A node at work: what comes in is handed to its core, and what its host lets out is done. What a core may want is checked by the
// same rules as in the explorer and the simulator.
import { randomInt } from "node:crypto";
import type { Durable, Effect, Input, NodeId, Protocol, Step } from "../core.ts";
import type { Driver } from "../driver.ts";
import type { OutgoingEffect } from "../host.ts";
import type { Log } from "../wal/log.ts";
import { LiveHost } from "./live-host.ts";
import { createTimers } from "./timers.ts";

export interface EngineContext<P extends Protocol> {
  readonly log: Pick<Log<P>, "append" | "sync" | "discard">;
  /** Never to itself. */
  send(to: NodeId, message: P["message"]): void;
  reply(session: string, seq: number, result: P["result"]): void;
  rejected(from: NodeId, why: string): void;
  /** A sync has ended, after which so many records are still to be written. */
  synced?(pending: number): void;
  /** After each step of the core, before anything that it wants is done; the input of its boot is `undefined`. */
  stepped?(input: Input<P> | undefined, effects: readonly Effect<P>[], state: P["state"]): void;
  /** The disk failed, or the core broke its contract: told once, and nothing leaves the node any more. */
  failed(error: unknown): void;
}

export interface Engine<P extends Protocol> {
  take(input: Extract<Input<P>, { kind: "message" | "request" }>): void;
  /** Takes nothing more. Done when all that was taken is durable, and what waited for that has left; or at a failure. */
  drain(): Promise<void>;
  /** At once, with nothing more written and nothing let out. */
  halt(): void;
  /** Records that are not on disk yet. */
  readonly pending: number;
  readonly state: P["state"];
}

/** Boots a core from what its disk holds. What goes wrong at that is thrown, later it is told to `failed`. */
export const startEngine = <P extends Protocol>(
  untraced: Driver<P>,
  self: NodeId,
  { lsn, records }: Durable<P>,
  around: EngineContext<P>,
): Engine<P> => {
  const driver = around.stepped ? withTracing(untraced, around.stepped) : untraced;
  let phase: "working" | "draining" | "halted" = "working";
  let syncing: Promise<void> | undefined;
  const clock = createTimers<P["timer"]>((timer) => guarded(() => hand({ kind: "timer", timer })));
  let discarded = lsn - records.length;
  const host = new LiveHost<P>(driver.name, self, driver.nodes, lsn, {
    append: (added) => void around.log.append(added),
    setTimer: (timer, milliseconds) => {
      if (phase === "working") clock.set(timer, milliseconds);
    },
    cancelTimer: clock.cancel,
    rejected: around.rejected,
    discard: (upTo) => {
      if (upTo <= discarded) return;
      discarded = upTo;
      around.log.discard(upTo).catch(fail);
    },
  });
  let state: P["state"];

  const halt = (): void => {
    phase = "halted";
    clock.cancelAll();
  };

  const fail = (error: unknown): void => {
    if (isHalted()) return;
    halt();
    around.failed(error);
  };

  const isHalted = () => phase === "halted";

  const guarded = (work: () => void): void => {
    if (isHalted()) return;
    try {
      work();
    } catch (error) {
      fail(error);
    }
  };

  /** Does what a step wants, and answers what it chooses, before anything else is handed to the core. */
  const settle = (first: Step<P>, before: readonly OutgoingEffect<P>[] = []): void => {
    let step = first;
    // Before the step sets its timers: a socket is written at the end of the turn, and must not wait for them.
    for (const effect of before) release(effect);
    for (;;) {
      const wanted = host.perform(step);
      state = step.state;
      for (const effect of wanted) release(effect);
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
    if (effect.kind === "reply") around.reply(effect.session, effect.seq, effect.result);
    else if (effect.to !== self) around.send(effect.to, effect.message);
    // A node hears itself as it hears others: later, not in the middle of a step.
    else
      setImmediate(() =>
        guarded(() => hand({ kind: "message", from: self, message: effect.message })),
      );
  };

  const hand = (input: Extract<Input<P>, { kind: "message" | "request" | "timer" }>): void =>
    settle(driver.step(self, state, input));

  /** What is appended while one sync runs waits for the next, and shares it. */
  const syncAll = async (): Promise<void> => {
    try {
      while (!isHalted() && host.pending > 0) {
        const upTo = await around.log.sync();
        if (isHalted()) break;
        // What waited for the disk leaves first, and then the core hears of it.
        const waited = host.sync(upTo);
        settle(driver.step(self, state, { kind: "durable", lsn: upTo }), waited);
        around.synced?.(host.pending);
      }
    } catch (error) {
      fail(error);
    }
    syncing = undefined;
  };

  const drain = async (): Promise<void> => {
    clock.endTurn();
    if (phase === "working") phase = "draining";
    clock.cancelAll();
    while (!isHalted() && host.pending > 0) await syncing;
  };

  try {
    settle(driver.boot(self, { lsn, records }));
  } catch (error) {
    // No timer may fire for a node that never ran.
    halt();
    throw error;
  }
  return {
    take: (input) => {
      if (phase === "working") guarded(() => hand(input));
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

/** A driver whose every step is told, as it was taken. */
const withTracing = <P extends Protocol>(
  driver: Driver<P>,
  tell: NonNullable<EngineContext<P>["stepped"]>,
): Driver<P> => ({
  ...driver,
  boot: (node, disk) => {
    const step = driver.boot(node, disk);
    tell(undefined, step.effects, step.state);
    return step;
  },
  step: (node, state, input) => {
    const step = driver.step(node, state, input);
    tell(input, step.effects, step.state);
    return step;
  },
});
