// Nodes of Raft as processes, with a link between each two that can be cut, and clients whose history is judged.
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { checkHistory } from "../../../checker/history/check-history.ts";
import type { HistoryEvent } from "../../../checker/history/operation.ts";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { connect } from "../../../impl/kit/client.ts";
import { type Address, formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { until } from "../../support/until.ts";
import { type Cuttable, cuttable } from "./cuttable.ts";
import { kill, type Process } from "./processes.ts";
import { folder, quorate, ready } from "./quorate-run.ts";

const store = raft(keyValue);

export interface RaftCluster {
  readonly addresses: Readonly<Record<string, Address>>;
  readonly client: ReturnType<
    typeof connect<typeof store.schema, ReturnType<typeof store.initial>>
  >;
  start(node: string, ...flags: string[]): Promise<void>;
  /** With kill -9. */
  kill(...nodes: string[]): Promise<void>;
  suspend(node: string): void;
  resume(node: string): void;
  /** Nothing passes between this node and the others. Clients reach it still. */
  cutOff(node: string): void;
  mend(node: string): void;
  leader(): Promise<string>;
}

/** Those after the `first` run only once they are started. */
export const raftCluster = async (
  names: readonly string[],
  first = names.length,
): Promise<RaftCluster> => {
  const home = folder();
  const addresses: Record<string, Address> = {};
  for (const name of names) addresses[name] = await findFreeAddress();
  const links = new Map<string, Cuttable>();
  for (const from of names)
    for (const to of names)
      if (from !== to) links.set(`${from} ${to}`, await cuttable(addresses[to]));
  onTestFinished(async () => {
    await Promise.all([...links.values()].map((link) => link.close()));
  });
  const linksOf = (node: string) =>
    [...links].flatMap(([ends, link]) => (ends.split(" ").includes(node) ? [link] : []));

  const nodes: Record<string, Process> = {};
  const start = async (node: string, ...flags: string[]): Promise<void> => {
    const known = [...new Set([...names.slice(0, first), node])];
    const peers = known
      .map((to) => `${to}=${formatAddress(links.get(`${node} ${to}`)?.at ?? addresses[to])}`)
      .join();
    const listen = formatAddress(addresses[node]);
    const place = ["--id", node, "--peers", peers, "--listen", listen, "--data", join(home, node)];
    nodes[node] = quorate("run", "raft", ...place, "--keep", "200", ...flags);
    await ready(nodes[node]);
  };
  await Promise.all(names.slice(0, first).map((name) => start(name, "--initialise")));
  const client = connect(store, { at: Object.values(addresses), timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  return {
    addresses,
    client,
    start,
    kill: async (...killed) => {
      await Promise.all(killed.map((node) => kill(nodes[node])));
    },
    suspend: (node) => void nodes[node].child.kill("SIGSTOP"),
    resume: (node) => void nodes[node].child.kill("SIGCONT"),
    cutOff: (node) => {
      for (const link of linksOf(node)) link.cut();
    },
    mend: (node) => {
      for (const link of linksOf(node)) link.mend();
    },
    leader: async () => {
      const answer = await client.members();
      if (answer.type !== "members") throw new Error(`members: ${JSON.stringify(answer)}`);
      return answer.leader;
    },
  };
};

export interface Clients {
  /** Waits until so many more operations have been answered. */
  serve(more: number): Promise<void>;
  /** Ends them, reads all once more, and says what is wrong with what they saw. */
  judge(): Promise<{
    readonly verdict: string;
    readonly answered: number;
    readonly violations: readonly unknown[];
  }>;
}

const KEYS = ["k0", "k1", "k2"];

/** Each reads and writes by a connection of its own, which begins at another node. */
export const clientsOf = (
  { addresses }: Pick<RaftCluster, "addresses">,
  count: number,
): Clients => {
  const events: HistoryEvent[] = [];
  const all = Object.values(addresses);
  let [over, answered, next] = [false, 0, 0];

  const work = async (
    first: number,
    isOver: () => boolean,
    commands: () => { key: string; value?: string },
  ): Promise<void> => {
    const at = [...all.slice(first % all.length), ...all.slice(0, first % all.length)];
    const client = connect(store, { at, timeoutMs: 15_000 });
    for (let turn = 0; !isOver(); turn++) {
      const { key, value } = commands();
      const operation = {
        process: `${first}.${turn}`,
        f: value === undefined ? "read" : "write",
        key,
      };
      events.push({ ...operation, type: "invoke", value: value ?? null });
      try {
        const answer = await (value === undefined
          ? client.get({ key })
          : client.put({ key, value }));
        if (answer.type !== "value") throw new Error(JSON.stringify(answer));
        events.push({ ...operation, type: "ok", value: answer.value });
        answered++;
      } catch {
        events.push({ ...operation, type: "info", value: value ?? null });
      }
    }
    await client.close();
  };

  const any = () => {
    const key = KEYS[next++ % KEYS.length];
    return Math.random() < 0.5 ? { key } : { key, value: `v${next}` };
  };
  const working = Array.from({ length: count }, (_, i) => work(i, () => over, any));
  return {
    serve: (more) => {
      const before = answered;
      return until(`${more} more answers`, () => answered >= before + more, 120_000);
    },
    judge: async () => {
      over = true;
      await Promise.all(working);
      const left = [...KEYS];
      await work(
        count,
        () => left.length === 0,
        () => ({ key: left.pop() as string }),
      );
      const { verdict, violations } = checkHistory(events, {
        model: "register",
        consistency: "linearizable",
      });
      return { verdict, answered, violations };
    },
  };
};
