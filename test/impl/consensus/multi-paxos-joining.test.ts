// A disk is lost while others go on: what was acknowledged with the lost node's votes is still there.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { alone, isLinearizable } from "../../../checker/testing/protocol/histories.ts";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { MultiPaxosState } from "../../../impl/consensus/multi-paxos/schema.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createLiveCore } from "../../../impl/kit/create-core.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import { start } from "../../../impl/kit/start.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { isLarge } from "../../large.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/until.ts";
import { historyOf, type Lost } from "../kit/lost-disk.ts";

const protocol = multiPaxos(keyValue);
const model = alone(keyValue);
const plan: Lost<typeof protocol.schema> = {
  steps: 1_000,
  config: { keep: 2 },
  next: (random, count) =>
    random(3) === 0
      ? { type: "get", key: "k" }
      : { type: "cas", key: "k", expected: null, value: `${count}` },
};

const SEEDS = isLarge ? 50_000 : 300;

test(`${SEEDS} seeds: histories are linearizable`, { timeout: 3_600_000 }, () => {
  let joined = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const { history, isJoined } = historyOf(protocol, seed, plan);
    if (!isLinearizable(history, model)) expect({ seed, history }).toBe("linearizable");
    joined += Number(isJoined);
  }
  expect(joined).toBeGreaterThan(SEEDS / 2);
});

const { receive } = protocol;
const mistakes: Readonly<
  Record<string, Parameters<typeof mutate<typeof protocol.schema, MultiPaxosState>>[1]>
> = {
  "the node counts at once": { apply: { Joining: () => {} } },
  "the promise of one other node is enough": {
    receive: {
      Promise: (node, message, from) => {
        if (node.state.joining !== null)
          for (const id of ["a", "c"]) receive.Promise(node, { ...message, votes: [] }, id);
        else receive.Promise(node, message, from);
      },
    },
  },
};
test.each(Object.entries(mistakes))("so they are not if %s", { timeout: 600_000 }, (_, mistake) => {
  const wrong = mutate(protocol, mistake);
  const seeds = Array.from({ length: 5_000 }, (_each, seed) => seed);
  expect(seeds.some((seed) => !isLinearizable(historyOf(wrong, seed, plan).history, model))).toBe(
    true,
  );
});

test("the votes of the others are in its log before it counts", () => {
  const core = createLiveCore(protocol);
  let { state } = core.boot(resolveConfig(protocol, { nodes: ["a", "b"] }), "b", {
    lsn: 1,
    records: [{ type: "Joining" }],
  });
  const entry = {
    request: { session: "s", seq: 1 },
    command: { type: "put", key: "k", value: "x" },
  };
  const records: string[] = [];
  const hear = (message: Parameters<typeof core.step>[1] & { kind: "message" }) => {
    const step = core.step(state, message);
    ({ state } = step);
    for (const effect of step.effects)
      if (effect.kind === "append") records.push(...effect.records.map(({ type }) => type));
  };
  const ballot = { round: 1, leader: "b" };
  hear({ kind: "message", from: "a", message: { type: "Welcome" } });
  const vote = { slot: 1, ballot: { round: 1, leader: "a" }, entry };
  hear({ kind: "message", from: "a", message: { type: "Promise", ballot, votes: [vote] } });
  expect(records.slice(0, 3)).toEqual(["Promised", "Accepted", "Joined"]);
});

test("a node on a new disk takes its place when it has heard all others", {
  timeout: 120_000,
}, async () => {
  const home = temporaryFolder();
  const peers = {
    a: await findFreeAddress(),
    b: await findFreeAddress(),
    c: await findFreeAddress(),
  };
  const open = (id: keyof typeof peers, more = {}) =>
    start(protocol, { id, peers, data: join(home, id), timeoutMs: 60_000, ...more });
  const [a, b, c] = await Promise.all([open("a"), open("b"), open("c")]);
  await a.put({ key: "k", value: "x" });
  await b.close();
  rmSync(join(home, "b"), { recursive: true });
  const again = await open("b", { replace: true });
  await until("b has joined", () => again.node.state.state.joining === null);
  await a.close();
  expect(await c.get({ key: "k" })).toMatchObject({ value: "x" });
  await Promise.all([again.close(), c.close()]);
});
