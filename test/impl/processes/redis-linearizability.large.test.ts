// Three processes serve Redis clients and are killed in turn. The clients' history must be
// linearizable.
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { checkHistory, type HistoryEvent, historyText } from "../../../checker/index.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { until } from "../../support/until.ts";
import { kill } from "./processes.ts";
import { startCliCluster } from "./quorate-run.ts";

const NAMES = ["a", "b", "c"] as const;
/** A busy machine must not cause elections. */
const FLAGS = ["--redis", "0", "--election", "[2000,4000]"];
const KEYS = ["x", "y", "z"];

test.for(sampleEvenly(["raft", "multi-paxos", "zab", "primary-backup"], 1))(
  "%s is linearizable for Redis clients while each node is killed in turn",
  async (protocol) => {
    const { nodes, start } = await startCliCluster(NAMES, protocol, ...FLAGS);
    const portOf = (name: (typeof NAMES)[number]) =>
      Number(/served at 127\.0\.0\.1:(\d+)/.exec(nodes[name].stdout())?.[1]);
    const history: HistoryEvent[] = [];
    let lastValue = 0;
    let lastClient = 0;
    let isOver = false;
    onTestFinished(() => void (isOver = true));
    const answered = () => history.filter(({ type }) => type === "ok").length;

    /** Reads and writes through one node until it fails, then through the next as a new client. */
    const runClient = async (first: number): Promise<void> => {
      for (let at = first; !isOver; at++) {
        const process = ++lastClient;
        const redis = new Redis(portOf(NAMES[at % 3]), {
          lazyConnect: true,
          retryStrategy: () => null,
        });
        redis.on("error", () => undefined);
        let pending: HistoryEvent | undefined;
        try {
          await redis.connect();
          for (let turn = 0; !isOver; turn++) {
            const key = KEYS[(turn + first) % KEYS.length];
            // Reads alternate with writes of unique values. `f` names the operation.
            const value = turn % 2 === 0 ? `${++lastValue}` : null;
            const isWrite = value !== null;
            pending = { process, f: isWrite ? "write" : "read", key, value };
            history.push({ ...pending, type: "invoke" });
            if (isWrite) await redis.set(key, value);
            const found = isWrite ? value : await redis.get(key);
            history.push({ ...pending, type: "ok", value: found ?? null });
            pending = undefined;
          }
        } catch {
          // The type "info" marks an operation whose outcome is unknown.
          if (pending) history.push({ ...pending, type: "info" });
        }
        redis.disconnect();
      }
    };

    // Two clients start at each node. They must make progress before and after each kill.
    const clients = [0, 1, 2, 0, 1, 2].map(runClient);
    for (const name of NAMES) {
      const before = answered();
      await until("more is done", () => answered() > before + 100, 120_000);
      await kill(nodes[name]);
      const afterKill = answered();
      await until("the other two go on", () => answered() > afterKill + 100, 120_000);
      await start(name);
    }
    isOver = true;
    await Promise.all(clients);

    const result = checkHistory(history);
    expect(result.verdict, historyText(result)).toBe("holds");
    expect(result.operations).toBeGreaterThan(600);

    // The check must be able to fail: one stale read makes it report a violation.
    const staleIndex = history.findLastIndex(
      ({ f, type, value: found }) => f === "read" && type === "ok" && Number(found) > 300,
    );
    const withStaleRead = history.with(staleIndex, { ...history[staleIndex], value: "1" });
    expect(checkHistory(withStaleRead).verdict).toBe("violated");
  },
);
