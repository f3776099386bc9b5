// A refused call rejects in every service, so a program that ignores the result still notices.
import { describe, expect, expectTypeOf, test } from "vitest";
import { kitProtocols } from "../../../../impl/cli/kit-protocols.ts";
import { connectDatabase } from "../../../../impl/entries/database.ts";
import { connectRouter } from "../../../../impl/entries/hash-partitioning.ts";
import { type Client, connect, replicated, z } from "../../../../impl/entries/kit.ts";
import { connectStore } from "../../../../impl/entries/quorum-store.ts";
import { keyValue, raft } from "../../../../impl/entries/raft.ts";
import { connectCommit } from "../../../../impl/entries/two-phase-commit.ts";
import { findFeed } from "../../../../impl/kit/feed.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { withService } from "./any-service.ts";
import { addressOf, withCluster } from "./cluster.ts";

const at = addressOf("a");

test.each(Object.keys(kitProtocols).filter((name) => name !== "database"))(
  "%s rejects each command that has a misspelt field",
  (name) =>
    withService(name, "a", async ({ nodes }) => {
      const protocol: Untyped = await kitProtocols[name].load(async () => keyValue as Untyped);
      const client: Untyped = connect(protocol, { at });
      for (const [type, fields] of Object.entries<Untyped>(protocol.schema.commands))
        for (const caller of findFeed(fields) ? [] : [nodes.a, client])
          expect(await awaitRefusal(caller.commands[type]({ tll: 1 }))).toContain("tll");
      await client.close();
    }),
);

test("the quorum store rejects a write that is too large, or whose quorum cannot be met", () =>
  withService("quorum-store", "a", async ({ nodes }) => {
    const client = connectStore({ at });
    for (const store of [nodes.a, client]) {
      await awaitRefusal(store.put({ key: "k", value: "x".repeat(600_000) }));
      await awaitRefusal(store.put({ key: "k", value: "v", w: 7 }));
      expect((await store.get({ key: "k" })).value).toBeNull();
    }
    await client.close();
  }));

test("two-phase commit rejects a transfer that it will not begin", () =>
  withService("two-phase-commit", "ab", async ({ nodes }) => {
    const client = connectCommit({ at });
    const transfer = {
      id: "t",
      from: { store: "b", account: "x" },
      to: { store: "b", account: "y" },
    };
    for (const till of [nodes.a, client]) {
      expect(await awaitRefusal(till.transfer({ ...transfer, amount: -1 }))).toContain("amount");
      await awaitRefusal(till.open({ account: "x", amount: 1 }));
    }
    await client.close();
  }));

test("the router of the hash-partitioned store rejects a row that is too large", () =>
  withService("hash-partitioning", "ab", async () => {
    const router = connectRouter({ at });
    const row = { key: "k", value: "x".repeat(70_000) };
    expect(await awaitRefusal(router.put(row))).toContain("value");
    await router.close();
  }));

test("the database rejects a transaction with a row that is too large", () =>
  withService("database", "a", async ({ nodes }) => {
    const client = connectDatabase({ at });
    for (const db of [nodes.a, client]) {
      const put = db.transaction((tx: Untyped) => tx.put("k", "x".repeat(70_000)));
      await expect(put).rejects.toThrow(RangeError);
    }
    await client.close();
  }));

/** Its own result has the same name and fields as a refusal. */
const door = replicated({
  name: "door",
  commands: { enter: { name: z.string() }, peek: { name: z.string() } },
  results: { refused: { why: z.string() } },
  reads: ["peek"],
  initial: () => ({}),
  admit: (_, command) => (command.name === "crowd" ? "too many" : command),
  apply: {
    enter: () => ({ type: "refused", why: "it is locked" }),
    peek: (_, { name }) => ({ type: "refused", why: decodeURI(name) }),
  },
});

describe.each(Object.keys(logs) as LogName[])("%s", (log) => {
  test("a machine's own result `refused` resolves, and the kit's refusals still reject", () =>
    withCluster(log, async (cluster) => {
      await cluster.create(["a", "b", "c"], door);
      const client = cluster.connect(["b"], door);
      for (const caller of [...Object.values(cluster.nodes), client]) {
        expect(await caller.enter({ name: "x" })).toEqual({ type: "refused", why: "it is locked" });
        expect(await caller.peek({ name: "x" })).toEqual({ type: "refused", why: "x" });
        for (const command of ["enter", "peek"]) {
          expect(await awaitRefusal(caller[command]({ name: 1 }))).toContain("name");
          expect(await awaitRefusal(caller[command]({ name: "crowd" }))).toBe("too many");
        }
        expect(await awaitRefusal(caller.peek({ name: "%" }))).toContain("URI malformed");
        if (log === "raft") await awaitRefusal(caller["transfer-leadership"]({ to: "z" }));
      }
      await client.close();
    }));
});

test("a method's type has `refused` only if the machine declares that result", () => {
  const protocol = raft(door);
  type TypeOf<T extends "enter" | "members"> = Awaited<
    ReturnType<Client<typeof protocol.schema>[T]>
  >["type"];
  expectTypeOf<TypeOf<"enter">>().toEqualTypeOf<"refused">();
  expectTypeOf<TypeOf<"members">>().toEqualTypeOf<"members">();
});
