// A disk is lost while others go on: what was acknowledged with the lost node's votes is still there.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { isLinearizable } from "../../../checker/testing/protocol/histories.ts";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import { start } from "../../../impl/kit/start.ts";
import { isLarge } from "../../large.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/until.ts";
import { historyOf, type Lost } from "../kit/lost-disk.ts";
import { register } from "../kit/register.ts";

const plan: Lost<typeof casPaxos.schema> = {
  steps: 600,
  next: (random, count) => {
    const kind = random(3);
    const expected = kind === 0 ? null : String(1 + random(count));
    return kind === 1
      ? { type: "get", key: "k" }
      : { type: "cas", key: "k", expected, value: `${count}` };
  },
};

const SEEDS = isLarge ? 100_000 : 500;

test(`${SEEDS} seeds: histories are linearizable`, { timeout: 3_600_000 }, () => {
  let joined = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const { history, isJoined } = historyOf(casPaxos, seed, plan);
    if (!isLinearizable(history, register)) expect({ seed, history }).toBe("linearizable");
    joined += Number(isJoined);
  }
  expect(joined).toBeGreaterThan(SEEDS / 2);
});

const { Joining, Joined } = casPaxos.apply;
const atOnce: typeof Joining = (state, record) => {
  Joining(state, record);
  Joined(state, { type: "Joined", start: record.start, round: 0 });
};
test("so they are not if the node counts at once", { timeout: 600_000 }, () => {
  const wrong = mutate(casPaxos, { apply: { Joining: atOnce } });
  const seeds = Array.from({ length: 500 }, (_, seed) => seed);
  expect(
    seeds.some((seed) => !isLinearizable(historyOf(wrong, seed, plan).history, register)),
  ).toBe(true);
});

test("a node on a new disk takes its place when it has heard all others", {
  timeout: 60_000,
}, async () => {
  const home = temporaryFolder();
  const peers = {
    a: await findFreeAddress(),
    b: await findFreeAddress(),
    c: await findFreeAddress(),
  };
  const open = (id: keyof typeof peers, more = {}) =>
    start(casPaxos, { id, peers, data: join(home, id), timeoutMs: 30_000, ...more });
  const [a, b, c] = await Promise.all([open("a"), open("b"), open("c")]);
  await c.close();
  expect(await a.put({ key: "k", value: "x" })).toEqual({ type: "value", value: "x" });
  await b.close();
  rmSync(join(home, "b"), { recursive: true });
  const [again, late] = await Promise.all([open("b", { replace: true }), open("c")]);
  await until("b has joined", () => again.node.state.state.joining === null);
  await a.close();
  expect(await late.get({ key: "k" })).toEqual({ type: "value", value: "x" });
  expect(await again.cas({ key: "k", expected: "x", value: "y" })).toEqual({
    type: "value",
    value: "y",
  });
  await Promise.all([again.close(), late.close()]);
});

test("a checkpoint that a crash cuts off takes back no promise", () => {
  const key = "k";
  const state = casPaxos.initial({ nodes: ["a"], retry: [1, 1], maxValue: 1 }, "a");
  const [early, late] = [1, 2].map((round) => ({ round, proposer: "a" }));
  casPaxos.apply.Accepted(state, { type: "Accepted", key, ballot: early, value: "x" });
  casPaxos.apply.Promised(state, { type: "Promised", key, ballot: late });
  casPaxos.apply.Accepted(state, { type: "Accepted", key, ballot: early, value: "x" });
  expect(state.registers[key]).toEqual({ promised: late, accepted: early, value: "x" });
});
