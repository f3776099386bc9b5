// Every interleaving of a protocol of the kit, or random ones, followed step by step in its spec.

import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore, type RuntimeTypes } from "../../../impl/kit/create-core.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Union } from "../../../impl/kit/schema.ts";
import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import { Tape } from "../../../impl/runtime/simulator/tape.ts";
import type { SystemOptions } from "../../../impl/runtime/system/options.ts";
import type { SystemState } from "../../../impl/runtime/system/state.ts";
import { createSystem } from "../../../impl/runtime/system/system.ts";
import type { AnySpec, Instance, Mapping } from "../../../specs/language/index.ts";
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { conforms } from "../../conform/conforms.ts";
import { watch } from "../../conform/watch.ts";
import { conformanceText, runText } from "../../report/conformance-text.ts";
import { type ClusterShape, listNodes } from "./trials.ts";

export interface FollowedRow<W extends Schema, S, C>
  extends Pick<ClusterShape, "nodes" | "config">,
    Pick<SystemOptions<RuntimeTypes<W, S>>, "crashes" | "losses" | "duplicates" | "timers"> {
  /** Of the spec. */
  readonly constants: C;
  /** What each client asks of the node of that name, one request after the other. */
  readonly clients: readonly (readonly (readonly [to: string, command: Union<W["commands"]>])[])[];
  /** So many random runs, where there are too many interleavings. */
  readonly walks?: number;
  /** Leaves out steps that the protocol assumes not to happen. */
  readonly allows?: (
    step: ClusterEvent<RuntimeTypes<W, S>>,
    before: Cluster<RuntimeTypes<W, S>>,
  ) => boolean;
  /** Actions of the spec that some run must take. */
  readonly takes: readonly string[];
  /** Takes more than seconds. */
  readonly large?: true;
}

type Types = RuntimeTypes<Schema, unknown>;
type AnyFollowedRow = FollowedRow<Schema, unknown, object>;
type RowSystem = ReturnType<typeof buildSystem>;
interface SpecWithMapping {
  readonly target: Instance<AnySpec>;
  readonly mapping: Mapping<AnySpec, Cluster<Types>, ClusterEvent<Types>>;
}
/** How a run left the spec, or else the actions that none took. */
type FollowOutcome = string | readonly string[];

const MAX_STATES = 100_000;
/** Of a random run: nodes may talk for ever. */
const MAX_STEPS = 1_000;

export const buildClientScene = (row: AnyFollowedRow) => ({
  nodes: listNodes(row),
  requests: row.clients.flatMap((asked, i) =>
    asked.map(([to, command], n) => ({ session: `client${i}`, seq: n + 1, to, command })),
  ),
});

/** What is wrong, if anything is. Throws if it cannot tell. */
export const followInSpec = async (
  protocol: Protocol<Schema, unknown>,
  row: AnyFollowedRow,
  specified: SpecWithMapping,
): Promise<string | undefined> => {
  const { walks, takes } = row;
  const { spec, target } = specified.target;
  const actions = Object.keys(spec.actions).filter((name) => spec.actions[name].when !== false);
  const stranger = takes.find((action) => !actions.includes(action));
  if (stranger !== undefined)
    throw new SpecError(
      `takes: ${target} has no action "${stranger}"; ${suggestion(stranger, actions, "actions")}`,
    );
  if (walks !== undefined && !(Number.isInteger(walks) && walks > 0))
    throw new SpecError(`walks: expected a whole number from 1, got ${walks}.`);

  const runs = buildSystem(protocol, row);
  const outcome =
    walks === undefined
      ? await followAllRuns(runs, specified)
      : followRandomRuns(runs, specified, walks, takes);
  if (typeof outcome === "string") return outcome;
  const missed = takes.filter((action) => outcome.includes(action));
  return missed.length === 0
    ? undefined
    : `actions of ${target} that never happen: ${missed.join(", ")}.`;
};

const buildSystem = (protocol: Protocol<Schema, unknown>, row: AnyFollowedRow) => {
  const { config, crashes = 0, losses = 0, duplicates = 0, timers = 0, allows = () => true } = row;
  const { nodes, requests } = buildClientScene(row);
  const whole = createSystem({
    core: createPureCore(protocol),
    nodes: Object.fromEntries(
      nodes.map((node) => [node, resolveConfig(protocol, { nodes, ...config })]),
    ),
    ...{ requests, crashes, losses, duplicates, timers },
  });
  return {
    initial: () => whole.initial(),
    key: (state: SystemState<Types>) => whole.key(state),
    successors: (state: SystemState<Types>) =>
      [...whole.successors(state)].filter((step) => requireSync(allows(step, state), "allows")),
  };
};

const followAllRuns = async (
  runs: RowSystem,
  { target, mapping: mapped }: SpecWithMapping,
): Promise<FollowOutcome> => {
  const result = await conforms(target, runs, mapped as never, { states: MAX_STATES, samples: 0 });
  if (result.verdict === "conforms") return result.neverMatched;
  const text = conformanceText(target, result);
  // A mutant that throws says nothing of the mapping.
  if (result.verdict === "inconclusive" || result.divergence?.class === "threw")
    throw new SpecError(text);
  return text;
};

const followRandomRuns = (
  runs: RowSystem,
  { target, mapping: mapped }: SpecWithMapping,
  walks: number,
  takes: readonly string[],
): FollowOutcome => {
  let missed = Object.keys(target.spec.actions);
  let hasObservation = false;
  for (let seed = 0; seed < walks; seed++) {
    const draw = new Tape({ seed });
    const watched = watch(target, mapped, { window: MAX_STEPS });
    let [state] = runs.initial();
    let { verdict } = watched.start(state);
    for (let taken = 0; taken < MAX_STEPS && verdict === "conforms"; taken++) {
      const steps = runs.successors(state);
      if (steps.length === 0) break;
      // Or the few faults would all come at the beginning.
      const usual = steps.filter(({ action }) => ["request", "deliver", "sync"].includes(action));
      const some = usual.length > 0 && draw.chance(0.85) ? usual : steps;
      const step = some[draw.choose(some.length)];
      state = step.state;
      ({ verdict } = watched.step(step, state));
    }
    const report = watched.report(0);
    if (verdict === "inconclusive") throw new SpecError(`seed ${seed}: ${runText(target, report)}`);
    if (verdict === "diverges") return `seed ${seed}: ${runText(target, report)}`;
    hasObservation ||= report.outcome.verdict === "conforms";
    missed = missed.filter((action) => report.neverMatched.includes(action));
  }
  // A required action that never happened is the more specific complaint.
  if (!hasObservation && !takes.some((action) => missed.includes(action)))
    throw new SpecError(
      `no run named an action of ${target.target} or showed any of its state. Check the mapping and the clients.`,
    );
  return missed;
};
