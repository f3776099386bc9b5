// Random workloads for two-phase commit, in which clients resend requests and repeat transfers.
import { commitConfig } from "../../../../impl/commit/two-phase-commit/config.ts";
import type { Command, Transfer } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { PRESUMED } from "../../../../impl/commit/two-phase-commit/variants.ts";
import type { Chooser } from "../../../../impl/runtime/simulator/tape.ts";
import { accountRef, balance, nodeFor, open, transfer } from "./accounts.ts";

const listAccountNames = (stores: readonly string[]) =>
  stores.flatMap((store) => [store, `${store}2`]);

/** Draws a transfer from one account to one or two others. */
export const drawTransfer = (draw: Chooser, id: string, stores: readonly string[]): Transfer => {
  const unused = listAccountNames(stores);
  const drawAccount = () => unused.splice(draw.choose(unused.length), 1)[0];
  const command = transfer(id, drawAccount(), drawAccount(), 1 + draw.choose(8));
  return draw.chance(0.3)
    ? { ...command, also: [{ ...accountRef(drawAccount()), amount: 1 + draw.choose(4) }] }
    : command;
};

const CLUSTERS = [
  { participants: ["b", "c"], takesOverAfter: null, limits: { log: 6 } },
  { participants: ["b", "c", "d"], takesOverAfter: 1, limits: { log: 8 } },
  { participants: ["b", "c", "d"], takesOverAfter: null, limits: { log: 8 } },
  { participants: ["b", "c", "d"], takesOverAfter: 0, lockedTries: 0 },
];

/** Creates the cluster and clients for one run. Twelve consecutive seeds cover all settings. */
export const createCommitWorkload = (seed: number) => {
  const config = commitConfig({
    coordinator: "a",
    presumed: PRESUMED[seed % PRESUMED.length],
    milliseconds: { votes: [60, 90], again: [30, 60], inDoubt: [40, 80] },
    ...CLUSTERS[seed % CLUSTERS.length],
  });
  const accounts = listAccountNames(config.participants);
  const unopened = [...accounts];
  const transfers: Transfer[] = [];

  const drawCommand = (draw: Chooser): Command => {
    if (unopened.length > 0) return open(unopened.pop()!);
    const account = accounts[draw.choose(accounts.length)];
    if (draw.chance(0.1)) return open(account);
    if (draw.chance(0.1)) return balance(account);
    if (transfers.length > 0 && draw.chance(0.15)) return transfers[draw.choose(transfers.length)];
    const command = {
      ...drawTransfer(draw, `t${transfers.length}`, config.participants),
      ...(draw.chance(0.25) && {
        provided: [{ ...accountRef(account), atLeast: draw.choose(12) }],
      }),
    };
    transfers.push(command);
    return command;
  };

  return {
    nodes: Object.fromEntries(["a", ...config.participants].map((node) => [node, config])),
    workload: {
      clients: 3,
      requests: 14,
      think: 60,
      patience: 150,
      impatient: "asks again" as const,
      next: (draw: Chooser) => {
        const command = drawCommand(draw);
        return { to: nodeFor(command), command };
      },
    },
    faulty: 3_000,
  };
};
