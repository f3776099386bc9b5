// The ways in which a protocol of the kit is tried: every interleaving at a small size, and random runs with faults.

import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore, type RuntimeTypes } from "../../../impl/kit/create-core.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Union } from "../../../impl/kit/schema.ts";
import type { Faults } from "../../../impl/runtime/simulator/faults.ts";
import { simulate } from "../../../impl/runtime/simulator/simulate.ts";
import type { Chooser } from "../../../impl/runtime/simulator/tape.ts";
import type { SystemOptions } from "../../../impl/runtime/system/options.ts";
import type { SystemState } from "../../../impl/runtime/system/state.ts";
import { createSystem } from "../../../impl/runtime/system/system.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import type { TransitionSystem } from "../../model/semantics/transition-system.ts";
import { explore } from "../../search/explore.ts";
import {
  type ClientOperation,
  extendHistory,
  findHistoryViolation,
  type Model,
  withHistory,
} from "./histories.ts";

export interface ClusterShape {
  readonly nodes: number;
  /** So many of them, the last, are no members at first. */
  readonly joining?: number;
  /** Other inputs may come before a timer that expires `SOON`, as in a server. */
  readonly gathers?: true;
  /** Beside that of all sizes. */
  readonly config?: object;
}

export interface BoundedRow<W extends Schema>
  extends ClusterShape,
    Pick<SystemOptions<RuntimeTypes<W, unknown>>, "crashes" | "losses" | "timers" | "inFlight"> {
  /** Each is a client's only request, and goes to the node of that number, from 0. */
  readonly requests: readonly (readonly [to: number, command: Union<W["commands"]>])[];
  /** Takes more than seconds. */
  readonly large?: true;
}

export interface ExploredRow<W extends Schema> extends BoundedRow<W> {
  /** States that it has: a change must be made knowingly. */
  readonly states?: number;
}

export interface SimulatedRow<W extends Schema> extends ClusterShape {
  /** The next command, of a client that has asked so many before. */
  readonly next: (
    draw: Chooser,
    count: number,
    history: readonly ClientOperation[],
  ) => Union<W["commands"]>;
  /** The node that a command is for, where not every node serves it. */
  readonly to?: (command: Union<W["commands"]>) => string;
  readonly seeds: number;
  /** Beside the usual ones. */
  readonly faults?: Partial<Faults>;
  /** What a client asks at most: 6. */
  readonly requests?: number;
}

export interface ProtocolChecks<S, State> {
  readonly config?: object;
  /** What clients may see: the history must be linearizable for it. */
  readonly model: Model<State>;
  /** What must hold of the nodes' states; says what is wrong. */
  readonly wrong?: (states: readonly S[]) => string | undefined;
  /** What a healed cluster still has to reach in random runs; undefined when nothing is missing. */
  readonly unsettled?: (states: readonly S[]) => string | undefined;
}

export const NODE_NAMES = ["a", "b", "c", "d", "e", "f"];

export const listNodes = ({ nodes }: ClusterShape): string[] => {
  if (Number.isInteger(nodes) && nodes >= 1 && nodes <= NODE_NAMES.length)
    return NODE_NAMES.slice(0, nodes);
  throw new RangeError(`nodes: ${nodes} is not allowed; a row has 1 to ${NODE_NAMES.length} nodes`);
};

export const buildScene = <W extends Schema>(size: BoundedRow<W>) => ({
  nodes: listNodes(size),
  requests: size.requests.map(([to, command], i) => ({
    session: `client${i}`,
    seq: 1,
    command,
    to: NODE_NAMES[to],
  })),
});

export const MAX_EXPLORED_STATES = 2_000_000;

/** A run is short, so a lot must go wrong in it. */
const DEFAULT_FAULTS: Partial<Faults> = {
  ...{
    loss: 0.3,
    delay: 0.3,
    latency: 30,
    crashes: 5,
    pauses: 2,
    partitions: 2,
    crashesOnAppend: 0.2,
  },
};

export const createTrials = <W extends Schema, S, State>(tried: ProtocolChecks<S, State>) => {
  const { config, model, wrong = () => undefined, unsettled = () => undefined } = tried;
  const configsOf = (
    protocol: Protocol<W, S>,
    { nodes, joining = 0, config: own }: ClusterShape,
  ) => {
    const all = resolveConfig(protocol, {
      nodes: NODE_NAMES.slice(0, nodes - joining),
      ...config,
      ...own,
    });
    return Object.fromEntries(listNodes({ nodes }).map((node) => [node, all]));
  };
  const statesOf = (hosts: SystemState<RuntimeTypes<W, S>>["nodes"]) =>
    Object.values(hosts).flatMap(({ core }) => (core === undefined ? [] : [core.state]));
  const wrongStates = (hosts: SystemState<RuntimeTypes<W, S>>["nodes"]) =>
    requireSync(wrong(statesOf(hosts)), "wrong");

  const systemOf = (protocol: Protocol<W, S>, size: BoundedRow<W>) => {
    const { crashes, losses, timers = 0, inFlight } = size;
    const bounds = {
      ...(crashes && { crashes }),
      ...(losses && { losses }),
      ...(inFlight && { inFlight }),
    };
    return createSystem({
      core: createPureCore(protocol, { gathers: size.gathers ?? false }),
      nodes: configsOf(protocol, size),
      timers,
      ...bounds,
      requests: buildScene(size).requests,
    });
  };

  const searched = (protocol: Protocol<W, S>, size: BoundedRow<W>) => {
    const whole = systemOf(protocol, size);
    return explore(
      withHistory(whole as unknown as TransitionSystem<SystemState<RuntimeTypes<W, S>>, unknown>),
      {
        states: MAX_EXPLORED_STATES,
        wrongState: ({ state, history }) =>
          wrongStates(state.nodes) ?? findHistoryViolation(history, model),
      },
    );
  };

  /** What went wrong with the run of a seed, if anything did. */
  const failureOf = (
    protocol: Protocol<W, S>,
    seed: number,
    kind: SimulatedRow<W>,
  ): string | undefined => {
    const { nodes, next, faults, requests = 6 } = kind;
    let history: readonly ClientOperation[] = [];
    let count = 0;
    const { failure } = simulate<RuntimeTypes<W, S>>(
      {
        core: createPureCore(protocol, { slack: 6, gathers: kind.gathers ?? false }),
        nodes: configsOf(protocol, kind),
        workload: {
          clients: 3,
          requests,
          patience: 600,
          impatient: "gives up",
          next: (draw) => {
            const drawn = NODE_NAMES[draw.choose(nodes)];
            const command = requireSync(next(draw, count++, history), "next");
            return { to: requireSync(kind.to?.(command), "to") ?? drawn, command };
          },
        },
        faulty: 8_000,
        events: 20_000,
        faults: { ...DEFAULT_FAULTS, ...faults },
        unsettled: ({ nodes }) => requireSync(unsettled(statesOf(nodes)), "unsettled"),
        observe: () => ({
          step: (step) => {
            history = extendHistory(history, step, step.after);
            return wrongStates(step.after.nodes);
          },
        }),
      },
      { seed },
    );
    return failure?.what ?? findHistoryViolation(history, model);
  };

  return { systemOf, searched, failureOf };
};
