// Tests a second release of a system on real folders, and beside nodes of the first.
import { appendFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { connect } from "../../../impl/entries/kit.ts";
import {
  counter,
  opaque,
  optional,
  partialMapOf,
  record,
  system,
} from "../../../specs/language/index.ts";
import type { Untyped } from "../../../specs/language/system/definition.ts";
import { until } from "../../support/until.ts";
import { createSite, hashFiles } from "./nodes.ts";

const Id = opaque("id", 2);

interface Release {
  readonly hasCoupons?: boolean;
  readonly hasCount?: boolean;
  readonly version?: number;
  readonly migrate?: object;
}

const travel = ({ hasCoupons, hasCount, version = 1, migrate = {} }: Release = {}): object => {
  const fields: Untyped = { id: Id, ...(hasCoupons && { coupon: optional(Id) }) };
  const toRow = ({ id, coupon }: Untyped) => ({ id, ...(hasCoupons && { coupon }) });
  const messages = { Book: { from: "orders", to: "hotel", ...fields } };
  return (system as Untyped)({ name: "travel", version, messages })
    .node("orders", {
      requests: {
        place: {
          args: fields,
          effect: (me: Untyped, args: object) => me.send("hotel", { type: "Book", ...args }),
        },
      },
    })
    .node("hotel", {
      durable: {
        rooms: partialMapOf(Id, record(fields) as Untyped),
        ...(hasCount && { count: counter(2) }),
      },
      migrate,
      requests: {
        wait: {
          args: { id: Id },
          effect() {},
          until: (me: Untyped, { id }: Untyped) => me.rooms.has(id),
        },
        find: {
          args: { id: Id },
          reply: { room: record(fields), count: counter(2) },
          effect: (me: Untyped, { id }: Untyped) => ({
            room: me.rooms.get(id),
            count: hasCount ? me.count : 0,
          }),
        },
      },
      on: { Book: (me: Untyped, m: Untyped) => void me.rooms.set(m.id, toRow(m)) },
    })
    .spec({});
};

const startTravel = async () => {
  const site = await createSite("orders", "hotel");
  const nodes: Record<string, Untyped> = {};
  const deploy = async (id: string, release?: Release): Promise<void> => {
    await nodes[id]?.close();
    nodes[id] = await site.start(travel(release), id);
  };
  const book = async (id: string): Promise<object> => {
    await until("a connection", async () => (await nodes.orders.status()).peers.hotel.connected);
    expect(await nodes.orders.place({ id, coupon: `for ${id}` })).toEqual({ type: "ok" });
    await nodes.hotel.wait({ id });
    return (await nodes.hotel.find({ id })).room;
  };
  await Promise.all([deploy("orders"), deploy("hotel")]);
  return { site, nodes, deploy, book };
};

test("a new optional field survives a rolling upgrade, a rollback and a second upgrade", async () => {
  const { nodes, deploy, book } = await startTravel();
  const next = { hasCoupons: true };
  expect(await book("old to old")).toEqual({ id: "old to old" });
  await deploy("hotel", next);
  expect(await book("old to new")).toEqual({ id: "old to new", coupon: null });
  await deploy("orders", next);
  expect(await book("new to new")).toEqual({ id: "new to new", coupon: "for new to new" });
  await deploy("hotel");
  expect(await book("new to old")).toEqual({ id: "new to old" });
  await deploy("hotel", next);
  const coupons = [];
  for (const id of ["old to old", "old to new", "new to new", "new to old"])
    coupons.push((await nodes.hotel.find({ id })).room.coupon);
  expect(coupons).toEqual([null, null, "for new to new", null]);
});

test("another change is refused with the folder untouched, until it has a migration", async () => {
  const { site, nodes, deploy, book } = await startTravel();
  await book("a");
  await nodes.hotel.close();
  const folder = site.folderOf("hotel");
  // A crash leaves a torn write, which a start would otherwise repair.
  const segment = readdirSync(folder).find((name) => name.endsWith(".wal")) as string;
  appendFileSync(join(folder, segment), "\0\0\0\x01");
  const before = hashFiles(folder);
  const second = { hasCount: true, version: 2 };
  await expect(deploy("hotel", { hasCount: true })).rejects.toThrow(/count is new.*version: 2/);
  await expect(deploy("hotel", second)).rejects.toMatchObject({ name: "LogError" });
  await expect(deploy("hotel", { ...second, migrate: { 1: () => ({}) } })).rejects.toThrow(
    "migrate[1]",
  );
  expect(hashFiles(folder)).toEqual(before);

  const migrate = { 1: ({ rooms }: Untyped) => ({ rooms, count: rooms.length }) };
  await deploy("hotel", { ...second, migrate });
  expect(await nodes.hotel.find({ id: "a" })).toEqual({ type: "ok", room: { id: "a" }, count: 1 });
  expect(await nodes.hotel.status()).toMatchObject({ version: 2 });
  await expect(deploy("hotel")).rejects.toThrow("version 2 of travel wrote the log");
});

test("nodes and clients of different versions refuse each other until all are upgraded", async () => {
  const { site, nodes, deploy, book } = await startTravel();
  await book("a");
  await deploy("hotel", { version: 2 });
  const isRefused = async () =>
    (await nodes.orders.status()).peers.hotel.refusal?.includes("version");
  await until("the refusal", isRefused);
  const client: Untyped = connect(travel(), { at: site.peers.hotel, timeoutMs: 1_000 });
  await expect(client.find({ id: "a" })).rejects.toMatchObject({ outcome: "not-sent" });
  await client.close();
  await deploy("orders", { version: 2 });
  expect(await book("b")).toEqual({ id: "b" });
});
