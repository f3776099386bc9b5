// Runs in which a test says what happens next: for faults that random runs seldom find.

import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore, type RuntimeTypes } from "../../../impl/kit/create-core.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Tagged, Union } from "../../../impl/kit/schema.ts";
import type { Envelope } from "../../../impl/runtime/cluster.ts";
import type { SystemTransition } from "../../../impl/runtime/system/options.ts";
import type { SystemState } from "../../../impl/runtime/system/state.ts";
import { createSystem, type System } from "../../../impl/runtime/system/system.ts";
import { requireSync, synchronous } from "../../../specs/language/synchronous.ts";
import { type ClientOperation, extendHistory, findHistoryViolation } from "./histories.ts";
import { type ClusterShape, NODE_NAMES, type ProtocolChecks } from "./trials.ts";

export interface Scripted<W extends Schema, S> extends ClusterShape {
  /** Each is a client's only request, and goes to the node of that name. */
  readonly requests: readonly (readonly [to: string, command: Union<W["commands"]>])[];
  readonly script: (run: Script<W, S>) => void;
}

type Types<W extends Schema, S> = RuntimeTypes<W, S>;
export type ScriptMessage = Tagged & { readonly [field: string]: unknown };
type EnvelopeFilter = (envelope: {
  readonly from: string;
  readonly to: string;
  readonly message: ScriptMessage;
}) => boolean;

/** What cannot happen is left out: a protocol with a mistake may not come to it. */
export class Script<W extends Schema, S> {
  readonly #system: System<Types<W, S>>;
  readonly #wrong: (states: readonly S[]) => string | undefined;
  #state: SystemState<Types<W, S>>;
  history: readonly ClientOperation[] = [];
  failure: string | undefined;

  constructor(whole: System<Types<W, S>>, wrong: (states: readonly S[]) => string | undefined) {
    this.#system = whole;
    this.#wrong = wrong;
    [this.#state] = [...whole.initial()];
  }

  /** The request with this number, from 0. */
  ask(request: number): void {
    this.#take(({ action, args }) => action === "request" && args.session === `client${request}`);
  }

  isAnswered(request: number): boolean {
    return this.#state.replies.some(({ session }) => session === `client${request}`);
  }

  /** By now this must hold. */
  require(what: string, holds: boolean): void {
    if (!requireSync(holds, `the condition "${what}"`)) this.failure ??= `not so: ${what}`;
  }

  requireAnswer(request: number): void {
    this.require(`request ${request} has an answer`, this.isAnswered(request));
  }

  fire(node: string, type: string): void {
    this.#take(
      ({ action, args }) =>
        action === "timer" && args.node === node && (args.timer as string).includes(`"${type}"`),
    );
  }

  /** Delivers one such message. */
  deliver(
    from: string,
    to: string,
    isIt: (message: ScriptMessage) => boolean = () => true,
  ): boolean {
    return this.#take(
      ({ action, args }) =>
        action === "deliver" &&
        args.from === from &&
        args.to === to &&
        requireSync(isIt(args.message as ScriptMessage), "the predicate of deliver"),
    );
  }

  lose(isLost: EnvelopeFilter = () => true): void {
    while (
      this.#take(
        ({ action, args }) =>
          action === "lose" && requireSync(isLost(args as never), "the predicate of lose"),
      )
    );
  }

  /** Writes what is pending, or only the first so many records of it. */
  sync(node: string, records = this.#state.nodes[node].disk.pending.length): void {
    const last = this.#state.nodes[node].disk.lsn + records;
    this.#take(({ action, args }) => action === "sync" && args.node === node && args.lsn === last);
  }

  /** What is not on disk is lost. */
  crash(node: string): void {
    this.#take(({ action, args }) => action === "crash" && args.node === node);
  }

  restart(node: string): void {
    this.#take(({ action, args }) => action === "restart" && args.node === node);
  }

  /** These nodes talk and write until there is nothing more, or until then. Only some of their disks may do anything. */
  settle(
    nodes: readonly string[],
    until: () => boolean = () => false,
    about = /./,
    disks = nodes,
  ): void {
    for (
      let steps = 0;
      steps < 1_000 && !requireSync(until(), "the predicate of settle");
      steps++
    ) {
      const isAmong = ({ from, to, message }: Envelope<Types<W, S>>) =>
        nodes.includes(from) && nodes.includes(to) && about.test(message.type);
      // What is written comes first, or messages that never end would keep it from being on disk.
      const isSync = ({ action, args }: SystemTransition<Types<W, S>>) =>
        action === "sync" && disks.includes(args.node);
      if (
        !this.#take(isSync) &&
        !this.#take(({ action, args }) => action === "deliver" && isAmong(args))
      )
        return;
    }
  }

  stateOf(node: string): S | undefined {
    return this.#state.nodes[node].core?.state;
  }

  #take(isIt: (step: SystemTransition<Types<W, S>>) => boolean): boolean {
    for (const step of this.#system.successors(this.#state)) {
      if (!isIt(step)) continue;
      this.#state = step.state;
      this.history = extendHistory(this.history, step, step.state);
      this.failure ??= this.#wrong(
        Object.values(step.state.nodes).flatMap(({ core }) =>
          core === undefined ? [] : [core.state],
        ),
      );
      return true;
    }
    return false;
  }
}

/** What went wrong, if anything did. */
export const runScriptedRow = <W extends Schema, S, State>(
  protocol: Protocol<W, S>,
  { config, model, wrong = () => undefined }: ProtocolChecks<S, State>,
  { nodes, joining = 0, config: own, requests, script, gathers }: Scripted<W, S>,
): string | undefined => {
  const all = resolveConfig(protocol, {
    nodes: NODE_NAMES.slice(0, nodes - joining),
    ...config,
    ...own,
  });
  const whole = createSystem<Types<W, S>>({
    core: createPureCore(protocol, { gathers: gathers ?? false }),
    nodes: Object.fromEntries(NODE_NAMES.slice(0, nodes).map((node) => [node, all])),
    ...{ crashes: 100, losses: 10_000, unchecked: true },
    requests: requests.map(([to, command], i) => ({ session: `client${i}`, seq: 1, command, to })),
  });
  const run = new Script<W, S>(whole, synchronous(wrong, "wrong"));
  // Each has started, and written that it has.
  for (const node of NODE_NAMES.slice(0, nodes)) run.sync(node);
  requireSync(script(run), "the script");
  return run.failure ?? findHistoryViolation(run.history, model);
};
