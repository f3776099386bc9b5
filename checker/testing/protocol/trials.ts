// The ways in which a protocol of the kit is tried: every interleaving at a small size, and random runs with faults.

import { resolveConfig } from "../../../impl/kit/config-of.ts";
import { createPureCore, type RuntimeTypes } from "../../../impl/kit/core-of.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Union } from "../../../impl/kit/schema.ts";
import type { Faults } from "../../../impl/runtime/simulator/faults.ts";
import { simulate } from "../../../impl/runtime/simulator/simulate.ts";
import type { Chooser } from "../../../impl/runtime/simulator/tape.ts";
import { createSystem } from "../../../impl/runtime/system.ts";
import type { SystemOptions } from "../../../impl/runtime/system-options.ts";
import type { SystemState } from "../../../impl/runtime/system-state.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import type { TransitionSystem } from "../../model/semantics/transition-system.ts";
import { explore } from "../../search/explore.ts";
import { continued, type Model, type Seen, withHistory, wrongHistory } from "./histories.ts";

export interface Sized {
  readonly nodes: number;
  /** So many of them, the last, are no members at first. */
  readonly joining?: number;
  /** Other inputs may come before a timer that expires `SOON`, as in a server. */
  readonly gathers?: true;
  /** Beside that of all sizes. */
  readonly config?: object;
}

export interface Bounded<W extends Schema>
  extends Sized,
    Pick<SystemOptions<RuntimeTypes<W, unknown>>, "crashes" | "losses" | "timers" | "inFlight"> {
  /** Each is a client's only request, and goes to the node of that number, from 0. */
  readonly requests: readonly (readonly [to: number, command: Union<W["commands"]>])[];
  /** Takes more than seconds. */
  readonly large?: true;
}

export interface Explored<W extends Schema> extends Bounded<W> {
  /** States that it has: a change must be made knowingly. */
  readonly states?: number;
}

export interface Simulated<W extends Schema> extends Sized {
  /** The next command, of a client that has asked so many before. */
  readonly next: (draw: Chooser, count: number, history: readonly Seen[]) => Union<W["commands"]>;
  /** The node that a command is for, where not every node serves it. */
  readonly to?: (command: Union<W["commands"]>) => string;
  readonly seeds: number;
  /** Beside the usual ones. */
  readonly faults?: Partial<Faults>;
  /** What a client asks at most: 6. */
  readonly requests?: number;
}

export interface Tried<S, State> {
  readonly config?: object;
  /** What clients may see: the history must be linearizable for it. */
  readonly model: Model<State>;
  /** What must hold of the nodes' states; says what is wrong. */
  readonly wrong?: (states: readonly S[]) => string | undefined;
  /** What a healed cluster still has to reach in random runs; undefined when nothing is missing. */
  readonly unsettled?: (states: readonly S[]) => string | undefined;
}

export const names = ["a", "b", "c", "d", "e", "f"];

export const nodesOf = ({ nodes }: Sized): string[] => {
  if (Number.isInteger(nodes) && nodes >= 1 && nodes <= names.length) return names.slice(0, nodes);
  throw new RangeError(`nodes: ${nodes} is not allowed; a row has 1 to ${names.length} nodes`);
};

export const sceneOf = <W extends Schema>(size: Bounded<W>) => ({
  nodes: nodesOf(size),
  requests: size.requests.map(([to, command], i) => ({
    session: `client${i}`,
    seq: 1,
    command,
    to: names[to],
  })),
});

export const MOST_STATES = 2_000_000;

/** A run is short, so a lot must go wrong in it. */
const harsh: Partial<Faults> = {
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

export const trials = <W extends Schema, S, State>(tried: Tried<S, State>) => {
  const { config, model, wrong = () => undefined, unsettled = () => undefined } = tried;
  const configsOf = (protocol: Protocol<W, S>, { nodes, joining = 0, config: own }: Sized) => {
    const all = resolveConfig(protocol, {
      nodes: names.slice(0, nodes - joining),
      ...config,
      ...own,
    });
    return Object.fromEntries(nodesOf({ nodes }).map((node) => [node, all]));
  };
  const statesOf = (hosts: SystemState<RuntimeTypes<W, S>>["nodes"]) =>
    Object.values(hosts).flatMap(({ core }) => (core === undefined ? [] : [core.state]));
  const wrongStates = (hosts: SystemState<RuntimeTypes<W, S>>["nodes"]) =>
    requireSync(wrong(statesOf(hosts)), "wrong");

  const systemOf = (protocol: Protocol<W, S>, size: Bounded<W>) => {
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
      requests: sceneOf(size).requests,
    });
  };

  const searched = (protocol: Protocol<W, S>, size: Bounded<W>) => {
    const whole = systemOf(protocol, size);
    return explore(
      withHistory(whole as unknown as TransitionSystem<SystemState<RuntimeTypes<W, S>>, unknown>),
      {
        states: MOST_STATES,
        wrongState: ({ state, history }) =>
          wrongStates(state.nodes) ?? wrongHistory(history, model),
      },
    );
  };

  /** What went wrong with the run of a seed, if anything did. */
  const failureOf = (
    protocol: Protocol<W, S>,
    seed: number,
    kind: Simulated<W>,
  ): string | undefined => {
    const { nodes, next, faults, requests = 6 } = kind;
    let history: readonly Seen[] = [];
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
            const drawn = names[draw.choose(nodes)];
            const command = requireSync(next(draw, count++, history), "next");
            return { to: requireSync(kind.to?.(command), "to") ?? drawn, command };
          },
        },
        faulty: 8_000,
        events: 20_000,
        faults: { ...harsh, ...faults },
        unsettled: ({ nodes }) => requireSync(unsettled(statesOf(nodes)), "unsettled"),
        observe: () => ({
          step: (step) => {
            history = continued(history, step, step.after);
            return wrongStates(step.after.nodes);
          },
        }),
      },
      { seed },
    );
    return failure?.what ?? wrongHistory(history, model);
  };

  return { systemOf, searched, failureOf };
};
