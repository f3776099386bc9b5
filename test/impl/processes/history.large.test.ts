// Three processes that serve clients of Redis, killed with kill -9 in turn: what the clients saw is linearizable.
import { Redis } from "ioredis";
import { expect, test } from "vitest";
import { checkHistory, type HistoryEvent, historyText } from "../../../checker/index.ts";
import { until } from "../../support/until.ts";
import { kill } from "./processes.ts";
import { operated } from "./quorate-run.ts";

const NAMES = ["a", "b", "c"] as const;
const KEYS = ["x", "y", "z"];

test.for(["raft", "multi-paxos", "zab", "primary-backup"])(
  "what clients of %s see is linearizable while each node is killed in turn",
  async (protocol) => {
    const { nodes, start } = await operated(NAMES, protocol, "--redis", "0");
    const portOf = (name: (typeof NAMES)[number]) =>
      Number(/served at 127\.0\.0\.1:(\d+)/.exec(nodes[name].stdout())?.[1]);
    const history: HistoryEvent[] = [];
    let [value, client, isOver] = [0, 0, false];
    const answered = () => history.filter(({ type }) => type === "ok").length;

    /** Reads and writes by one node for as long as it answers, and then by the next one, as another client. */
    const work = async (first: number): Promise<void> => {
      for (let at = first; !isOver; at++) {
        const process = ++client;
        const redis = new Redis(portOf(NAMES[at % 3]), {
          lazyConnect: true,
          retryStrategy: () => null,
        });
        redis.on("error", () => undefined);
        let asked: HistoryEvent | undefined;
        try {
          await redis.connect();
          for (let turn = 0; !isOver; turn++) {
            const key = KEYS[(turn + first) % KEYS.length];
            asked = {
              process,
              f: turn % 2 === 0 ? "write" : "read",
              key,
              value: turn % 2 === 0 ? `${++value}` : null,
            };
            history.push({ ...asked, type: "invoke" });
            const found =
              asked.f === "write"
                ? await redis.set(key, asked.value as string).then(() => asked?.value)
                : await redis.get(key);
            history.push({ ...asked, type: "ok", value: found ?? null });
            asked = undefined;
          }
        } catch {
          if (asked) history.push({ ...asked, type: "info" });
        }
        redis.disconnect();
      }
    };
    const clients = [0, 1, 2, 0, 1, 2].map(work);
    for (const name of NAMES) {
      const before = answered();
      await until("more is done", () => answered() > before + 100);
      await kill(nodes[name]);
      const then = answered();
      await until("the other two go on", () => answered() > then + 100);
      await start(name);
    }
    isOver = true;
    await Promise.all(clients);

    const result = checkHistory(history);
    expect(result.verdict, historyText(result)).toBe("holds");
    expect(result.operations).toBeGreaterThan(600);

    // One read that is late would have been noticed.
    const late = history.findLastIndex(
      ({ f, type, value: found }) => f === "read" && type === "ok" && Number(found) > 300,
    );
    expect(checkHistory(history.with(late, { ...history[late], value: "1" })).verdict).toBe(
      "violated",
    );
  },
);
