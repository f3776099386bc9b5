// Node b loses its disk, and every step is checked against the spec of CASPaxos replacement.
// `followRandomWalks` returns the first divergence as `wrong`, or else the spec actions that were
// `never` taken.

import { expect, test } from "vitest";
import { casPaxos } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { casPaxosMapping } from "../../../../impl/consensus/cas-paxos/conformance/cas-paxos.mapping.ts";
import { replacementMapping } from "../../../../impl/consensus/cas-paxos/conformance/cas-paxos-replacement.mapping.ts";
import { resolveConfig } from "../../../../impl/kit/config.ts";
import { createPureCore } from "../../../../impl/kit/create-core.ts";
import { mutate } from "../../../../impl/kit/protocol.ts";
import { casPaxos as paxosSpec } from "../../../../specs/consensus/cas-paxos/cas-paxos.ts";
import { casPaxosReplacement } from "../../../../specs/consensus/cas-paxos/cas-paxos-replacement.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge, listSeeds, seedCount } from "../../../large.ts";
import { type CoverageReport, expectCoverage } from "../../../spec-coverage.ts";
import { createDiskLossSystem, followRandomWalks } from "../../kit/disk-loss-system.ts";
import { listFixedSeeds } from "../../kit/fixed-seeds.ts";

const DISK_LOSS_ONLY = 0;
const WITH_CRASH_AND_RETRY = 1;
const MAX_RUNS_PER_MUTANT = 300;

const nodes = ["a", "b", "c"];
const requests = [
  { to: "a", session: "one", seq: 1, command: { type: "put", key: "k", value: "x" } },
  {
    to: "c",
    session: "two",
    seq: 1,
    command: { type: "cas", key: "k", expected: null, value: "y" },
  },
] as const;
const proposers = requests.map(({ to }) => to);
const plan = requests.map(({ session, command: { value } }) => ({ session, value }));

/** With `faults`, a node crashes and a proposer tries again: in the next round, or in the first one past the fence. */
const followReplacement = (protocol: typeof casPaxos, faults: 0 | 1, seeds: readonly number[]) => {
  const rounds = faults === 0 ? [1] : [1, 2, 1001];
  const constants = {
    nodes: 3,
    clients: [["put"], ["cas"]],
    ballots: rounds.flatMap(() => [1, 2]),
  } as const;
  const target = instance(casPaxosReplacement, constants);
  const paxos = casPaxosMapping(nodes, proposers, plan, rounds)(instance(paxosSpec, constants));
  const config = resolveConfig(protocol, { nodes });
  const all = { a: config, b: config, c: config };
  const system = createDiskLossSystem({
    core: createPureCore(protocol),
    nodes: all,
    requests,
    crashes: faults,
    timers: faults,
  });
  const reports: CoverageReport[] = [];
  const result = followRandomWalks(
    target,
    system,
    replacementMapping(target, paxos, proposers, "b"),
    seeds,
    reports,
  );
  return { target, reports, result };
};

test("random runs with a disk loss conform to the spec", () => {
  const { target, reports, result } = followReplacement(
    casPaxos,
    DISK_LOSS_ONLY,
    listFixedSeeds(4),
  );
  expect(result, result.explain?.()).toEqual({ never: ["retry"] });
  expectCoverage("cas-paxos-replacement", target, reports);
});

if (isLarge)
  test("random runs with a disk loss, a crash and a retry conform to the spec", () => {
    const seeds = listSeeds(seedCount(40));
    const { result } = followReplacement(casPaxos, WITH_CRASH_AND_RETRY, seeds);
    expect(result, result.explain?.()).toEqual({ never: [] });
  });

// A replacement learns the others' registers from Recalled, and which rounds to ignore from Fenced.
const { Recalled, Fenced } = casPaxos.receive;
const mutants = [
  {
    bug: "votes before it has caught up",
    knownSeed: 5,
    mutant: mutate(casPaxos, { apply: { Joining: () => {} } }),
  },
  {
    bug: "discards the recalled registers",
    knownSeed: 0,
    mutant: mutate(casPaxos, {
      receive: {
        Recalled: (node, message, from) => Recalled(node, { ...message, registers: [] }, from),
      },
    }),
  },
  {
    bug: "answers to rounds from before the loss",
    knownSeed: 10,
    mutant: mutate(casPaxos, {
      receive: { Fenced: (node, message, from) => Fenced(node, { ...message, round: 0 }, from) },
    }),
  },
];

for (const { bug, knownSeed, mutant } of mutants)
  test(`a node that ${bug} diverges from the spec`, () => {
    const seeds = listFixedSeeds(MAX_RUNS_PER_MUTANT, knownSeed);
    expect(followReplacement(mutant, DISK_LOSS_ONLY, seeds).result.wrong).toMatch(/^diverges/);
  });
