import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findFreeAddress } from "../../../../checker/testing/protocol/free-address.ts";
import {
  type CommitNodeOptions,
  startCommitNode,
} from "../../../../impl/commit/two-phase-commit/embedded.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

test("a coordinator on an empty folder is refused and says what to do; the balances can be read", async () => {
  const home = temporaryFolder();
  const peers = { till: await findFreeAddress(), bank: await findFreeAddress() };
  const open = async (id: string, folder: string) => {
    const node = await startCommitNode({
      id,
      peers,
      coordinator: "till",
      data: join(home, folder),
    });
    onTestFinished(node.close);
    return node;
  };
  const [bank, till] = [await open("bank", "bank"), await open("till", "till")];
  await bank.open({ account: "ann", amount: 5 });
  await expect.poll(() => till.node.connected(), { timeout: 30_000 }).toEqual(["bank"]);
  await till.close();
  const { node } = await open("till", "empty");
  expect((await node.ended)?.message).toMatch(
    /its disk was wiped or replaced.*--replace.*quorate in-doubt list/,
  );
  expect(await bank.balance({ account: "ann" })).toEqual({ type: "balance", amount: 5 });
});

test("an empty store replaces a lost one; earlier transfers are not done again, and new ones are", async () => {
  const home = temporaryFolder();
  const peers = {
    till: await findFreeAddress(),
    east: await findFreeAddress(),
    west: await findFreeAddress(),
  };
  const config = { milliseconds: { votes: [60_000, 60_000] } } as const;
  const open = async (id: string, more: Partial<CommitNodeOptions> = {}) => {
    const node = await startCommitNode({
      id,
      peers,
      coordinator: "till",
      data: join(home, id),
      config,
      timeoutMs: 60_000,
      ...more,
    });
    onTestFinished(node.close);
    return node;
  };
  const [till, east, west] = [await open("till"), await open("east"), await open("west")];
  const pay = (id: string) =>
    till.transfer({
      id,
      from: { store: "east", account: "ann" },
      to: { store: "west", account: "bob" },
      amount: 2,
    });
  await east.open({ account: "ann", amount: 5 });
  await west.open({ account: "bob", amount: 0 });
  expect(await pay("first")).toEqual({ type: "committed" });
  await west.close();

  const anew = { data: join(home, "empty"), replace: true };
  const next = await open("west", anew);
  await expect
    .poll(() => next.open({ account: "bob", amount: 2 }), { timeout: 30_000 })
    .toEqual({ type: "opened" });
  expect([await pay("first"), await pay("second")]).toEqual([
    { type: "committed" },
    { type: "committed" },
  ]);
  const balances = () =>
    Promise.all([east.balance({ account: "ann" }), next.balance({ account: "bob" })]);
  await expect.poll(balances, { timeout: 30_000 }).toMatchObject([{ amount: 1 }, { amount: 4 }]);
});
