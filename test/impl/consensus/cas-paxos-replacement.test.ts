// Node b loses its disk, and every step is checked against the spec of CASPaxos replacement.
import { expect, test } from "vitest";
import { casPaxosMapping } from "../../../impl/consensus/cas-paxos.mapping.ts";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { replacementMapping } from "../../../impl/consensus/cas-paxos-replacement.mapping.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore } from "../../../impl/kit/create-core.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import { casPaxos as paxosSpec } from "../../../specs/consensus/cas-paxos.ts";
import { casPaxosReplacement } from "../../../specs/consensus/cas-paxos-replacement.ts";
import { instance } from "../../../specs/language/index.ts";
import { isLarge } from "../../large.ts";
import { type CoverageReport, expectCoverage } from "../../spec-coverage.ts";
import { createDiskLossSystem, followRandomWalks } from "../kit/disk-loss-system.ts";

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
const followReplacement = (protocol: typeof casPaxos, faults: 0 | 1, seeds: number) => {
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
  if (protocol === casPaxos && !isLarge) expectCoverage("cas-paxos-replacement", target, reports);
  return result;
};

test("random runs with a disk loss conform to the spec", () => {
  expect(followReplacement(casPaxos, 0, isLarge ? 300 : 4)).toEqual({ never: ["retry"] });
});

test.runIf(isLarge)("random runs with a disk loss, a crash and a retry conform to the spec", () => {
  expect(followReplacement(casPaxos, 1, 40)).toEqual({ never: [] });
});

const { Recalled, Fenced } = casPaxos.receive;
const mutants = Object.entries({
  "votes before it has caught up": mutate(casPaxos, { apply: { Joining: () => {} } }),
  "discards the recalled registers": mutate(casPaxos, {
    receive: {
      Recalled: (node, message, from) => Recalled(node, { ...message, registers: [] }, from),
    },
  }),
  "answers to rounds from before the loss": mutate(casPaxos, {
    receive: { Fenced: (node, message, from) => Fenced(node, { ...message, round: 0 }, from) },
  }),
});
test.runIf(isLarge).each(mutants)("a node that %s diverges from the spec", (_, mutant) => {
  expect(followReplacement(mutant, 0, 300).wrong).toMatch(/^diverges/);
});
