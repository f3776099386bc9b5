// Three processes serve Redis clients. Each is killed in turn, including the leader.
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { until } from "../../../support/until.ts";
import { kill } from "../../processes/processes.ts";
import { startCliCluster } from "../../processes/quorate-run.ts";

const NAMES = ["a", "b", "c"] as const;
/** A busy machine must not cause elections. */
const FLAGS = ["--redis", "0", "--election", "[2000,4000]"];

test.for(sampleEvenly(["raft", "multi-paxos"], 1))(
  "%s loses no increment while each node is killed in turn",
  async (protocol) => {
    const { nodes, start } = await startCliCluster(NAMES, protocol, ...FLAGS);
    const portOf = (name: (typeof NAMES)[number]) =>
      Number(/served at 127\.0\.0\.1:(\d+)/.exec(nodes[name].stdout())?.[1]);
    let [counted, unknown, isOver] = [0, 0, false];
    onTestFinished(() => void (isOver = true));

    /** Increments through one node until it fails, and then through the next. */
    const count = async (first: number): Promise<void> => {
      for (let at = first; !isOver; at++) {
        const client = new Redis(portOf(NAMES[at % 3]), {
          lazyConnect: true,
          retryStrategy: () => null,
        });
        client.on("error", () => undefined);
        try {
          await client.connect();
          while (!isOver) {
            unknown++;
            await client.incr("count");
            unknown--;
            counted++;
          }
        } catch {
          // The outcome of the last increment is unknown.
        }
        client.disconnect();
      }
    };
    const clients = [0, 1, 2, 0, 1, 2].map(count);
    for (const name of NAMES) {
      const before = counted;
      await until("more is counted", () => counted > before + 50, 120_000);
      await kill(nodes[name]);
      const then = counted;
      await until("the other two go on", () => counted > then + 50, 120_000);
      await start(name);
    }
    isOver = true;
    await Promise.all(clients);

    const client = new Redis(portOf("a"));
    const total = Number(await client.get("count"));
    client.disconnect();
    expect(total).toBeGreaterThanOrEqual(counted);
    expect(total).toBeLessThanOrEqual(counted + unknown);
  },
);
