// Generates the initial state of a transition system and the successors of each state.
import type { ClusterAction } from "../cluster.ts";
import type { NodeId, Protocol } from "../core.ts";
import type { Driver } from "../driver.ts";
import {
  type DownHost,
  emptyDisk,
  firstLsn,
  type Host,
  type HostStep,
  lastLsn,
  type UpHost,
} from "../host.ts";
import { deepFreeze } from "../plain-data.ts";
import { HostCache } from "./host-cache.ts";
import { Interner } from "./interner.ts";
import type { ClientRequest, SystemOptions, SystemTransition } from "./options.ts";
import {
  type Budgets,
  type Canonicalizer,
  isSameRequest,
  type SystemState,
  withHost,
  withoutMessage,
} from "./state.ts";

type Transitions<P extends Protocol> = Generator<SystemTransition<P>, void>;

const NO_EFFECTS: readonly [] = Object.freeze([]);

/** The order of transitions is fixed: requests, messages, timers and syncs, then crashes. */
export class Successors<P extends Protocol> {
  private readonly options: SystemOptions<P>;
  private readonly requests: readonly ClientRequest<P>[];
  private readonly nodes: readonly NodeId[];
  private readonly hosts: HostCache<P>;
  private readonly texts = new Interner();
  private readonly canon: Canonicalizer;

  constructor(options: SystemOptions<P>, driver: Driver<P>) {
    this.options = options;
    this.requests = options.requests ?? [];
    this.nodes = driver.nodes;
    this.hosts = new HostCache(driver, this.texts, options.keepsDiscarded ?? false);
    this.canon = {
      core: driver.name,
      texts: this.texts,
      copies: options.copies ?? Number.POSITIVE_INFINITY,
    };
  }

  initial(): SystemState<P> {
    const {
      crashes = 0,
      losses = 0,
      duplicates = 0,
      timers = Number.POSITIVE_INFINITY,
    } = this.options;
    const left = {
      requests: this.requests.map(({ attempts = 1 }) => attempts),
      crashes,
      losses,
      duplicates,
      timers,
    };
    let state: SystemState<P> = { nodes: {}, network: [], requests: [], replies: [], left };
    for (const node of this.nodes) {
      state = this.afterStep(state, node, this.hosts.boot(node, emptyDisk));
    }
    return state;
  }

  key({ nodes, network, requests, replies, left }: SystemState<P>): string {
    const { texts } = this;
    const hosts = this.nodes.map((node) => texts.nameOfParts(nodes[node]));
    const bags = [network, requests, replies].map((bag) =>
      bag.map((item) => texts.nameOf(item)).join(),
    );
    return `${hosts.join()};${bags.join(";")};${texts.nameOf(left)}`;
  }

  *from(state: SystemState<P>): Transitions<P> {
    const chooser = this.nodes.find((node) => state.nodes[node].choice !== undefined);
    if (chooser !== undefined) {
      yield* this.choiceSteps(state, chooser, state.nodes[chooser] as UpHost<P>);
      yield* this.crashSteps(state, chooser, state.nodes[chooser] as UpHost<P>);
      return;
    }
    yield* this.requestSteps(state);
    yield* this.messageSteps(state);
    for (const [node, host] of Object.entries(state.nodes))
      if (host.up) yield* this.timerAndSyncSteps(state, node, host);
    for (const [node, host] of Object.entries(state.nodes)) {
      if (host.up) yield* this.crashSteps(state, node, host);
      else yield* this.restartSteps(state, node, host);
    }
  }

  private *requestSteps(state: SystemState<P>): Transitions<P> {
    for (const [i, request] of this.requests.entries()) {
      if (state.left.requests[i] === 0 || !this.isNextInSession(state, i)) continue;
      const { session, seq, command } = request;
      const left = {
        ...state.left,
        requests: Object.freeze(state.left.requests.with(i, state.left.requests[i] - 1)),
      };
      const isKnown = state.requests.some((other) => isSameRequest(other, request));
      const requests = isKnown
        ? state.requests
        : this.texts.with(state.requests, deepFreeze({ session, seq, command }));
      for (const node of [request.to].flat()) {
        const host = state.nodes[node];
        if (!host.up) continue;
        const hostStep = this.hosts.handle(node, host, `request ${i}`, {
          kind: "request",
          session,
          seq,
          command,
        });
        const args = { node, session, seq, command };
        yield this.transition(
          { action: "request", args },
          this.afterStep({ ...state, requests }, node, hostStep, left),
          hostStep,
        );
      }
    }
  }

  /** Whether the request is unanswered, and all earlier requests of its session are answered. */
  private isNextInSession({ replies }: SystemState<P>, i: number): boolean {
    const next = this.requests[i];
    const isAnswered = (request: ClientRequest<P>) =>
      replies.some((reply) => isSameRequest(reply, request));
    return (
      !isAnswered(next) &&
      this.requests
        .slice(0, i)
        .every((request) => request.session !== next.session || isAnswered(request))
    );
  }

  /** Equal messages have equal effects, so only the first of each is considered. */
  private *messageSteps(state: SystemState<P>): Transitions<P> {
    const { left, network } = state;
    for (const [i, envelope] of network.entries()) {
      if (i > 0 && this.texts.of(network[i - 1]) === this.texts.of(envelope)) continue;
      const { from, to, message } = envelope;
      const host = state.nodes[to];
      const without = withoutMessage(state, i);
      if (host.up) {
        const hostStep = this.hosts.handle(to, host, this.texts.nameOf(envelope), {
          kind: "message",
          from,
          message,
        });
        yield this.transition(
          { action: "deliver", args: envelope },
          this.afterStep(without, to, hostStep),
          hostStep,
        );
      }
      if (left.losses > 0)
        yield this.transition(
          { action: "lose", args: envelope },
          { ...without, left: spend(left, "losses") },
        );
      if (left.duplicates > 0) {
        const withCopy = this.texts.with(network, envelope);
        const after = { ...state, network: withCopy, left: spend(left, "duplicates") };
        yield this.transition({ action: "duplicate", args: envelope }, after);
      }
    }
  }

  private *timerAndSyncSteps(state: SystemState<P>, node: NodeId, host: UpHost<P>): Transitions<P> {
    if (state.left.timers > 0) {
      const left = spend(state.left, "timers");
      for (const timer of Object.keys(host.timers).sort() as P["timer"][]) {
        const hostStep = this.hosts.handle(node, host, `timer ${timer}`, { kind: "timer", timer });
        yield this.transition(
          { action: "timer", args: { node, timer } },
          this.afterStep(state, node, hostStep, left),
          hostStep,
        );
      }
    }
    for (let lsn = host.disk.lsn + 1; lsn <= lastLsn(host.disk); lsn++) {
      const hostStep = this.hosts.sync(node, host, lsn);
      yield this.transition(
        { action: "sync", args: { node, lsn } },
        this.afterStep(state, node, hostStep),
        hostStep,
      );
    }
  }

  private *choiceSteps(state: SystemState<P>, node: NodeId, host: UpHost<P>): Transitions<P> {
    const { label, of } = host.choice ?? { label: "", of: 0 };
    for (let index = 0; index < of; index++) {
      const hostStep = this.hosts.handle(node, host, `choice ${index}`, {
        kind: "choice",
        label,
        index,
      });
      yield this.transition(
        { action: "choice", args: { node, label, index } },
        this.afterStep(state, node, hostStep),
        hostStep,
      );
    }
  }

  private *crashSteps(state: SystemState<P>, node: NodeId, host: UpHost<P>): Transitions<P> {
    if (state.left.crashes === 0) return;
    const left = spend(state.left, "crashes");
    for (let lsn = host.disk.lsn; lsn <= lastLsn(host.disk); lsn++)
      yield this.transition(
        { action: "crash", args: { node, lsn } },
        this.afterCrash(state, node, this.hosts.crash(host, lsn), left),
      );
  }

  private *restartSteps(state: SystemState<P>, node: NodeId, host: DownHost<P>): Transitions<P> {
    const { disk } = host;
    for (
      let forgotten = Math.min(firstLsn(disk) - 1, disk.discarded);
      forgotten <= disk.discarded;
      forgotten++
    ) {
      const hostStep = this.hosts.restart(node, host, forgotten);
      yield this.transition(
        { action: "restart", args: { node, forgotten } },
        this.afterStep(state, node, hostStep),
        hostStep,
      );
    }
  }

  private afterStep(
    state: SystemState<P>,
    node: NodeId,
    { host, leaving }: HostStep<P>,
    left?: Budgets,
  ): SystemState<P> {
    return withHost(this.canon, state, node, host, leaving, left);
  }

  private afterCrash(
    state: SystemState<P>,
    node: NodeId,
    host: Host<P>,
    left: Budgets,
  ): SystemState<P> {
    return withHost(this.canon, state, node, host, NO_EFFECTS, left);
  }

  private transition(
    { action, args }: ClusterAction<P>,
    state: SystemState<P>,
    hostStep?: HostStep<P>,
  ): SystemTransition<P> {
    const effects = hostStep?.effects ?? NO_EFFECTS;
    return { action, args, effects, state: Object.freeze(state) } as SystemTransition<P>;
  }
}

const spend = (left: Budgets, kind: "crashes" | "losses" | "duplicates" | "timers"): Budgets =>
  Object.freeze({ ...left, [kind]: left[kind] - 1 });
