// Nodes as an operator starts them, each of whose links to another can be cut, frozen and mended.
import { join } from "node:path";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { type Address, formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { type FaultyProxy, startProxy } from "../runtime/tcp/faulty-proxy.ts";
import { kill, type Process } from "./processes.ts";
import { folder, quorate, ready } from "./quorate-run.ts";

export interface Linked {
  readonly names: readonly string[];
  readonly addresses: Readonly<Record<string, Address>>;
  /** kill -9, and the same command again. */
  restart(node: string): Promise<void>;
  /** Stops the process where it is, or lets it go on. */
  signal(node: string, signal: "SIGSTOP" | "SIGCONT"): void;
  /** Both directions between this node and all others. */
  links(node: string): readonly FaultyProxy[];
  /** The last lines that each node has logged. */
  logs(): string;
}

export const linked = async (
  protocol: string,
  names: readonly string[],
  ...args: string[]
): Promise<Linked> => {
  const home = folder();
  const addresses: Record<string, Address> = {};
  for (const name of names) addresses[name] = await findFreeAddress();
  const relays = new Map<string, FaultyProxy>();
  for (const from of names)
    for (const to of names)
      if (from !== to) relays.set(`${from} ${to}`, await startProxy(addresses[to]));
  const processes: Record<string, Process> = {};
  const start = async (node: string, ...more: string[]): Promise<void> => {
    const peers = names.map(
      (name) =>
        `${name}=${formatAddress(relays.get(`${node} ${name}`)?.address ?? addresses[name])}`,
    );
    const place = ["--id", node, "--peers", peers.join(), "--data", join(home, node)];
    processes[node] = quorate("run", protocol, ...args, ...place, ...more);
    await ready(processes[node]);
  };
  await Promise.all(names.map((name) => start(name, "--initialise")));
  return {
    names,
    addresses,
    restart: async (node) => {
      await kill(processes[node]);
      await start(node);
    },
    signal: (node, signal) => void processes[node].child.kill(signal),
    logs: () =>
      names.map((name) => processes[name].stderr().split("\n").slice(-15).join("\n")).join("\n\n"),
    links: (node) =>
      [...relays].flatMap(([ends, link]) => (ends.split(" ").includes(node) ? [link] : [])),
  };
};
