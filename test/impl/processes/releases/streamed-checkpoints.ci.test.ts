// Large nodes of two-phase commit write checkpoints between their other records. These tests cut such
// a log as a crash or a compaction would, and compare its replay with that of the ordinary records.
import { expect, test } from "vitest";
import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import { commitConfig } from "../../../../impl/commit/two-phase-commit/config.ts";
import * as cores from "../../../../impl/kit/create-core.ts";
import { findAbandonedRecords } from "../../../../impl/kit/log-upkeep.ts";
import { estimateSize } from "../../../../impl/kit/values.ts";
import { bucketEntries } from "../../../../impl/runtime/buckets.ts";
import { fingerprintText } from "../../../../impl/runtime/fnv1a.ts";
import {
  decisionMessage,
  noVote,
  open,
  prepare,
  transfer,
  tx,
} from "../../commit/two-phase-commit/test-site.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { importReleasedModule, loadProtocol } from "./release.ts";

const ACCOUNTS = 10_500;
const config: Untyped = commitConfig({
  coordinator: "c",
  participants: ["a", "b"],
  limits: { log: 100 },
});
const nameAccount = (i: number) => `account ${i}`.padEnd(100, ".");

/** Boots a node. `log` keeps all records, including the discarded ones. */
const bootNode = (self: string, records: Untyped[], options: cores.CoreOptions = {}) => {
  const core = cores.createLiveCore(commit, options);
  const log = [...records];
  const { state, effects } = core.boot(config, self, { lsn: log.length, records });
  const append = (all: readonly Untyped[]) =>
    log.push(...all.flatMap(({ records = [] }) => records));
  append(effects);
  const step = (input: Untyped) => append(core.step(state, input).effects);
  return {
    log,
    memory: state,
    sync: () => step({ kind: "durable", lsn: log.length }),
    request: (command: object) => step({ kind: "request", session: "s", seq: log.length, command }),
    receive: (from: string, message: object) => step({ kind: "message", from, message }),
  };
};

/** The checkpoint of this store begins at once, while transaction 1.1 is prepared. */
const bootStore = (options?: cores.CoreOptions) => {
  const opened = Array.from({ length: ACCOUNTS }, (_, i) => ({
    type: "opened",
    account: nameAccount(i),
    amount: 8,
  }));
  const redo = [{ account: nameAccount(0), balance: 3 }];
  return bootNode(
    "a",
    [...opened, { type: "prepared", tx: tx(), low: tx(), redo, writers: ["a"] }],
    options,
  );
};

const replay = (
  self: string,
  records: Untyped[],
  kit = cores,
  protocol: Untyped = commit,
): string => {
  const disk = { lsn: records.length, records };
  const { state }: Untyped = kit.replayLog(kit.prepareHandlers(protocol), config, self, disk);
  const { accounts = {}, transactions, remembered: { young = {}, gone = {} } = {} } = state;
  const entries = [accounts, young]
    .flatMap((map) => bucketEntries(map))
    .concat(Object.entries(gone.hashes ?? {}));
  const lines = entries.map((entry) => JSON.stringify(entry)).sort();
  return fingerprintText(JSON.stringify(transactions) + lines.join());
};

const omitCheckpoints = (log: Untyped[]) => log.filter(({ type }) => !type.startsWith("$"));

const expectCompacted = async (self: string, { log, memory }: ReturnType<typeof bootNode>) => {
  const [expected, kept] = [replay(self, omitCheckpoints(log)), log.slice(memory.discarded)];
  expect(kept[0]).toEqual({ type: "$checkpoint", step: "begin" });
  expect(findAbandonedRecords(kept).size).toBe(0);
  expect(replay(self, kept)).toBe(expected);
  const kit = await importReleasedModule<typeof cores>("kit/create-core");
  const released = await loadProtocol("the previous release", "two-phase-commit");
  expect(replay(self, kept, kit, released)).toBe(expected);
};

test("a store keeps the changes that it makes during a checkpoint, wherever it crashes", async () => {
  const store = bootStore();
  let [number, syncs] = [1, 0];
  for (; store.memory.discarded === 0; store.sync(), syncs++) {
    for (let i = 0; i < 20; i++) {
      store.receive("c", decisionMessage(number % 3 ? "commit" : "abort", number++));
      store.request(open(`new ${number}`, 5));
      const operations = [nameAccount(number % 30), `new ${number}`].map((account) => ({
        account,
        add: 1,
      }));
      store.receive("c", prepare(0, number, { operations }));
    }
    expect(replay("a", store.log)).toBe(replay("a", omitCheckpoints(store.log)));
  }
  expect(syncs).toBeGreaterThan(3);
  await expectCompacted("a", store);
  expect(bootNode("a", store.log).memory.state).toMatchObject({
    accountCount: ACCOUNTS + number - 1,
  });
});

test("a store writes a new checkpoint after an interrupted one", async () => {
  const store = bootNode("a", bootStore().log);
  while (store.memory.discarded === 0) store.sync();
  await expectCompacted("a", store);
});

test("a checkpoint begins again if another record is written in fragments meanwhile", () => {
  const store = bootStore({ maxRecordSize: 200 });
  store.request(open("x".repeat(250), 5));
  while (store.memory.discarded === 0) store.sync();
  const restarted = bootNode("a", store.log.slice(store.memory.discarded));
  expect(restarted.memory.state).toMatchObject({ accountCount: ACCOUNTS + 1 });
});

test("a coordinator keeps its forgotten ids, and the outcomes that it logs during a checkpoint", async () => {
  const ids = Array.from({ length: 70_000 }, (_, i) => fingerprintText(`id ${i}`)).join("");
  const filler = Array(10_000).fill({ type: "started", start: 0 });
  const coordinator = bootNode("c", [{ type: "forgotten", ids }, ...filler]);
  coordinator.request(transfer("t"));
  coordinator.receive("a", noVote());
  expect(coordinator.memory.discarded).toBe(0);
  while (coordinator.memory.discarded === 0) coordinator.sync();
  await expectCompacted("c", coordinator);
});

test("a store writes no more for each account at ten times the size", () => {
  const store = bootNode("a", []);
  let accounts = 0;
  const growTo = (count: number): number => {
    for (; accounts < count; store.sync()) store.request(open(nameAccount(accounts++), 5));
    return estimateSize(store.log) / count;
  };
  const [small, large] = [growTo(2_000), growTo(20_000)];
  expect(large).toBeLessThan(1.5 * small);
});
