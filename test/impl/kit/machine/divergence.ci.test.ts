// Replicas compare digests (hashes) of their states to detect a state machine that is not
// deterministic. The tests cause that by giving one node a different fee.
//
// `createCluster` runs real nodes in this process. `testedLogs` names replication protocols such as
// Raft, and `logOf` returns what a node printed. `run(id, machine)` starts or restarts a node.
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { trustBuiltInReads, trustReads } from "../../../../impl/kit/built-in-machines.ts";
import { natural } from "../../../../impl/kit/fields.ts";
import { hashWholeState, startDigest } from "../../../../impl/kit/machine/digest.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { serveMetrics } from "../../../../impl/runtime/server/metrics.ts";
import { createCluster, eventually, testedLogs } from "./clusters.ts";

/** One more value than the largest state that is hashed. */
const TOO_MANY_VALUES = 50_001;

const createBank = ({ fee = 0 } = {}) =>
  replicated({
    name: "bank",
    commands: { deposit: { by: natural } },
    results: { ok: {} },
    initial: () => ({ total: 0 }),
    apply: {
      deposit: (state, { by }) => {
        state.total += by - fee;
        return { type: "ok" };
      },
    },
  });

test.for(testedLogs)(
  "%s stops the node whose state differs, and goes on without it",
  async (log) => {
    const { nodes, run, statusOf, logOf } = await createCluster(log);
    await Promise.all([
      run("a", createBank()),
      run("b", createBank({ fee: 1 })),
      run("c", createBank()),
    ]);
    await nodes.a.deposit({ by: 100 });

    // b's total differs from the majority's, so b stops serving.
    await eventually(async () => expect((await statusOf("b")).role).toBe("diverged"));
    expect(logOf("b")).toMatch(/ALARM: bank: this node's state has diverged .* at index \d+/);
    await expect(nodes.b.deposit({ by: 1 })).rejects.toThrow(/has stopped serving/);

    // The alarm appears in a's status and in b's metrics, while the others go on.
    await eventually(async () =>
      expect((await statusOf("a")).alarms).toEqual([expect.stringMatching(/of node b differs/)]),
    );
    const metrics = await serveMetrics(nodes.b.node, 0);
    onTestFinished(metrics.close);
    const response = await fetch(`http://127.0.0.1:${metrics.port}/metrics`);
    expect(await response.text()).toMatch(/^quorate_alarms 1$/m);
    expect(await nodes.c.deposit({ by: 1 })).toEqual({ type: "ok" });
    if (log === "primaryBackup") return;

    // With the right code, the replay gives the right state.
    await run("b", createBank());
    await eventually(async () => expect((await statusOf("a")).alarms).toBeUndefined());
    expect(await nodes.b.deposit({ by: 1 })).toEqual({ type: "ok" });
  },
);

test.for(testedLogs)("%s detects divergence under continuous writes", async (log) => {
  const { nodes, run, statusOf } = await createCluster(log);
  await Promise.all([
    run("a", createBank()),
    run("b", createBank({ fee: 1 })),
    run("c", createBank()),
  ]);
  const load = setInterval(() => nodes.c.deposit({ by: 2 }).catch(() => {}), 20);
  onTestFinished(() => clearInterval(load));
  await eventually(async () => expect((await statusOf("b")).role).toBe("diverged"));
  for (const id of ["a", "c"]) expect((await statusOf(id)).role).not.toBe("diverged");
});

test("if the state is too large to hash, nodes compare results", async () => {
  const createLarge = (step: number) =>
    replicated({
      name: "large",
      commands: { add: {} },
      results: { total: { total: natural } },
      initial: () => ({ total: 0, ballast: Array.from({ length: TOO_MANY_VALUES }, () => 0) }),
      apply: { add: (state) => ({ type: "total", total: (state.total += step) }) },
    });
  const { nodes, run, statusOf, logOf } = await createCluster("multiPaxos");
  await Promise.all([run("a", createLarge(1)), run("b", createLarge(2)), run("c", createLarge(1))]);
  await eventually(async () => {
    await Promise.all(Array.from({ length: 50 }, () => nodes.a.add()));
    expect((await statusOf("b")).role).toBe("diverged");
  });
  expect(logOf("a")).toMatch(/WARNING: large: the state has more than 50000 values/);
  for (const id of ["a", "c"]) expect((await statusOf(id)).role).not.toBe("diverged");
});

test("if all states differ, all nodes raise the alarm and none stops", async () => {
  const { nodes, run, statusOf } = await createCluster("raft");
  await Promise.all(["a", "b", "c"].map((id, fee) => run(id, createBank({ fee }))));
  await nodes.a.deposit({ by: 100 });

  // Each node has an alarm for each of its two peers.
  for (const id in nodes)
    await eventually(async () => expect((await statusOf(id)).alarms).toHaveLength(2));
  for (const id in nodes) expect(await nodes[id].deposit({ by: 5 })).toEqual({ type: "ok" });
});

test("the alarms name trustReads if the program has called it", async () => {
  const createScores = (trust: typeof trustReads) => {
    const machine = replicated({
      name: "scores",
      commands: { add: { score: natural }, lowest: {} },
      results: { score: { score: natural } },
      reads: ["lowest"],
      initial: () => [2],
      apply: {
        add: (scores, { score }) => ({ type: "score", score: scores.push(score) }),
        lowest: (scores) => ({ type: "score", score: scores.sort()[0] }),
      },
    });
    trust(machine);
    return machine;
  };
  const { nodes, run, statusOf } = await createCluster("raft");
  const trusts = { a: trustReads, b: trustReads, c: trustBuiltInReads };
  await Promise.all(Object.entries(trusts).map(([id, trust]) => run(id, createScores(trust))));
  await nodes.b.add({ score: 1 });
  await eventually(async () => expect((await nodes.b.lowest({ stale: true })).score).toBe(1));
  await nodes.a.add({ score: 3 });

  const expectAlarm = (id: string, text: RegExp) =>
    eventually(async () => expect((await statusOf(id)).alarms?.[0]).toMatch(text));
  await expectAlarm("b", /has diverged .* a read that edits the state.*trustReads/);
  await expectAlarm("a", /of node b differs .* a read that edits the state.*trustReads/);
  await expectAlarm("c", /of node b differs .* without a new version\.$/);
});

/** Runs the incremental computation of a digest to its end. */
const hash = (state: unknown) => {
  const work = startDigest(createBank(), state)?.work;
  for (let next = work?.next(); next !== undefined; next = work?.next())
    if (next.done) return next.value;
  return undefined;
};

test("hashing a state in one step gives its digest", () => {
  const long = fc.nat(3).map((count) => "é😀".repeat(15_000 * count));
  fc.assert(
    fc.property(fc.tuple(fc.jsonValue(), long, fc.jsonValue()), (state) => {
      expect(hashWholeState(createBank(), state)).toBe(hash(state));
    }),
  );
});

test("a digest ignores what JSON ignores, and nothing else", () => {
  expect(hash({ a: 1, b: [0], c: undefined })).toBe(hash({ b: [-0], a: 1 }));

  // These states look alike, but must all have different digests.
  const states = [
    [1, 2],
    [12],
    ["1", 2],
    [[1], 2],
    [[1, 2]],
    ["a", "b"],
    ["ab"],
    { a: "b" },
    [null],
  ];
  expect(new Set(states.map(hash)).size).toBe(states.length);
  expect(hash(Array.from({ length: TOO_MANY_VALUES }, () => 0))).toBeUndefined();
});
