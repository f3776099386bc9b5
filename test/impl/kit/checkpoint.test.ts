// A checkpoint rewrites a node's state into its log, so that older records can be discarded. The
// test drives one node by hand, with `records` as its disk and `lsn` as the last log position. A
// low `slack` makes checkpoints frequent.
import { expect, test } from "vitest";
import type { CasPaxosState } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { casPaxos } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createLiveCore, type RuntimeTypes } from "../../../impl/kit/create-core.ts";
import type { Effect } from "../../../impl/runtime/core.ts";

type Types = RuntimeTypes<typeof casPaxos.schema, CasPaxosState>;

test("a large checkpoint is spread over many steps, and the remaining log restores the whole state", () => {
  const core = createLiveCore(casPaxos, { slack: 10 });
  const config = resolveConfig(casPaxos, { nodes: ["a"] });
  let records: Types["record"][] = [];
  let [lsn, discards, largestAppend] = [0, 0, 0];
  const perform = (effects: readonly Effect<Types>[]): void => {
    const added = effects.flatMap((effect) => (effect.kind === "append" ? effect.records : []));
    largestAppend = Math.max(largestAppend, added.length);
    lsn += added.length;
    records.push(...added);
    for (const effect of effects) {
      if (effect.kind !== "discard") continue;
      records = records.slice(effect.upTo - (lsn - records.length));
      discards++;
    }
  };
  const { state, effects } = core.boot(config, "a", { lsn: 0, records: [] });
  perform(effects);
  for (let seq = 1; seq <= 3_000; seq++) {
    const command = { type: "put", key: `k${(seq * 7) % 1_000}`, value: String(seq) } as const;
    perform(core.step(state, { kind: "request", session: "s", seq, command }).effects);
    // Report syncs until the node appends nothing more.
    for (let before = -1; before < lsn; ) {
      before = lsn;
      perform(core.step(state, { kind: "durable", lsn }).effects);
    }
  }
  expect(Object.keys(state.state.registers)).toHaveLength(1_000);
  expect(discards).toBeGreaterThan(1);
  // A step appends two records for each of 64 checkpoint parts, plus its own.
  expect(largestAppend).toBeLessThan(140);
  const restarted = core.boot(config, "a", { lsn, records });
  expect(restarted.state.state.registers).toEqual(state.state.registers);
});
