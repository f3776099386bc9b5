// Clients of a bank with two stores on two-phase commit. They record the outcome of each transfer.

import { expect, onTestFinished } from "vitest";
import { DEFAULT_CLUSTER } from "../../../impl/cli/parse-flags.ts";
import { commit } from "../../../impl/commit/two-phase-commit/commit.ts";
import type { TwoPhaseCommit } from "../../../impl/commit/two-phase-commit/node.ts";
import type { Outcome, Result } from "../../../impl/commit/two-phase-commit/schema.ts";
import { isResult } from "../../../impl/commit/two-phase-commit/schema.ts";
import type { Address } from "../../../impl/runtime/tcp/address.ts";
import { type Client, connect } from "../../../impl/runtime/tcp/client.ts";

export const SITES = ["bank", "east", "west"] as const;
export type Site = (typeof SITES)[number];

export const INITIAL_BALANCE = 1_000;
const alice = { store: "east", account: "alice" };
const bob = { store: "west", account: "bob" };

export const bankClient = (address: Address): Client<TwoPhaseCommit> => {
  const { name, version } = commit;
  const client = connect<TwoPhaseCommit>({
    addresses: [address],
    cluster: DEFAULT_CLUSTER,
    protocol: name,
    version,
    isResult,
    limits: { backoffMs: [5, 50] },
    // A request may have to outlast several restarts on a busy machine.
    timeoutMs: 600_000,
  });
  onTestFinished(() => client.close());
  return client;
};

export interface Bank {
  /** Transfers the amount from alice to bob. */
  transfer(id: string, amount: number): Promise<Outcome>;
  /** Waits until no account is locked, and checks the balances against the recorded outcomes. */
  check(): Promise<void>;
  readonly outcomes: ReadonlyMap<string, { readonly outcome: Outcome; readonly amount: number }>;
}

export const openBank = async (addresses: Readonly<Record<Site, Address>>): Promise<Bank> => {
  const clients = {
    bank: bankClient(addresses.bank),
    east: bankClient(addresses.east),
    west: bankClient(addresses.west),
  };
  const outcomes = new Map<string, { outcome: Outcome; amount: number }>();
  const command = (id: string, amount: number) =>
    ({ type: "transfer", id, from: alice, to: bob, amount }) as const;

  const balanceOf = async (site: "east" | "west", account: string): Promise<number> => {
    for (;;) {
      const result = await clients[site].request({ type: "balance", account });
      if (result.type === "balance") return result.amount;
      expect(result).toEqual({ type: "locked" });
    }
  };

  expect(
    await clients.east.request({ type: "open", account: "alice", amount: INITIAL_BALANCE }),
  ).toEqual({
    type: "opened",
  });
  expect(
    await clients.west.request({ type: "open", account: "bob", amount: INITIAL_BALANCE }),
  ).toEqual({
    type: "opened",
  });
  return {
    outcomes,
    transfer: async (id, amount) => {
      const outcome = outcomeOf(await clients.bank.request(command(id, amount)));
      outcomes.set(id, { outcome, amount });
      return outcome;
    },
    check: async () => {
      const retryClient = bankClient(addresses.bank);
      for (const [id, { outcome, amount }] of outcomes) {
        // Compare only the outcome. Under presumed commit an abort is not logged, so its reason can
        // change.
        expect((await retryClient.request(command(id, amount))).type, id).toBe(outcome.type);
      }
      await retryClient.close();
      const moved = [...outcomes.values()].reduce(
        (sum, { outcome, amount }) => sum + (outcome.type === "committed" ? amount : 0),
        0,
      );
      expect([await balanceOf("east", "alice"), await balanceOf("west", "bob")]).toEqual([
        INITIAL_BALANCE - moved,
        INITIAL_BALANCE + moved,
      ]);
    },
  };
};

const outcomeOf = (result: Result): Outcome => {
  if (result.type === "committed" || result.type === "aborted") return result;
  throw new Error(`a transfer was answered with ${JSON.stringify(result)}`);
};
