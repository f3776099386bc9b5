// A proof may add a ghost variable to its spec. Its theorem holds for the spec itself only if the
// ghost removes no run. So the two take the same random runs, and must offer the same steps.
import { expect, test } from "vitest";
import { buildModel } from "../../../checker/model/definition/build-model.ts";
import type { Model } from "../../../checker/model/definition/model.ts";
import {
  applyAction,
  isActionEnabled,
  listArguments,
} from "../../../checker/model/semantics/step.ts";
import { buildState } from "../../../checker/model/state/build-state.ts";
import type { PlainState } from "../../../checker/model/state/plain-state.ts";
import { getStateKey } from "../../../checker/model/state/state-key.ts";
import { createRandom } from "../../../checker/simulate/random.ts";
import { multiPaxosOnDisk } from "../../../specs/consensus/multi-paxos-on-disk.ts";
import { raftDisk } from "../../../specs/consensus/raft-disk.ts";
import { type AnySpec, instance } from "../../../specs/language/index.ts";
import { getSpecFunction } from "../../../specs/language/instance.ts";
import { PROOFS } from "../../../specs/proofs.ts";
import { isLarge, listSeedsUntil, seedCount } from "../../large.ts";

const RUNS = isLarge ? seedCount(200) : 2;
const STEPS = 80;
/** These undo progress, so a run takes them seldom. */
const SETBACKS = ["timeout", "stepDown", "restart", "prepare"];

const WITH_GHOSTS = [
  {
    name: "multi-paxos-on-disk",
    plain: multiPaxosOnDisk,
    sizes: { nodes: 3, ballots: 3, slots: 2, values: 2 },
  },
  { name: "raft-disk", plain: raftDisk, sizes: { servers: 3, terms: 3, entries: 2, lag: 3 } },
];

const listInitialStates = ({ initials, variables }: Model) =>
  [...initials].map((initial) => buildState(variables, initial, "init"));

const listSteps = (model: Model, state: PlainState) =>
  model.actions.flatMap((action) =>
    listArguments(model, action, state)
      .filter((args) => isActionEnabled(model, action, state, args))
      .map((args) => ({ name: action.name, args, after: applyAction(model, action, state, args) })),
  );

test.for(WITH_GHOSTS)(
  "the ghost in the proof of $name changes no step",
  async ({ name, plain, sizes }) => {
    const [proved] = (await PROOFS[name].load()).proofs;
    const constants = { ...(proved.constants as object), ...sizes };
    const models = [plain, getSpecFunction(proved)].map((create) =>
      buildModel(instance(create as (given: object) => AnySpec, constants), undefined, false),
    );
    const [original, extended] = models;
    const hideGhost = (state: PlainState) => getStateKey(original.variables, state);
    const describeSteps = (steps: ReturnType<typeof listSteps>) =>
      steps.map((step) =>
        [step.name, ...Object.values(step.args).flat().map(String), hideGhost(step.after)].join(),
      );

    // Guards cannot read a ghost, so with the same code they allow the same steps at every size.
    const listCode = ({ spec }: Model) =>
      JSON.stringify(
        [
          spec.invariants,
          Object.values<{ guard?: unknown }>(spec.actions).map(({ guard }) => guard),
        ],
        (_key, value) => (typeof value === "function" ? String(value) : value),
      );
    expect(listCode(extended)).toBe(listCode(original));
    const initials = models.map(listInitialStates);
    expect(initials[1].map(hideGhost)).toEqual(initials[0].map(hideGhost));

    const neverTaken = new Set(original.actions.map((action) => action.name));
    for (const seed of listSeedsUntil(RUNS, () => neverTaken.size === 0)) {
      const random = createRandom(seed, 0);
      let states = initials.map(([first]) => first);
      for (let count = 0; count < STEPS; count++) {
        const [expected, found] = models.map((model, i) => listSteps(model, states[i]));
        expect(describeSteps(found)).toEqual(describeSteps(expected));
        const ranks = expected.map(
          (step) => random.fraction() * (SETBACKS.includes(step.name) ? 0.4 : 1),
        );
        const chosen = ranks.indexOf(Math.max(...ranks));
        neverTaken.delete(expected[chosen].name);
        states = [expected[chosen].after, found[chosen].after];
      }
    }
    expect([...neverTaken]).toEqual([]);
  },
);

test("no other proof adds a ghost", async () => {
  const modules = await Promise.all(Object.values(PROOFS).map(({ load }) => load()));
  const extended = modules
    .flatMap(({ proofs }) => proofs)
    .filter(({ spec }) => "proof" in spec.state);
  expect(extended.map(({ spec }) => spec.name)).toEqual(WITH_GHOSTS.map(({ name }) => name));
});
