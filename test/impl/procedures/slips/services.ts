// The columns of the table of slips.
import assert from "node:assert/strict";
import { startCommitNode } from "../../../../impl/entries/two-phase-commit.ts";
import type { Service } from "../service.ts";
import { createService } from "../services.ts";

export const ON_RAFT = ["raft", "database"] as const;
export const FIXED_LOGS = ["multi-paxos", "zab", "primary-backup", "leader-follower"] as const;
export const WITH_MACHINES = ["raft", ...FIXED_LOGS] as const;
export const WITH_BACKUPS = [...ON_RAFT, ...FIXED_LOGS] as const;
export const WITH_FIXED_MEMBERS = ["quorum-store", "cas-paxos", ...FIXED_LOGS] as const;
/** These copy a replaced node's data from its peers. */
export const SELF_REPAIRING = ["quorum-store", "cas-paxos", "multi-paxos"] as const;
export const REPLACEABLE = [...SELF_REPAIRING, "two-phase-commit"] as const;
export const REPLICATED = [...ON_RAFT, ...WITH_FIXED_MEMBERS] as const;
export const ALL = [...REPLICATED, "two-phase-commit"] as const;

export type Column = (typeof ALL)[number];

export interface SlipService extends Service {
  /** Whether a node stores what was written through a host. By default all nodes store all. */
  stores?(id: string, writer: string): boolean;
  /** Whether a node cannot write, by design, while only these hosts run. */
  lacksPeers?(host: string, running: string): boolean;
}

const PURSE = 1_000;

/**
 * Unlike the procedures' service, this one keeps its data in the nodes' folders. A write at a store
 * opens an account. One at the coordinator, a, moves a coin from the purse of b to that of c.
 */
const accounts: SlipService = {
  start: async (flags) => ({
    ...(await startCommitNode({ ...flags, coordinator: "a" })),
    id: flags.id,
  }),
  write: async (node, key) => {
    if (node.id === "a") {
      const [from, to] = ["b", "c"].map((store) => ({ store, account: "purse" }));
      const { prefix = "" } = await node.inDoubt();
      return (await node.transfer({ id: prefix + key, from, to, amount: 1 })).type === "committed";
    }
    await node.open({ account: "purse", amount: PURSE });
    return (await node.open({ account: key, amount: 1 })).type === "opened";
  },
  read: async (node, keys) => {
    if (node.id === "a") return [];
    const readBalance = async (account: string): Promise<number | null> => {
      try {
        const { type, amount } = await node.balance({ account });
        assert.equal(type, "balance");
        return amount;
      } catch (error) {
        if (/account/.test((error as { refusal?: string }).refusal ?? "")) return null;
        throw error;
      }
    };
    const movedCoins = Math.abs(((await readBalance("purse")) ?? PURSE) - PURSE);
    const balances = await Promise.all(keys.map(readBalance));
    return [
      ...keys.filter((key) => key.startsWith("a")).slice(0, movedCoins),
      ...keys.filter((_, i) => balances[i] !== null),
    ];
  },
  lacksPeers: (host, running) => host === "a" && !running.includes("bc"),
  stores: (id, writer) => (writer === "a" ? "bc".includes(id) : writer.toLowerCase() === id),
};

export const createSlipService = (name: Column): SlipService =>
  name === "two-phase-commit" ? accounts : createService(name, {});
