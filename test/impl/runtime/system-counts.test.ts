// createSystem turns a protocol's nodes into a transition system, and `exploreAll` visits all its
// states. These tests check that it misses none and invents none. In the sample protocol `tally`,
// primary p numbers each request, and replies once it and backup b have the number on disk.
import { describe, expect, test } from "vitest";
import type { Core } from "../../../impl/runtime/core.ts";
import { exploreAll } from "./system-helpers.ts";
import { findLostNumber, tally, tallyNodes } from "./tally.ts";

/**
 * Each request sends a ping, each ping is answered by a pong, and both nodes count what they
 * receive.
 */
interface Ping {
  readonly config: { readonly peer: string };
  readonly state: { readonly peer: string; readonly received: number };
  readonly message: { readonly type: "ping" } | { readonly type: "pong" };
  readonly record: { readonly type: "none" };
  readonly command: { readonly type: "ping" };
  readonly result: { readonly type: "none" };
  readonly timer: never;
}

const ping: Core<Ping> = {
  name: "ping",
  version: 1,
  boot: ({ peer }) => ({ state: { peer, received: 0 }, effects: [] }),
  step: (state, input) => {
    if (input.kind === "request")
      return {
        state,
        effects: [{ kind: "send", to: state.peer, message: { type: "ping" }, after: 0 }],
      };
    if (input.kind !== "message") return { state, effects: [] };
    const after = { ...state, received: state.received + 1 };
    if (input.message.type === "pong") return { state: after, effects: [] };
    return {
      state: after,
      effects: [{ kind: "send", to: input.from, message: { type: "pong" }, after: 0 }],
    };
  },
};

/**
 * Counts the states and transitions of an independent model of the same system, made only of
 * counters.
 */
const countStates = (requests: number, losses: number, duplicates: number, crashes: number) => {
  const initial = {
    requestsMade: 0,
    // Messages in flight.
    pings: 0,
    pongs: 0,
    receivedByA: 0,
    receivedByB: 0,
    isAUp: true,
    isBUp: true,
    // Faults that may still occur.
    losses,
    duplicates,
    crashes,
  };

  /** Yields the fields that each possible step changes. */
  function* possibleChanges(state: typeof initial): Generator<Partial<typeof initial>> {
    const { requestsMade, pings, pongs, receivedByA, receivedByB, isAUp, isBUp } = state;
    const { losses, duplicates, crashes } = state;

    // a sends a ping, b answers one, or a receives a pong.
    if (isAUp && requestsMade < requests)
      yield { requestsMade: requestsMade + 1, pings: pings + 1 };
    if (isBUp && pings > 0)
      yield { pings: pings - 1, pongs: pongs + 1, receivedByB: receivedByB + 1 };
    if (isAUp && pongs > 0) yield { pongs: pongs - 1, receivedByA: receivedByA + 1 };

    // The network loses or duplicates a message.
    if (losses > 0 && pings > 0) yield { pings: pings - 1, losses: losses - 1 };
    if (losses > 0 && pongs > 0) yield { pongs: pongs - 1, losses: losses - 1 };
    if (duplicates > 0 && pings > 0) yield { pings: pings + 1, duplicates: duplicates - 1 };
    if (duplicates > 0 && pongs > 0) yield { pongs: pongs + 1, duplicates: duplicates - 1 };

    // A node crashes and forgets its count, or restarts.
    if (crashes > 0 && isAUp) yield { isAUp: false, receivedByA: 0, crashes: crashes - 1 };
    if (crashes > 0 && isBUp) yield { isBUp: false, receivedByB: 0, crashes: crashes - 1 };
    if (!isAUp) yield { isAUp: true };
    if (!isBUp) yield { isBUp: true };
  }

  // A breadth-first search: the loop also visits the states that it adds.
  const seen = new Set([JSON.stringify(initial)]);
  let generated = 1;
  for (const text of seen) {
    const state = JSON.parse(text);
    for (const change of possibleChanges(state)) {
      generated++;
      seen.add(JSON.stringify({ ...state, ...change }));
    }
  }
  return { states: seen.size, generated };
};

describe("createSystem has as many states and transitions as an independent model", () => {
  const bounds = [0, 1, 2].flatMap((losses) =>
    [0, 1].flatMap((duplicates) =>
      [0, 1].map((crashes) => [3, losses, duplicates, crashes] as const),
    ),
  );

  test.each([...bounds, [2, 1, 2, 2] as const])(
    "%i requests, %i losses, %i duplicates, %i crashes",
    (count, losses, duplicates, crashes) => {
      // The model does not distinguish requests, so use one request with several attempts.
      const requests = [
        { session: "s", seq: 1, command: { type: "ping" } as const, to: "a", attempts: count },
      ];
      const found = exploreAll({
        core: ping,
        nodes: { a: { peer: "b" }, b: { peer: "a" } },
        requests,
        losses,
        duplicates,
        crashes,
      });
      expect({ states: found.states, generated: found.generated }).toEqual(
        countStates(count, losses, duplicates, crashes),
      );
      expect(found.ended).toBe("exhausted");
    },
  );
});

describe("exhaustive exploration of the tally protocol", () => {
  const requests = ["x", "y"].map((session) => ({
    session,
    seq: 1,
    command: { type: "count" } as const,
    to: "p",
    attempts: 2,
  }));
  const bounds = { core: tally, requests, crashes: 2, losses: 1, timers: 1, copies: 1 };

  test("finds no acknowledged number that is lost", () => {
    const found = exploreAll({ ...bounds, crashes: 1, nodes: tallyNodes() }, findLostNumber);
    expect(found.ended).toBe("exhausted");
    expect(found.states).toBeGreaterThan(1_000);
  });

  test("finds the same number of states without its checks of the core", () => {
    const fewer = { ...bounds, nodes: tallyNodes(), requests: requests.slice(0, 1) };
    expect(exploreAll({ ...fewer, unchecked: true }).states).toBe(exploreAll(fewer).states);
  });

  test("finds the shortest trace to a lost number if the backup acknowledges before syncing", () => {
    const found = exploreAll(
      { ...bounds, nodes: tallyNodes("backup answers before its disk") },
      findLostNumber,
    );
    expect(found.wrong?.what).toBe("number 1 was told to x, and is lost");
    expect(found.wrong?.steps.map(({ action }) => action)).toEqual([
      "request",
      "sync",
      "deliver",
      "deliver",
      "crash",
    ]);
  });
});
