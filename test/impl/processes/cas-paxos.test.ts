// `quorate run cas-paxos` under concurrent clients. The large test has many more faults, and other protocols.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { connect } from "../../../impl/kit/client.ts";
import { suffer } from "./faults.ts";
import { linked } from "./linked.ts";
import { registerClients } from "./register-clients.ts";

test("a killed node, a suspended one and cut links: nothing acknowledged is lost", {
  timeout: 300_000,
}, async () => {
  const cluster = await linked("cas-paxos", ["a", "b", "c"]);
  const clients = registerClients(
    cluster.names.map(
      (name) => connect(casPaxos, { at: [cluster.addresses[name]], timeoutMs: 1_000 }) as never,
    ),
  );
  await suffer(cluster, clients, "kill", "a", 0);
  await suffer(cluster, clients, "suspend", "b", 0);
  await suffer(cluster, clients, "cut", "c", 0);
  const { verdict, violations } = await clients.judge();
  expect({ verdict, violations }).toEqual({ verdict: "holds", violations: [] });
});
