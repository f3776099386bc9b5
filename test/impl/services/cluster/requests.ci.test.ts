// No request stops a node, and each is validated once, also during a rollout. Every test runs on all
// replicated logs, in virtual time.

import { describe, expect, test } from "vitest";
import { z } from "../../../../impl/kit/fields.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";
import { linkFaults } from "./virtual-network.ts";

const IDS = ["a", "b", "c"];

/** A machine whose writes append their field `value` to a list. */
const createList = (writes: Record<string, z.ZodType>, overrides: object = {}): object => {
  const forEachWrite = (make: (value: z.ZodType) => unknown) =>
    Object.fromEntries(Object.entries(writes).map(([name, value]) => [name, make(value)]));
  const append = ({ values }: Untyped, { value }: Untyped) => {
    values.push(value);
    return { type: "value", value };
  };
  return replicated({
    name: "list",
    commands: { ...forEachWrite((value) => ({ value })), read: { from: z.int().default(0) } },
    results: { value: { value: z.unknown() } },
    reads: ["read"],
    initial: () => ({ values: [] }),
    apply: {
      ...forEachWrite(() => append),
      read: ({ values }: Untyped, { from }: Untyped) => ({
        type: "value",
        value: values.slice(from),
      }),
    },
    ...overrides,
  } as Untyped);
};

const expectValues = async ({ nodes }: Cluster, values: unknown[]) => {
  for (const id of IDS) expect((await nodes[id].read()).value).toEqual(values);
};

const awkward = createList(
  {
    url: z.url().refine((text) => new URL(text).protocol === "https:"),
    rejecting: z.string().refine(async (text) => new URL(text)),
    date: z.coerce.date(),
    json: z.string().transform((text) => JSON.parse(text)),
    repeat: z.int().transform((count) => "x".repeat(count)),
    trim: z.string().min(1).trim(),
    text: z.string(),
  },
  {
    admit: (_: unknown, command: Untyped) => (command.value === "%a" ? decodeURI("%") : command),
    shouldWait: (_: unknown, command: Untyped) => command.value === "%w" && decodeURI("%"),
  },
);

const writes = {
  cents: z.number().transform((euros) => euros * 100),
  future: z.number().refine((time) => time > Date.now()),
  text: z.preprocess((text: string) => text.trim(), z.string()),
};
const admit = (_: unknown, command: Untyped) => {
  if (command.value === "secret") return { ...command, value: "***" };
  return command.value === "spam" ? "no spam" : command;
};
const v1 = createList(writes, { admit });
const v2 = createList({ ...writes, bonus: z.string() }, { version: 2, previous: v1 });

/** Leaves node a with the new code, in a cluster that has not run any command. */
const beginRollout = async (cluster: Cluster) => {
  await cluster.create(IDS, v1);
  await cluster.start("a", v2);
  await sleep(5_000);
};

const finishRollout = async (cluster: Cluster) => {
  for (const id of IDS) await cluster.start(id, v2);
  await sleep(5_000);
};

describe.each(Object.keys(logs) as LogName[])("%s", (log) => {
  test("all replicas get the same output of a transform, even if encoding changes it", () =>
    withCluster(log, async (cluster) => {
      const machine = createList({
        round: z.number().transform(Math.round),
        patch: z.object({ note: z.string().transform((text) => text || undefined) }),
      });
      await cluster.create(IDS, machine);
      await cluster.nodes.a.read();
      const [leader] = cluster.jobs;
      await cluster.nodes[leader].round({ value: -0.2 });
      await cluster.nodes[leader].patch({ value: { note: "" } });
      expect(cluster.stateOf(leader).machine.values).toStrictEqual([0, {}]);
    }));

  test("a command is refused if a callback throws, or its output cannot be logged", () =>
    withCluster(log, async (cluster) => {
      await cluster.create(IDS, awkward);
      for (const [command, value, why] of [
        ["url", "shop", /validation of value threw: Invalid URL/],
        ["url", "http://shop.example", /value: Invalid input/],
        ["rejecting", "shop", /must be synchronous/],
        ["date", "2030-01-01", /value is a Date/],
        ["json", '{"__proto__":1}', /value has a key __proto__/],
        ["json", "[".repeat(70) + "]".repeat(70), /nested deeper/],
        ["json", "1e999", /value is Infinity/],
        ["repeat", 3_000_000, /but the limit is/],
        ["text", "%a", /threw: URI malformed/],
        ["text", "%w", /threw: URI malformed/],
      ] as const)
        expect(await awaitRefusal(cluster.nodes.b[command]({ value }))).toMatch(why);
      await expectValues(cluster, []);
    }));

  test("peers accept a schema's output that is not valid input", () =>
    withCluster(log, async (cluster) => {
      await cluster.create(IDS, awkward);
      const { b } = cluster.nodes;
      await b.trim({ value: " " });
      await Promise.all([b.json({ value: "[1]" }), b.json({ value: "[1]" })]);
      await expectValues(cluster, ["", [1], [1]]);
    }));

  test("reads with one idempotency key get their own results", () =>
    withCluster(log, async (cluster) => {
      await cluster.create(IDS, awkward);
      await cluster.nodes.a.text({ value: "x" });
      const read = (from: number) => cluster.nodes.a.read({ from }, { idempotencyKey: "key" });
      expect(await Promise.all([read(0), read(1)])).toMatchObject([
        { value: ["x"] },
        { value: [] },
      ]);
    }));

  test("a command during a rollout is validated once, and passes the running version's admit", () =>
    withCluster(log, async (cluster) => {
      await beginRollout(cluster);
      const { a } = cluster.nodes;
      const pastAtReplay = Date.now() + 1;
      await a.future({ value: pastAtReplay });
      await a.cents({ value: 2 });
      await a.text({ value: "secret" });
      expect(await awaitRefusal(a.text({ value: "spam" }))).toMatch(/no spam/);
      await finishRollout(cluster);
      await expectValues(cluster, [pastAtReplay, 200, "***"]);
    }));

  test("a write that a rollout refused runs once when its key is used again", () =>
    withCluster(log, async (cluster) => {
      const bonus = (id: string) =>
        cluster.nodes[id].bonus({ value: "x" }, { idempotencyKey: "key" });
      await beginRollout(cluster);
      expect(await awaitRefusal(bonus("a"))).toMatch(/Try again once all nodes have version 2/);
      await finishRollout(cluster);
      expect(await Promise.all(IDS.map(bonus))).toMatchObject(IDS.map(() => ({ value: "x" })));
      await expectValues(cluster, ["x"]);
    }));
});

test("a key that a rollout refused can be used after large results have displaced the refusal", () =>
  withCluster("raft", async (cluster) => {
    const bonus = () => cluster.nodes.a.bonus({ value: "x" }, { idempotencyKey: "key" });
    await beginRollout(cluster);
    expect(await awaitRefusal(bonus())).toMatch(/Try again/);
    await finishRollout(cluster);
    for (let i = 0; i < 10; i++) await cluster.nodes.a.bonus({ value: "y".repeat(9_000) });
    expect(await bonus()).toMatchObject({ value: "x" });
  }));

test("during a rollout, only a node with the new code refuses what the new schema rejects", () =>
  withCluster("raft", async (cluster) => {
    const lenient = createList({ add: z.int() });
    await cluster.create(IDS, lenient);
    await cluster.start(
      "a",
      createList({ add: z.int().min(6) }, { version: 2, previous: lenient }),
    );
    expect(await awaitRefusal(cluster.nodes.a.add({ value: 2 }))).toMatch(/value/);
    await cluster.nodes.b.add({ value: 3 });
    await expectValues(cluster, [3]);
  }));

test("resends of large commands do not clog a slow link to the leader", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create(IDS, awkward);
    await cluster.nodes.a["transfer-leadership"]({ to: "a" });
    linkFaults.set("a", "slow");
    for (let i = 0; i < 10; i++)
      expect((await cluster.nodes.b.text({ value: "x".repeat(9_000) })).type).toBe("value");
  }));

test.each([
  ["cannot be sent", z.unknown(), '{"__proto__":1}', /__proto__/],
  ["makes its schema throw", z.string().refine((text) => new URL(text)), '"shop"', /Invalid URL/],
])("a result that %s fails only its own request", (_, value, json, why) =>
  withCluster("raft", async (cluster) => {
    const parse = (_: unknown, command: Untyped) => ({
      type: "value",
      value: JSON.parse(command.value),
    });
    await cluster.create(
      IDS,
      createList({ parse: z.string() }, { results: { value: { value } }, apply: { parse } }),
    );
    for (const id of IDS)
      await expect(cluster.nodes[id].parse({ value: json })).rejects.toThrow(why);
  }),
);
