// `quorate run cas-paxos` under concurrent clients. The large test has many more faults, and other protocols.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { connect } from "../../../impl/kit/client.ts";
import { injectFault } from "./faults.ts";
import { startProxiedCluster } from "./proxied-cluster.ts";
import { startRegisterClients } from "./register-clients.ts";

test("CASPaxos stays linearizable when a node is killed, suspended or cut off", {
  timeout: 300_000,
}, async () => {
  const cluster = await startProxiedCluster("cas-paxos", ["a", "b", "c"]);
  const clients = startRegisterClients(
    cluster.names.map(
      (name) => connect(casPaxos, { at: [cluster.addresses[name]], timeoutMs: 1_000 }) as never,
    ),
  );
  await injectFault(cluster, clients, "kill", "a", 0);
  await injectFault(cluster, clients, "suspend", "b", 0);
  await injectFault(cluster, clients, "cut", "c", 0);
  const { verdict, violations } = await clients.stopAndCheck();
  expect({ verdict, violations }).toEqual({ verdict: "holds", violations: [] });
});
