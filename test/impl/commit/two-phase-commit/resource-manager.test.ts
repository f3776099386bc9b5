// A store whose data is in the hands of a resource manager, with real nodes: orders there, accounts elsewhere.
import { expect, onTestFinished, test } from "vitest";
import { findFreeAddress } from "../../../../checker/testing/protocol/free-address.ts";
import {
  type ResourceManager,
  type StartedCommitNode,
  startCommitNode,
} from "../../../../impl/entries/two-phase-commit.ts";
import { isLarge } from "../../../large.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";

/** Goods that are sold once. What it holds outlives its node. */
class Shop implements ResourceManager {
  readonly sold: string[] = [];
  readonly reserved = new Map<string, string>();
  /** The methods that fail from now on, as if the process had ended in them. */
  readonly broken = new Set<keyof ResourceManager>();
  readonly calls: string[] = [];

  #call(method: keyof ResourceManager, transaction: string): void {
    this.calls.push(`${method} ${transaction}`);
    if (this.broken.has(method)) throw new Error(`${method} is broken`);
  }
  prepare(transaction: string, goods: string): void {
    this.#call("prepare", transaction);
    if ([...this.sold, ...this.reserved.values()].includes(goods))
      throw new Error(`${goods} is sold`);
    this.reserved.set(transaction, goods);
  }
  commit(transaction: string): void {
    this.#call("commit", transaction);
    const goods = this.reserved.get(transaction);
    if (goods !== undefined) this.sold.push(goods);
    this.reserved.delete(transaction);
  }
  abort(transaction: string): void {
    this.#call("abort", transaction);
    this.reserved.delete(transaction);
  }
  recover(): string[] {
    return [...this.reserved.keys()];
  }
}

const site = async () => {
  const home = temporaryFolder();
  const peers = {
    till: await findFreeAddress(),
    bank: await findFreeAddress(),
    shop: await findFreeAddress(),
  };
  const running = new Map<string, StartedCommitNode>();
  onTestFinished(
    async () => void (await Promise.all([...running.values()].map((node) => node.close()))),
  );
  const start = async (
    id: keyof typeof peers,
    resource?: ResourceManager,
    data: string = id,
    replace = false,
  ): Promise<StartedCommitNode> => {
    const common = {
      id,
      peers,
      coordinator: "till",
      data: `${home}/${data}`,
      replace,
      timeoutMs: 60_000,
    };
    const config = {
      milliseconds: { votes: [20_000, 20_001], inDoubt: [5_000, 10_000], again: [50, 100] },
    } as const;
    const node = await startCommitNode({ ...common, config, ...(resource && { resource }) });
    running.set(id, node);
    return node;
  };
  const shop = new Shop();
  const till = await start("till");
  const [bank, store] = [await start("bank"), await start("shop", shop)];
  await bank.open({ account: "ann", amount: 100 });
  await bank.open({ account: "shop", amount: 0 });
  const buy = (goods: string, amount: number) =>
    till.transaction({
      ...{
        id: `${goods} for ${amount}`,
        from: { store: "bank", account: "ann" },
        to: { store: "bank", account: "shop" },
      },
      ...{ amount, work: [{ store: "shop", work: goods }] },
    });
  return { shop, till, bank, store, start, buy };
};

test("goods change hands with the money, or neither does", { timeout: 120_000 }, async () => {
  const { shop, bank, buy } = await site();
  expect(await buy("lamp", 30)).toEqual({ type: "committed" });
  expect(await buy("lamp", 30)).toEqual({ type: "committed" });
  expect(await buy("lamp", 31)).toEqual({ type: "aborted", reason: "refused", store: "shop" });
  expect(await buy("sofa", 900)).toEqual({
    type: "aborted",
    reason: "insufficient funds",
    store: "bank",
  });
  await until("the shop has finished", () => shop.reserved.size === 0 && shop.sold.length === 1);
  expect(shop.sold).toEqual(["lamp"]);
  expect(await bank.balance({ account: "ann" })).toEqual({ type: "balance", amount: 70 });
});

test("a resource manager that dies before it commits does so when it is back", {
  timeout: 120_000,
}, async () => {
  const { shop, bank, store, start, buy } = await site();
  shop.broken.add("commit");
  expect(await buy("lamp", 30)).toEqual({ type: "committed" });
  await until("it was to commit", () => shop.calls.some((call) => call.startsWith("commit")));
  await store.close();
  expect([...shop.reserved.values()]).toEqual(["lamp"]);
  shop.broken.clear();
  await start("shop", shop);
  expect(shop.sold).toEqual(["lamp"]);
  expect(shop.recover()).toEqual([]);
  expect(await bank.balance({ account: "ann" })).toEqual({ type: "balance", amount: 70 });
  expect(await buy("sofa", 20)).toEqual({ type: "committed" });
});

test("what was prepared and never voted for is aborted at the next start", {
  timeout: 120_000,
}, async () => {
  const { shop, store, start, buy } = await site();
  await store.close();
  shop.reserved.set("1.7", "lamp");
  await start("shop", shop);
  expect(shop.calls).toEqual(["abort 1.7"]);
  expect(await buy("lamp", 30)).toEqual({ type: "committed" });
});

test.runIf(isLarge)(
  "a new store aborts what was never committed, and does not guess about work that turns up later",
  async () => {
    const { shop, store, start, buy } = await site();
    await buy("sofa", 900);
    await buy("desk", 900);
    await store.close();
    shop.reserved.clear();
    shop.reserved.set("1.1", "sofa");
    const next = await start("shop", shop, "empty", true);
    await until("it is aborted", () => shop.reserved.size === 0);
    expect(shop.sold).toEqual([]);
    await next.close();
    shop.reserved.set("1.2", "desk");
    await expect(start("shop", shop, "empty")).rejects.toThrow("the outcome of 1.2 is unknown");
  },
);

test("a resource manager commits only what the store has on disk", async () => {
  const { shop, store, buy } = await site();
  const unsynced: number[] = [];
  shop.commit = () => void unsynced.push(store.node.state.lsn - store.node.state.durable);
  await buy("lamp", 30);
  await until("it commits", () => unsynced.length > 0);
  expect(unsynced).toEqual([0]);
});

test("a store without a resource manager refuses work, and so does a coordinator's client that names none", async () => {
  const { till } = await site();
  const accounts = {
    from: { store: "bank", account: "ann" },
    to: { store: "bank", account: "shop" },
    amount: 1,
  };
  const asked = (store: string) =>
    till.transaction({ ...accounts, id: store, work: [{ store, work: "lamp" }] });
  expect(await asked("bank")).toEqual({ type: "aborted", reason: "refused", store: "bank" });
  expect(await asked("moon")).toMatchObject({
    type: "refused",
    why: 'work[0].store: "moon" is not one of the stores bank, shop',
  });
});
