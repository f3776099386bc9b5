// Services as processes under concurrent clients, while nodes are killed and suspended and links
// are cut and frozen, again and again. A cut closes a link's connections, and a freeze silently
// drops its traffic.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { connectStore } from "../../../impl/entries/quorum-store.ts";
import { connect } from "../../../impl/kit/client.ts";
import type { Address } from "../../../impl/runtime/tcp/address.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import { listSeeds, seedCount } from "../../large.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { until } from "../../support/until.ts";
import { type Fault, injectFault } from "./faults.ts";
import { startProxiedCluster } from "./proxied-cluster.ts";
import { type Registers, startRegisterClients } from "./register-clients.ts";

const services: Readonly<Record<string, (at: Address) => unknown>> = {
  "cas-paxos": (address) => connect(casPaxos, { at: [address], timeoutMs: 1_000 }),
  "quorum-store": (address) => connectStore({ at: [address], timeoutMs: 1_000 }),
  "multi-paxos": (address) => connect(multiPaxos(keyValue), { at: [address], timeoutMs: 1_000 }),
  raft: (address) => connect(raft(keyValue), { at: [address], timeoutMs: 1_000 }),
};

const FAULTS: readonly Fault[] = ["kill", "suspend", "cut", "freeze"];
/** One short and one long round of all faults. */
const FAULT_COUNT = seedCount(2 * FAULTS.length);
const MIN_OPERATIONS = 1_000;
/** Longer than the timeout after which peers disconnect a silent node. */
const LONG_FAULT_MS = 7_000;

test.each(sampleEvenly(Object.keys(services), 1))(
  `%s stays linearizable through ${FAULT_COUNT} faults`,
  async (name) => {
    // Five nodes of Raft, with a change of members, are in raft.large.test.ts.
    const cluster = await startProxiedCluster(
      name,
      name === "multi-paxos" ? ["a", "b", "c", "d", "e"] : ["a", "b", "c"],
    );
    const addresses = cluster.names.flatMap((node) => [
      cluster.addresses[node],
      cluster.addresses[node],
    ]);
    const clients = startRegisterClients(
      addresses.map((address) => services[name](address) as Registers),
    );
    // The seed shifts which node gets which fault.
    for (const i of listSeeds(FAULT_COUNT)) {
      const node = cluster.names[i % cluster.names.length];
      const isShortRound = Math.floor(i / FAULTS.length) % 2 === 0;
      const holdMs = isShortRound ? 0 : LONG_FAULT_MS;
      await injectFault(cluster, clients, FAULTS[i % FAULTS.length], node, holdMs);
    }
    await until("enough operations", () => clients.done() > MIN_OPERATIONS, 300_000);
    const result = await clients.stopAndCheck();
    expect({ verdict: result.verdict, violations: result.violations }).toEqual({
      verdict: "holds",
      violations: [],
    });
    expect(result.operations).toBeGreaterThan(MIN_OPERATIONS);
  },
);

test("a replica that was suspended catches up with what it has missed", {
  timeout: 600_000,
}, async () => {
  const { addresses, signal } = await startProxiedCluster(
    "quorum-store",
    ["a", "b", "c"],
    "--no-read-repair",
  );
  const [store, suspended] = [addresses.a, addresses.c].map((address) =>
    connectStore({ at: [address], timeoutMs: 60_000 }),
  );
  const keys = Array.from({ length: 50 }, (_, i) => `k${i}`);
  const putAll = (value: string) => Promise.all(keys.map((key) => store.put({ key, value })));
  await putAll("old");
  signal("c", "SIGSTOP");
  const end = performance.now() + LONG_FAULT_MS;
  // The peers time out and close their connections to c, which drops the messages in flight.
  while (performance.now() < end) await putAll("new");
  signal("c", "SIGCONT");
  const localRead = { r: 1, writeBack: false } as const;
  for (const key of keys)
    await until(`c holds the new ${key}`, async () => {
      const found = await suspended.get({ key, ...localRead });
      return found.type === "value" && found.value === "new";
    });
  await Promise.all([store.close(), suspended.close()]);
});
