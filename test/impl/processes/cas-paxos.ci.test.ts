// Runs three `quorate run cas-paxos` processes under concurrent clients, and checks their history.
// `injectFault` causes one fault, requires the clients to make progress, and repairs it.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { connect } from "../../../impl/kit/client.ts";
import { injectFault } from "./faults.ts";
import { startProxiedCluster } from "./proxied-cluster.ts";
import { startRegisterClients } from "./register-clients.ts";

/** Each fault ends as soon as the clients have made progress. */
const HOLD_MS = 0;

test("CASPaxos stays linearizable when a node is killed, suspended or cut off", {
  timeout: 300_000,
}, async () => {
  const cluster = await startProxiedCluster("cas-paxos", ["a", "b", "c"]);
  const clients = startRegisterClients(
    cluster.names.map(
      (name) => connect(casPaxos, { at: [cluster.addresses[name]], timeoutMs: 1_000 }) as never,
    ),
  );
  await injectFault(cluster, clients, "kill", "a", HOLD_MS);
  await injectFault(cluster, clients, "suspend", "b", HOLD_MS);
  await injectFault(cluster, clients, "cut", "c", HOLD_MS);
  const { verdict, violations } = await clients.stopAndCheck();
  expect({ verdict, violations }).toEqual({ verdict: "holds", violations: [] });
});
