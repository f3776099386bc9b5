// Nodes of Raft in this process, over TCP and with logs on disk: they join, leave and take over while a client counts.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { connect } from "../../../impl/kit/client.ts";
import { natural } from "../../../impl/kit/fields.ts";
import { type Started, start } from "../../../impl/kit/start.ts";
import { replicated } from "../../../impl/kit/state-machine.ts";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";

const counter = raft(
  replicated({
    name: "counter",
    commands: { add: { by: natural }, read: {} },
    results: { total: { total: natural } },
    reads: ["read"],
    initial: () => ({ total: 0 }),
    apply: {
      add: (state, { by }) => ({ type: "total", total: (state.total += by) }) as const,
      read: ({ total }) => ({ type: "total", total }) as const,
    },
  }),
);
type Node = Started<typeof counter.schema, ReturnType<typeof counter.initial>>;

const cluster = async () => {
  const home = mkdtempSync(join(tmpdir(), "quorate-members-"));
  const places: Record<string, string> = {};
  for (const id of ["a", "b", "c", "d", "e"]) places[id] = formatAddress(await findFreeAddress());
  const nodes: Record<string, Node> = {};
  onTestFinished(async () => {
    await Promise.all(Object.values(nodes).map(({ close }) => close()));
    rmSync(home, { recursive: true, force: true });
  });
  const run = async (
    id: string,
    known: readonly string[],
    options: { join?: boolean; folder?: string } = {},
  ) => {
    const peers = Object.fromEntries(known.map((peer) => [peer, places[peer]]));
    const { folder = id, ...rest } = options;
    const config = { keep: 10, piece: 20_000 };
    nodes[id] = await start(counter, {
      id,
      peers,
      data: join(home, folder),
      config,
      timeoutMs: 60_000,
      ...rest,
    });
    return nodes[id];
  };
  const first = ["a", "b", "c"];
  await Promise.all(first.map((id) => run(id, first)));
  const client = connect(counter, { at: first.map((id) => places[id]), timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  return { places, nodes, run, client };
};

const members = (...ids: string[]) => ids.map((id) => expect.objectContaining({ id, votes: true }));

test("members join, replace one another, leave and come back with an empty disk, while a client counts", async () => {
  const { places, nodes, run, client } = await cluster();
  let [over, counted] = [false, 0];
  const counting = (async () => {
    for (; !over; counted++) await client.add({ by: 1 });
  })();

  await run("d", ["a", "b", "c", "d"], { join: true });
  expect(await client["add-member"]({ id: "d", address: places.d })).toMatchObject({
    members: members("a", "b", "c", "d"),
  });
  await run("e", ["a", "b", "c", "e"], { join: true });
  const replaced = await client["replace-member"]({ id: "c", by: "e", address: places.e });
  expect(replaced).toMatchObject({ type: "members", members: members("a", "b", "d", "e") });
  await nodes.c.close();

  expect(await client["remove-member"]({ id: "b" })).toMatchObject({
    members: members("a", "d", "e"),
  });
  await nodes.b.close();
  await run("b", ["a", "b", "d", "e"], { join: true, folder: "b-2" });
  expect(await client["add-member"]({ id: "b", address: places.b })).toMatchObject({
    members: members("a", "d", "e", "b"),
  });

  expect(await client["transfer-leadership"]({ to: "b" })).toEqual({ type: "leader", id: "b" });
  expect(await client.members()).toMatchObject({ leader: "b" });
  over = true;
  await counting;
  expect(counted).toBeGreaterThan(0);
  for (const id of ["a", "b", "d", "e"])
    expect(await nodes[id].read()).toEqual({ type: "total", total: counted });
});

test("a change of the members that makes no sense is refused, and nothing changes", async () => {
  const { places, client } = await cluster();
  const refused = (why: string) => ({ type: "refused", why });
  expect(await client["add-member"]({ id: "d", address: places.a })).toEqual(
    refused(`a has the address ${places.a}; each node needs its own`),
  );
  expect(await client["add-member"]({ id: "d", address: "here" })).toEqual(
    refused('address: expected host:port, for example 127.0.0.1:7004 (got "here")'),
  );
  expect(await client["replace-member"]({ id: "x", by: "d", address: places.d })).toEqual(
    refused("x is no member; those are a, b, c"),
  );
  expect(await client["transfer-leadership"]({ to: "x" })).toEqual(
    refused("x is not a voting member; the voters are a, b, c"),
  );
  expect(await client.members()).toMatchObject({
    members: ["a", "b", "c"].map((id) => ({ id, address: places[id] })),
  });
});

test("a node that has left, though nobody told it, serves no clients", async () => {
  const { places, nodes, run, client } = await cluster();
  const { leader } = (await client.members()) as { leader: string };
  const [gone, other] = ["a", "b", "c"].filter((id) => id !== leader);
  await nodes[gone].close();
  await nodes[other]["remove-member"]({ id: gone });
  await run(gone, ["a", "b", "c"]);
  const asking = connect(counter, { at: places[gone], timeoutMs: 60_000 });
  onTestFinished(() => asking.close());
  // The others let go of it some time after it has left.
  const served = async (): Promise<void> => {
    for (;;) await asking.read();
  };
  await expect(served()).rejects.toThrow(`node "${gone}" is not a member of the cluster`);
});
