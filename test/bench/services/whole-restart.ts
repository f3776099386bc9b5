// Measures how soon each replicated log answers after all three nodes, in this process, restart.
import { rmSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { join } from "node:path";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import type { Address } from "../../../impl/runtime/tcp/address.ts";
import { built } from "../built.ts";
import { sum } from "./service.ts";

type RaftEntry = typeof import("../../../impl/entries/raft.ts");
const { start, keyValue } = await built<RaftEntry>("entries/raft.js");

/** The function that each entry point exports. */
const LOGS: Readonly<Record<string, string>> = {
  raft: "raft",
  "multi-paxos": "multiPaxos",
  zab: "zab",
  "primary-backup": "primaryBackup",
  "leader-follower": "leaderFollower",
};
const NODES = ["a", "b", "c"];
const VALUE = "x".repeat(60_000);

interface DataSize {
  readonly keys: number;
  readonly restarts: number;
}

const SIZES: Readonly<Record<string, DataSize>> = {
  "36mb": { keys: 600, restarts: 3 },
  "360mb": { keys: 6_000, restarts: 1 },
};
const PUTS_IN_FLIGHT = 10;
const TIMEOUT_MS = 120_000;
const MAX_RATIO_TO_RAFT = 3;

/** For each restart, the time until all nodes run, and from then until a get is answered. */
interface RestartTimes {
  readonly startMs: number[];
  readonly answerMs: number[];
}

const timeRestarts = async (
  name: string,
  { keys, restarts }: DataSize,
  folder: string,
): Promise<RestartTimes> => {
  const entry = await built<Record<string, RaftEntry["raft"]>>(`entries/${name}.js`);
  const protocol = entry[LOGS[name]](keyValue);
  const peers: Record<string, Address> = {};
  for (const id of NODES) peers[id] = await findFreeAddress();
  const options = { peers, log: () => undefined, timeoutMs: TIMEOUT_MS };
  const startAll = () =>
    Promise.all(NODES.map((id) => start(protocol, { ...options, id, data: join(folder, id) })));
  const nodes = await startAll();
  const stopAll = () => Promise.all(nodes.splice(0).map((node) => node.close()));
  const put = (key: number) => nodes[0].put({ key: `k${key}`, value: VALUE });
  const times: RestartTimes = { startMs: [], answerMs: [] };
  try {
    for (let restart = 0; restart < restarts; restart++) {
      // Later rounds write too, so that each restart finds another end of the log.
      for (let done = 0; done < keys; done += PUTS_IN_FLIGHT)
        await Promise.all(Array.from({ length: PUTS_IN_FLIGHT }, (_, i) => put(done + i)));
      await stopAll();
      const stoppedAt = performance.now();
      nodes.push(...(await startAll()));
      const startedAt = performance.now();
      const result = await nodes[2].get({ key: `k${keys - 1}` });
      if (result.type !== "value" || result.value !== VALUE)
        throw new Error(`${name} did not return the last value after a restart`);
      times.startMs.push(Math.round(startedAt - stoppedAt));
      times.answerMs.push(Math.round(performance.now() - startedAt));
    }
  } finally {
    await stopAll();
    rmSync(folder, { recursive: true });
  }
  return times;
};

/** Runs the rows whose `services/restart/SIZE/LOG` contains the text, and Raft to compare with. */
export const benchWholeRestart = async (
  only: string,
  createFolder: () => string,
): Promise<void> => {
  for (const [sizeName, size] of Object.entries(SIZES)) {
    const nameRow = (name: string): string => `services/restart/${sizeName}/${name}`;
    const selected = Object.keys(LOGS).filter((name) => nameRow(name).includes(only));
    if (selected.length === 0) continue;
    let raftMs: number | undefined;
    for (const name of new Set(["raft", ...selected])) {
      const { startMs, answerMs } = await timeRestarts(name, size, createFolder());
      raftMs ??= sum(answerMs);
      const ratio = sum(answerMs) / raftMs;
      const verdict = ratio <= MAX_RATIO_TO_RAFT ? "met" : "MISSED";
      console.log(
        `${nameRow(name)}: started in ${startMs.join(", ")} ms, and answered ${answerMs.join(", ")} ms later; ` +
          `${ratio.toFixed(1)} times Raft, at most ${MAX_RATIO_TO_RAFT}: ${verdict} ` +
          `(load ${loadavg()[0].toFixed(1)} on ${availableParallelism()} cores)`,
      );
    }
  }
};
