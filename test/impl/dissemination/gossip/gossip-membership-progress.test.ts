// Checks the two liveness properties of gossip membership in random runs with faults. Once the
// faults end, no live member counts as dead. After some crash for good, all others notice that.
import { expect, test } from "vitest";
import {
  type GossipMembershipState,
  gossipMembership,
} from "../../../../impl/dissemination/gossip/gossip-membership.ts";
import {
  kitSimulation,
  nameNodes,
} from "../../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { mutate } from "../../../../impl/kit/protocol.ts";
import { simulate } from "../../../../impl/runtime/simulator/simulate.ts";
import { listSeeds } from "../../../large.ts";

const NODES = nameNodes(4);
const MAX_RUNS_PER_BUG = 20;
const { receive } = gossipMembership;

const findWrongStatus = (
  states: Readonly<Record<string, GossipMembershipState>>,
): string | undefined => {
  for (const { self, members } of Object.values(states))
    for (const node of NODES) {
      const expected = node in states ? "alive" : "dead";
      if (members[node]?.status !== expected)
        return `${self} does not know that ${node} is ${expected}`;
    }
  return undefined;
};

const findFailure = (protocol: typeof gossipMembership, seed: number): string | undefined => {
  const simulation = kitSimulation(protocol, {
    nodes: NODES,
    config: { suspicion: [500, 500] },
    clients: 1,
    next: () => ({ type: "members" as const }),
    seconds: 3,
    unsettled: findWrongStatus,
    toleratedCrashes: NODES.length - 1,
  });
  return simulate({ ...simulation, healing: 10_000 }, { seed }).failure?.what;
};

test("every member learns who is alive and who has crashed", () => {
  for (const seed of listSeeds(3))
    expect(findFailure(gossipMembership, seed), `seed ${seed}`).toBeUndefined();
});

const suspectsForever = mutate(gossipMembership, { expire: { suspicion: () => {} } });

const acceptsItsDeath = mutate(gossipMembership, {
  receive: {
    Ping: (node, message, from) => receive.Ping(node, withoutDeathOf(node.self, message), from),
    Ack: (node, message, from) => receive.Ack(node, withoutDeathOf(node.self, message), from),
  },
});

const withoutDeathOf = <M extends { readonly members: readonly { id: string; status: string }[] }>(
  self: string,
  message: M,
): M => ({
  ...message,
  members: message.members.filter(({ id, status }) => id !== self || status !== "dead"),
});

test.each([
  ["a suspicion lasts forever", suspectsForever, /crashed for good: .* is dead/],
  ["a member does not refute its death", acceptsItsDeath, /the faults ended: .* is alive/],
])("the cluster does not settle if %s", (_, protocol, report) => {
  const seeds = Array.from({ length: MAX_RUNS_PER_BUG }, (_, seed) => seed);
  expect(seeds.some((seed) => report.test(findFailure(protocol, seed) ?? ""))).toBe(true);
});
