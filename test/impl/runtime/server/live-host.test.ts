// A host holds back a node's messages, replies and log discards until the record that they name in
// `after` is on disk. This test gives the same random effects to the server's LiveHost and to the
// pure host that the simulator uses. `leaving` is what a step releases.
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Effect, Step } from "../../../../impl/runtime/core.ts";
import type { Driver } from "../../../../impl/runtime/driver.ts";
import {
  emptyDisk,
  lastLsn,
  type OutgoingEffect,
  type UpHost,
} from "../../../../impl/runtime/host.ts";
import { bootHost, handleInput, syncHost } from "../../../../impl/runtime/host-steps.ts";
import { LiveHost } from "../../../../impl/runtime/server/live-host.ts";
import { append, reply, type Scripted, send } from "../scripted-core.ts";

const KINDS = ["append", "send", "reply", "discard"] as const;
type PlannedEffect = readonly [kind: (typeof KINDS)[number], recordsBack: number];
const anyKind = fc.nat(KINDS.length - 1).map((index) => KINDS[index]);

/**
 * Either a step's effects, with `after` counted back from the last record, or a sync of some
 * pending records.
 */
type Move = { readonly effects: readonly PlannedEffect[] } | { readonly synced: number };

const moves: fc.Arbitrary<readonly Move[]> = fc.array(
  fc.oneof(
    fc.record({ effects: fc.array(fc.tuple(anyKind, fc.nat(4)), { maxLength: 5 }) }),
    fc.record({ synced: fc.nat(3) }),
  ),
  { maxLength: 30 },
);

const effectsOf = (
  effects: readonly PlannedEffect[],
  from: number,
): readonly Effect<Scripted>[] => {
  let last = from;
  return effects.map(([kind, recordsBack], i): Effect<Scripted> => {
    if (kind === "append") return append(++last, `record ${last}`);
    const after = Math.max(0, last - recordsBack);
    if (kind === "send") return send("b", `message ${i} after ${after}`, after);
    return kind === "reply"
      ? reply(`answer ${i} after ${after}`, after)
      : { kind: "discard", upTo: after, after };
  });
};

test("LiveHost releases the same effects at the same steps as the pure host", async () => {
  const seen = { waited: 0 };
  await fc.assert(
    fc.property(moves, (all) => {
      // The pure host gets each step from a stub driver, and the live host gets it directly.
      let next: Step<Scripted> = { state: {} as never, effects: [] };
      const driver: Driver<Scripted> = {
        name: "any",
        nodes: ["a", "b"],
        boot: () => next,
        step: () => next,
      };
      let host: UpHost<Scripted> = bootHost(driver, "a", emptyDisk).host;
      const discarded: number[] = [0];
      const noop = () => undefined;
      const live = new LiveHost<Scripted>("any", "a", ["a", "b"], 0, {
        append: noop,
        setTimer: noop,
        cancelTimer: noop,
        rejected: noop,
        discard: (upTo) => void discarded.push(upTo),
      });
      const request = {
        kind: "request",
        session: "s",
        seq: 1,
        command: { type: "do", what: "it" },
      } as const;
      for (const move of all) {
        let leaving: readonly OutgoingEffect<Scripted>[];
        let expected: ReturnType<typeof handleInput<Scripted>>;
        if ("effects" in move) {
          next = { state: {} as never, effects: effectsOf(move.effects, lastLsn(host.disk)) };
          expected = handleInput(driver, "a", host, request);
          leaving = live.perform(next);
        } else {
          next = { state: {} as never, effects: [] };
          const lsn = Math.min(lastLsn(host.disk), host.disk.lsn + 1 + move.synced);
          if (lsn === host.disk.lsn) continue;
          expected = syncHost(driver, "a", host, lsn);
          leaving = live.sync(lsn);
          seen.waited += leaving.length;
        }

        // Both hosts must agree on what is released, pending and discarded.
        host = expected.host;
        expect(leaving).toEqual(expected.leaving);
        assert.equal(live.pending, host.disk.pending.length);
        assert.equal(Math.max(...discarded), host.disk.discarded);
      }
    }),
    { numRuns: 300 },
  );

  // The runs did include effects that had to wait for a sync.
  expect(seen.waited).toBeGreaterThan(50);
});
