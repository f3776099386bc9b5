// Injects one fault under load, and requires the clients to make progress during and after it.
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../support/until.ts";
import type { ProxiedCluster } from "./proxied-cluster.ts";
import type { Clients } from "./register-clients.ts";

export type Fault = "kill" | "suspend" | "cut" | "freeze";

export const injectFault = async (
  cluster: ProxiedCluster,
  clients: Clients,
  fault: Fault,
  node: string,
  holdMs: number,
): Promise<void> => {
  const waitForProgress = async (when: string): Promise<void> => {
    const before = clients.done();
    const describe = () =>
      `more is done ${when} ${fault} of ${node}; last answers: ${clients.last()}\n${cluster.logs()}`;
    await until(describe, () => clients.done() > before + 20, 120_000);
  };
  const links = cluster.links(node);
  if (fault === "kill") await cluster.restart(node);
  if (fault === "cut") for (const link of links) link.cut();
  if (fault === "suspend") cluster.signal(node, "SIGSTOP");
  if (fault === "freeze") for (const link of links) link.freeze();
  await waitForProgress("during");
  if (fault === "suspend" || fault === "freeze") await sleep(holdMs);
  if (fault === "suspend") cluster.signal(node, "SIGCONT");
  if (fault === "freeze") {
    for (const link of links) link.thaw();
    for (const link of links) link.cut();
  }
  await waitForProgress("after");
};
