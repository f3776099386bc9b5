// Probes and signs of life reuse older messages. Nodes of the previous release must accept them,
// and react as the sender expects. Each node here runs the handlers of its own release.
import { describe, expect, test } from "vitest";
import type { Untyped } from "../../kit/machine/logs.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";
import { loadProtocol, loadRelease } from "./release.ts";

const PUT = { type: "put", key: "k", value: "v" } as never;

/** Starts a cluster in which a leads, and only the `upgraded` nodes run the current code. */
const startCluster = async (name: string, upgraded: string, nodes = "abc") => {
  const current: Untyped = await loadProtocol("the current code", name);
  const released: Untyped = await loadProtocol("the previous release", name);
  const { isMessage } = (await loadRelease("the previous release")).buildNodeOptions(released, {
    self: "a",
    peers: { a: { host: "127.0.0.1", port: 0 } },
    data: "",
  });
  const mixHandlers = (kind: "receive" | "expire") => {
    const handle = (node: Untyped, input: Untyped, from?: string): void => {
      if (kind === "receive") expect(isMessage(input), JSON.stringify(input)).toBe(true);
      (upgraded.includes(node.self) ? current : released)[kind][input.type](node, input, from);
    };
    return Object.fromEntries(Object.keys(current[kind]).map((type) => [type, handle]));
  };
  const mixed = { ...current, receive: mixHandlers("receive"), expire: mixHandlers("expire") };
  const cluster = timedCluster<Untyped, Untyped>(mixed, [...nodes], {}, 50);
  cluster.run(1_000);
  return { ...cluster, getLeadership: () => current.leadership(cluster.stateOf("a")) };
};

describe("beside nodes of the previous release", () => {
  test("an idle Multi-Paxos leader stays, until it receives nothing", async () => {
    const { run, request, getLeadership } = await startCluster("multi-paxos", "a");
    run(5_000);
    expect(getLeadership()).toEqual({ role: "leader", leader: "a", term: 1 });
    const replies = request("c", PUT);
    run(3_000, ({ to }) => to !== "a");
    expect(replies).toMatchObject([{ type: "value" }]);
  });

  test("Zab's followers keep their leader while their disks are busy", async () => {
    const cluster = await startCluster("zab", "bc");
    for (const node of "bc") cluster.stallDisk(node);
    const replies = cluster.request("a", PUT);
    cluster.run(2_000);
    expect(replies).toEqual([]);
    for (const node of "bc") cluster.resumeDisk(node);
    cluster.run(100);
    expect(replies).toMatchObject([{ type: "value" }]);
    expect(cluster.getLeadership()).toEqual({ role: "leader", leader: "a", term: 1 });
  });

  test("a primary replaces a backup that it cannot reach", async () => {
    const { send, run, request, stateOf } = await startCluster("primary-backup", "a");
    send("a", "c", { type: "views", of: 0, message: { type: "TimeoutNow", term: 1 } });
    run(200);
    expect(stateOf("a").views.leader).toBe("c");
    const replies = request("c", PUT);
    run(5_000, ({ from, to }) => from + to !== "ab");
    expect(replies).toMatchObject([{ type: "value" }]);
    expect(stateOf("a").view).toEqual({ number: 2, primary: "a", backup: "c" });
  });

  test("a leader of the view server that reaches no holder of the state hands over", async () => {
    const cluster = await startCluster("primary-backup", "e", "abcde");
    const { send, run, request, stateOf, crash } = cluster;
    send("a", "e", { type: "views", of: 0, message: { type: "TimeoutNow", term: 1 } });
    run(200);
    expect(stateOf("c").views.leader).toBe("e");
    crash("a");
    const replies = request("c", PUT);
    run(8_000, ({ from, to }) => !["be", "eb"].includes(from + to));
    expect(replies).toMatchObject([{ type: "value" }]);
    expect(stateOf("c").views.machine.view.primary).toBe("b");
  });
});
