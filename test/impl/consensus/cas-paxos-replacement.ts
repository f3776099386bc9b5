// Node b loses its disk, and every step is checked against the spec of CASPaxos replacement.
import { casPaxosMapping } from "../../../impl/consensus/cas-paxos.mapping.ts";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { replacementMapping } from "../../../impl/consensus/cas-paxos-replacement.mapping.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore } from "../../../impl/kit/create-core.ts";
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
export const followReplacement = (protocol: typeof casPaxos, faults: 0 | 1, seeds: number) => {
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
