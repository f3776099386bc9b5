// What goes wrong while clients are at work, one after the other; after each, and during it, they get on.
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../support/until.ts";
import type { Linked } from "./linked.ts";
import type { Clients } from "./register-clients.ts";

export type Fault = "kill" | "suspend" | "cut" | "freeze";

export const suffer = async (
  cluster: Linked,
  clients: Clients,
  fault: Fault,
  node: string,
  holdMs: number,
): Promise<void> => {
  const more = async (when: string): Promise<void> => {
    const before = clients.done();
    const what = () =>
      `more is done ${when} ${fault} of ${node}; last answers: ${clients.last()}\n${cluster.logs()}`;
    await until(what, () => clients.done() > before + 20, 120_000);
  };
  const links = cluster.links(node);
  if (fault === "kill") await cluster.restart(node);
  if (fault === "cut") for (const link of links) link.cut();
  if (fault === "suspend") cluster.signal(node, "SIGSTOP");
  if (fault === "freeze") for (const link of links) link.freeze();
  await more("during");
  if (fault === "suspend" || fault === "freeze") await sleep(holdMs);
  if (fault === "suspend") cluster.signal(node, "SIGCONT");
  if (fault === "freeze") {
    for (const link of links) link.thaw();
    for (const link of links) link.cut();
  }
  await more("after");
};
