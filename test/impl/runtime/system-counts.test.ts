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
  type State = Record<
    | "made"
    | "pings"
    | "pongs"
    | "a"
    | "b"
    | "losses"
    | "duplicates"
    | "crashes"
    | "aDown"
    | "bDown",
    number
  >;
  const next = (s: State): State[] => [
    ...(s.made < requests && !s.aDown ? [{ ...s, made: s.made + 1, pings: s.pings + 1 }] : []),
    ...(s.pings > 0 && !s.bDown
      ? [{ ...s, pings: s.pings - 1, b: s.b + 1, pongs: s.pongs + 1 }]
      : []),
    ...(s.pongs > 0 && !s.aDown ? [{ ...s, pongs: s.pongs - 1, a: s.a + 1 }] : []),
    ...(s.losses > 0 && s.pings > 0 ? [{ ...s, pings: s.pings - 1, losses: s.losses - 1 }] : []),
    ...(s.losses > 0 && s.pongs > 0 ? [{ ...s, pongs: s.pongs - 1, losses: s.losses - 1 }] : []),
    ...(s.duplicates > 0 && s.pings > 0
      ? [{ ...s, pings: s.pings + 1, duplicates: s.duplicates - 1 }]
      : []),
    ...(s.duplicates > 0 && s.pongs > 0
      ? [{ ...s, pongs: s.pongs + 1, duplicates: s.duplicates - 1 }]
      : []),
    ...(s.crashes > 0 && !s.aDown ? [{ ...s, a: 0, aDown: 1, crashes: s.crashes - 1 }] : []),
    ...(s.crashes > 0 && !s.bDown ? [{ ...s, b: 0, bDown: 1, crashes: s.crashes - 1 }] : []),
    ...(s.aDown ? [{ ...s, aDown: 0 }] : []),
    ...(s.bDown ? [{ ...s, bDown: 0 }] : []),
  ];
  const first: State = {
    made: 0,
    pings: 0,
    pongs: 0,
    a: 0,
    b: 0,
    losses,
    duplicates,
    crashes,
    aDown: 0,
    bDown: 0,
  };
  const seen = new Set([JSON.stringify(first)]);
  let generated = 1;
  for (const text of seen) {
    for (const state of next(JSON.parse(text))) {
      generated++;
      seen.add(JSON.stringify(state));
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
      const requests = Array.from({ length: 1 }, () => ({
        session: "s",
        seq: 1,
        command: { type: "ping" } as const,
        to: "a",
        attempts: count,
      }));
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
    const found = exploreAll({ ...bounds, nodes: tallyNodes() }, findLostNumber);
    expect(found.ended).toBe("exhausted");
    expect(found.states).toBeGreaterThan(1_000);
    expect(found.states).toBe(
      exploreAll({ ...bounds, nodes: tallyNodes(), unchecked: true }).states,
    );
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
