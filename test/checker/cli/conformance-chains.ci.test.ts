// A plan shows that code follows a spec. That says something about clients only if the spec is
// checked against its promise in the modes that the plan runs.
import { describe, expect, test } from "vitest";
import {
  buildChain,
  listRefinedSpecs,
  loadInstances,
} from "../../../checker/cli/conformance-chains.ts";
import { conformancePlans, loadChain } from "../../../checker/cli/conformance-plans.ts";
import { FOLLOWED_SPECS } from "../../../checker/cli/protocol-names.ts";
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { PROOFS } from "../../../specs/proofs.ts";

type Constants = Record<string, unknown>;

/** The defaults of the constants that select a mode, if they are not `false`. */
const DEFAULTS: Record<string, Constants> = {
  "quorum-cas": { writeBack: true, readsClaim: true },
  "hinted-handoff": { replicasKeepHints: true },
};
/** These add steps or checks. Like sizes, each must be covered, but not all by the same instance. */
const FEATURES = ["crashes", "restarts", "snapshots", "transfer", "refines", "requests", "live"];
const CLUSTER_SIZES = ["servers", "nodes", "replicas", "sites", "acceptors", "participants"];

/** The constants that choose between the variants of a protocol, such as its quorums. */
const getMode = (spec: string, constants: Constants): string =>
  Object.entries({ ...DEFAULTS[spec], ...constants })
    .filter(([name]) => !FEATURES.includes(name))
    .filter(([name, value]) => value === true || typeof value === "string" || name === "read")
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .join(" ");

const covers = (name: string, verified: unknown, followed: unknown): boolean => {
  if (CLUSTER_SIZES.includes(name)) return Number(verified) >= Math.min(3, Number(followed));
  if (typeof followed === "number") return followed === 0 || name.startsWith("max") || !!verified;
  return Array.isArray(followed) ? verified !== undefined : !followed || verified === followed;
};

/** The numbers that a plan leaves out, and that a proof must give in order to vary them. */
const OMITTED_NUMBERS: Record<string, Constants> = { "paxos-commit": { faults: 0 } };

/**
 * Some theorems have switches that only add steps, or write a switch as a number. These functions
 * give the constants whose runs include the plan's. specs/proofs/wrappers.ci.test.ts tests that.
 */
const TO_THEOREM: Record<string, (given: Constants) => Constants> = {
  "cas-paxos-open": ({ writes: _writes, maxMessages: _maxMessages, ...given }) => ({
    ...given,
    operations: (given.operations as string[]).length,
  }),
  "hinted-handoff": ({ centres, levels: _levels, ...given }) => {
    const [near, far = 0, third] = centres as number[];
    return { ...given, near, far, third };
  },
  "raft-disk": (given) => ({
    voters: given.servers,
    ...given,
    freedoms: true,
    earlyCommits: true,
    soleVoterCommits: true,
  }),
  "primary-backup-on-disk": (given) => ({ ...given, stateLoss: true }),
  "quorum-cas": ({ lineage, writeBack = true, ...given }) => ({
    ...given,
    writeBack,
    ...(!lineage && { lineage: false }),
  }),
};

/** A theorem keeps its instance's switches, and varies each number from 1, or from 0 if it is 0. */
const isWithinTheorem = (followed: Instance<AnySpec>, proved: Instance<AnySpec>): boolean => {
  const constants = {
    ...OMITTED_NUMBERS[followed.spec.name],
    ...(followed.constants as Constants),
  };
  const given = TO_THEOREM[followed.spec.name]?.(constants) ?? constants;
  const { fixed = [], assuming = () => true } = proved.options.proof ?? {};
  const own = proved.constants as Constants;
  const fits = (name: string) =>
    typeof own[name] === "number" && !fixed.includes(name)
      ? Number(given[name]) >= Math.min(1, own[name])
      : given[name] === own[name];
  const hasSameStart = followed.options.init === proved.options.init;
  // `refines` adds only properties and ghosts, so it changes no run.
  const names = Object.keys({ ...own, ...given }).filter((name) => name !== "refines");
  return hasSameStart && names.every(fits) && assuming(given);
};

describe.for(Object.keys(conformancePlans))("the plan of %s", (name) => {
  test("follows only modes and features that a verified instance checks against the promise", async () => {
    const plan = await conformancePlans[name]();
    const { instances, weakerMode } = await loadChain(name);
    const verified = await loadInstances(instances);
    const missing = [];
    for (const [setup, build] of Object.entries(plan.setups)) {
      const { spec, constants } = build(Math.max(3, plan.minNodes ?? 0)).instance;
      const followed = constants as Constants;
      const isWeaker =
        weakerMode !== undefined && followed[weakerMode.constant] === weakerMode.value;
      if (isWeaker) continue;
      const hasPromise = Object.keys(spec.refines ?? {}).length > 0;
      const inMode = verified
        .filter((one) => one.spec.name === spec.name)
        .filter((one) => (one.options.expect?.verdict ?? "verified") === "verified")
        .filter((one) => !hasPromise || listRefinedSpecs(one).length > 0)
        .map((one) => one.constants as Constants)
        .filter((one) => getMode(spec.name, one) === getMode(spec.name, followed));
      for (const [constant, value] of Object.entries(followed)) {
        const valueIn = (one: Constants) => ({ ...DEFAULTS[spec.name], ...one })[constant];
        if (!inMode.some((one) => covers(constant, valueIn(one), value)))
          missing.push(`${setup}: ${constant}`);
      }
    }
    expect(missing).toEqual([]);
  });

  test("follows the spec that its name selects", async () => {
    const [first] = (await loadChain(name)).instances;
    expect(FOLLOWED_SPECS.get(name)).toBe(first.split("/")[0]);
  });

  test("claims a proof for exactly the setups that have the switches of a theorem", async () => {
    const { setups, minNodes = 1 } = await conformancePlans[name]();
    const chain = await loadChain(name);
    for (const [setup, build] of Object.entries(setups))
      for (const nodes of [minNodes, 4]) {
        const { instance } = build(nodes);
        const { proof } = await buildChain([instance], chain);
        const { proofs = [] } = (await PROOFS[instance.spec.name]?.load()) ?? {};
        const isClaimed = proof !== undefined && (proof.setups?.includes(setup) ?? true);
        const isCovered = proofs.some((proved) => isWithinTheorem(instance, proved));
        // With few nodes, even small quorums overlap, so a theorem may cover more than is claimed.
        if (isClaimed || nodes === 4)
          expect(isClaimed, `${setup} with ${nodes} nodes`).toBe(isCovered);
      }
    expect(Object.keys(setups)).toEqual(expect.arrayContaining([...(chain.provedSetups ?? [])]));
  });
});

test("a user's plan claims no proof, even if its spec has the name of a proved one", async () => {
  const { instance } = (await conformancePlans.raft()).setups["fixed members"](3);
  expect(await buildChain([instance], undefined)).not.toHaveProperty("proof");
});

test("the chain of Paxos continues through each refinement to consensus", async () => {
  const { setups } = await conformancePlans.paxos();
  const followed = Object.values(setups).map((build) => build(3).instance);
  expect(await buildChain(followed, await loadChain("paxos"))).toMatchObject({
    specs: ["paxos-roles"],
    refines: ["paxos", "voting", "consensus"],
  });
});
