// Numbers must rise across restores, in virtual time. test/impl/kit/restored-numbers.ts is the spec.
import { expect, test } from "vitest";
import { coordinated, coordinator } from "../../../../impl/entries/commit-coordinator.ts";
import { lockService } from "../../../../impl/entries/lock-service.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { createResourceManager } from "../../procedures/resource-manager.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

const IDS = ["a", "b"];

type Issue = (node: Untyped, name: string) => Promise<number>;

/** The token of a lock that is acquired once, and then only renewed. */
let keptToken = 0;

const NUMBERS: readonly (readonly [kind: string, machine: object, issue: Issue])[] = [
  ["fencing tokens", lockService, async (node, name) => (await node.acquire({ name })).token],
  [
    "lease numbers",
    lockService,
    async (node) => {
      const { token = keptToken } = await node.acquire({ name: "kept" });
      keptToken = token;
      await node.renew({ name: "kept", token });
      return (await node.holder({ name: "kept" })).lease;
    },
  ],
  [
    "transaction numbers",
    coordinator,
    async (node) => (await node.begin({ participants: ["bank"] })).transaction,
  ],
  ["versions", keyValue, async (node, key) => (await node.put({ key, value: "" })).version],
  [
    "Raft's terms",
    keyValue,
    async (node, key) => {
      await node["transfer-leadership"]();
      await node.get({ key });
      return node.leadership().term;
    },
  ],
];

const restoreFrom = async (cluster: Cluster, machine: object, file: string): Promise<void> => {
  await cluster.stopAll();
  await cluster.restore(IDS, machine, file);
};

test.each(NUMBERS)("%s rise across any series of restores", (_, machine, issue) =>
  withCluster("raft", async (cluster) => {
    const issued: number[] = [];
    const issueSome = async () => {
      for (const id of "aba") issued.push(await issue(cluster.nodes[id], `${issued.length}`));
    };
    await cluster.create(IDS, machine);
    await issueSome();
    const original = await cluster.backUp("a");
    await issueSome();

    await restoreFrom(cluster, machine, original);
    const unused = await cluster.backUp("a");
    await issueSome();
    const used = await cluster.backUp("a");
    await issueSome();
    for (const file of [original, original, used, used, unused, original]) {
      await restoreFrom(cluster, machine, file);
      await issueSome();
      // A restart replays the log, which must give the same numbers.
      await cluster.start("a");
      await issueSome();
    }
    expect(issued).toEqual([...new Set(issued)].sort((a, b) => a - b));
  }),
);

test("recovery after a restore leaves alone what the old cluster may have committed", () =>
  withCluster("raft", async (cluster) => {
    const bank = createResourceManager();
    const prepare = async (patience = 1_000): Promise<number> => {
      const { transaction } = await cluster.nodes.a.begin({ participants: ["bank"], patience });
      bank.prepare(`quorate-${transaction}`, `payment ${transaction}`);
      return transaction;
    };
    const commit = async (transaction: number) =>
      expect(await cluster.nodes.a.prepared({ transaction, participant: "bank" })).toEqual({
        type: "committed",
      });
    await cluster.create(IDS, coordinator);
    const first = await prepare();
    await commit(first);
    const undecided = await prepare();
    const file = await cluster.backUp("a");
    await commit(undecided);
    const later = await prepare();
    await commit(later);

    // The second restore is from a backup of the first, so it has to keep what that one skipped.
    await restoreFrom(cluster, coordinator, file);
    await cluster.nodes.a.abort({ transaction: await prepare() });
    await restoreFrom(cluster, coordinator, await cluster.backUp("a"));
    const logger = { info() {}, warn() {}, error() {} };
    const stores = coordinated(cluster.nodes.a, { bank }, { logger });
    expect(await stores.transaction({ bank: "new" })).toMatchObject({ type: "committed" });
    await sleep(5_000);
    await expect(stores.recover()).rejects.toThrow(
      RegExp(`quorate-${undecided}, which.*quorate-${later}, which`),
    );
    expect([bank.done, bank.recover()]).toEqual([
      ["new", `payment ${first}`],
      [`quorate-${undecided}`, `quorate-${later}`],
    ]);
  }));

test("a transaction whose coordinator is restored while it prepares is not aborted", () =>
  withCluster("raft", async (cluster) => {
    const bank = createResourceManager();
    await cluster.create(IDS, coordinator);
    const client = cluster.connect(IDS, coordinator);
    const prepare = async (name: string, work: string) => {
      bank.prepare(name, work);
      await restoreFrom(cluster, coordinator, await cluster.backUp("a"));
    };
    await expect(
      coordinated(client, { bank: { ...bank, prepare } }).transaction({ bank: "payment" }),
    ).rejects.toThrow(/the outcome of quorate-\S+ is unknown/);
    expect(bank.recover()).toHaveLength(1);
    await client.close();
  }));
