// The mutable state of a simulated cluster: its nodes, the messages in flight, and the clients'
// requests. This file applies steps and reports them. The actors decide when steps happen.
import type { Cluster, ClusterAction, Envelope, Reply } from "../cluster.ts";
import { unrequestedReplyError } from "../contract.ts";
import type { Effect, NodeId, Protocol, Request } from "../core.ts";
import type { Driver } from "../driver.ts";
import type { Host, HostStep, OutgoingEffect, ReplyEffect } from "../host.ts";
import { FORGOTTEN_REASON, isNoAnswer } from "../no-answer.ts";
import { canonicalText } from "../plain-data.ts";
import type { Faults } from "./faults.ts";
import { Scheduler } from "./scheduler.ts";
import { type ObservedStep, type Observer, RunFailure, type Statistics } from "./simulation.ts";
import type { Tape } from "./tape.ts";

export interface InFlightMessage<P extends Protocol> {
  readonly envelope: Envelope<P>;
  /** The position of the message in the order of sending. */
  readonly order: number;
  /** Its current index in the list of messages in flight. */
  index: number;
}

/** The messages in flight, with constant-time insertion and removal. */
export class InFlightMessages<P extends Protocol> {
  readonly envelopes: Envelope<P>[] = [];
  private readonly flights: InFlightMessage<P>[] = [];
  private sent = 0;

  add(envelope: Envelope<P>): InFlightMessage<P> {
    const flight = { envelope, order: ++this.sent, index: this.flights.length };
    this.flights.push(flight);
    this.envelopes.push(envelope);
    return flight;
  }

  /** Fills the gap with the last message. */
  remove({ index }: InFlightMessage<P>): void {
    const last = this.flights.pop() as InFlightMessage<P>;
    const envelope = this.envelopes.pop() as Envelope<P>;
    if (last.index === index) return;
    last.index = index;
    this.flights[index] = last;
    this.envelopes[index] = envelope;
  }
}

interface RequestEntry<P extends Protocol> {
  readonly request: Request<P>;
  readonly replies: Reply<P>[];
}

/** The requests that clients have made, and the replies to them. */
export class RequestHistory<P extends Protocol> {
  /** The requests that have no reply yet. */
  readonly requests: Request<P>[] = [];
  readonly replies: Reply<P>[] = [];
  private readonly entries = new Map<string, Map<number, RequestEntry<P>>>();

  /** Records a request. A retry is ignored. */
  asked(request: Request<P>): void {
    let session = this.entries.get(request.session);
    if (session === undefined) this.entries.set(request.session, (session = new Map()));
    if (session.has(request.seq)) return;
    session.set(request.seq, { request, replies: [] });
    this.requests.push(request);
  }

  /** Records a reply. @throws ContractError if no client made the request. */
  answered(core: string, node: NodeId, { session, seq, result }: ReplyEffect<P>): void {
    const entry = this.entries.get(session)?.get(seq);
    if (entry === undefined) throw unrequestedReplyError(core, node, session, seq);
    const { request, replies } = entry;
    if (replies.some((known) => canonicalText(known.result) === canonicalText(result))) return;
    if (replies.length === 0) this.requests.splice(this.requests.indexOf(request), 1);
    const reply = { session, seq, command: request.command, result };
    replies.push(reply);
    this.replies.push(reply);
  }
}

/** Unlike an observer, a monitor needs no snapshots, and learns when a reply leaves its node. */
export interface Monitor<P extends Protocol> {
  onReply(reply: ReplyEffect<P>): void;
  onStep(action: ClusterAction<P>, effects: readonly Effect<P>[]): void;
}

const NO_EFFECTS: readonly [] = Object.freeze([]);

/** The state that all actors of a run share. */
export class World<P extends Protocol> {
  readonly agenda = new Scheduler();
  readonly flights = new InFlightMessages<P>();
  readonly ledger = new RequestHistory<P>();
  readonly nodes: Record<NodeId, Host<P>> = {};
  /** A live view of the cluster, which changes with every step. */
  readonly cluster: Cluster<P> = {
    nodes: this.nodes,
    network: this.flights.envelopes,
    requests: this.ledger.requests,
    replies: this.ledger.replies,
  };
  /** Hooks that the network and the clients set, to learn of messages, restarts and replies. */
  onSend: (flight: InFlightMessage<P>) => void = () => {};
  onRestart: (node: NodeId) => void = () => {};
  onReply: (session: string, seq: number) => void = () => {};
  /** A node has given up on a request, which stays unanswered. */
  onNoAnswer: (session: string, seq: number) => void = () => {};
  /** The cluster no longer has the result of a request, or its session, so no retry can get it. */
  onForgotten: (session: string, seq: number) => void = () => {};
  /** A node has refused a request on arrival, so its client stops waiting. */
  onRefused: (session: string, seq: number) => void = () => {};

  readonly driver: Driver<P>;
  readonly tape: Tape;
  readonly statistics: Statistics;
  rates: Faults;
  maxOutageMs = Number.POSITIVE_INFINITY;
  /** A running node's disk deletes its discarded records when it has more than this many. */
  maxDiscardedRecords = Number.POSITIVE_INFINITY;
  /** The cluster as the observer saw it last. */
  lastSnapshot: Cluster<P> = this.cluster;
  monitor: Monitor<P> | undefined;
  /** A second monitor, for the demands of freezes. */
  requestTracker: Monitor<P> | undefined;
  /** The counters at the time when the observer stopped. */
  observed: Statistics | undefined;
  private observer: Observer<P> | undefined;
  private readonly maxEvents: number;

  constructor(
    driver: Driver<P>,
    tape: Tape,
    rates: Faults,
    statistics: Statistics,
    maxEvents: number,
    observer: Observer<P> | undefined,
  ) {
    this.driver = driver;
    this.tape = tape;
    this.rates = rates;
    this.statistics = statistics;
    this.maxEvents = maxEvents;
    this.observer = observer;
  }

  /** Draws how long a fault lasts. */
  drawOutageMs(maxMs: number): number {
    return 1 + this.tape.choose(Math.min(maxMs, this.maxOutageMs));
  }

  /** Records the first boot of a node. */
  boot(node: NodeId, { host, leaving }: HostStep<P>): void {
    this.nodes[node] = host;
    this.dispatch(node, leaving);
  }

  begin(): void {
    if (this.observer === undefined) return;
    this.lastSnapshot = this.snapshot();
    this.failIfViolated(this.observer.begin?.(this.lastSnapshot));
  }

  get isObserved(): boolean {
    return this.observer !== undefined;
  }

  stopObserving(): void {
    this.observed ??= structuredClone(this.statistics);
    this.observer = undefined;
    this.lastSnapshot = this.cluster;
  }

  /** Applies a step of a node. The caller has already removed its input from the network. */
  moved(action: ClusterAction<P>, node: NodeId, { host, leaving, effects }: HostStep<P>): void {
    this.nodes[node] = host;
    if (leaving.length > 0) this.dispatch(node, leaving);
    for (const { kind } of effects) if (kind === "reject") this.statistics.rejected++;
    this.happened(action, effects);
  }

  /** Counts a step and shows it to the observer. Steps that run no core call this directly. */
  happened(action: ClusterAction<P>, effects: readonly Effect<P>[] = NO_EFFECTS): void {
    const { statistics, observer } = this;
    statistics.steps[action.action]++;
    if (++statistics.events > this.maxEvents)
      throw new RunFailure(
        "endless",
        `The run exceeded its limit of ${this.maxEvents} steps after ${this.agenda.now} virtual milliseconds.`,
      );
    this.monitor?.onStep(action, effects);
    this.requestTracker?.onStep(action, effects);
    if (observer === undefined) return;
    const before = this.lastSnapshot;
    const after = (this.lastSnapshot = this.snapshot());
    // With a spread, V8 would give each step a hidden class of its own, which slows down all readers.
    const step = {
      action: action.action,
      args: action.args,
      effects,
      at: this.agenda.now,
      before,
      after,
    };
    this.failIfViolated(observer.step(step as ObservedStep<P>));
  }

  private dispatch(node: NodeId, leaving: readonly OutgoingEffect<P>[]): void {
    for (const effect of leaving) {
      if (effect.kind === "reply") {
        this.monitor?.onReply(effect);
        this.requestTracker?.onReply(effect);
      }
      if (effect.kind === "send")
        this.onSend(this.flights.add({ from: node, to: effect.to, message: effect.message }));
      else if (isNoAnswer(effect.result)) {
        if (effect.result.canRetry) this.onNoAnswer(effect.session, effect.seq);
        else if (effect.isOnArrival) this.onRefused(effect.session, effect.seq);
        else if (effect.result.why === FORGOTTEN_REASON || effect.result.evicted !== undefined)
          this.onForgotten(effect.session, effect.seq);
      } else {
        this.ledger.answered(this.driver.name, node, effect);
        this.onReply(effect.session, effect.seq);
      }
    }
  }

  private snapshot(): Cluster<P> {
    const { network, requests, replies } = this.cluster;
    const previous = this.lastSnapshot;
    return {
      nodes: { ...this.nodes },
      network: copyIfChanged(network, previous.network),
      requests: copyIfChanged(requests, previous.requests),
      replies:
        replies.length === previous.replies.length && previous !== this.cluster
          ? previous.replies
          : replies.slice(),
    };
  }

  private failIfViolated(violation: string | undefined): void {
    if (violation !== undefined) throw new RunFailure("observed", violation);
  }
}

/** Returns a copy of `current`, reusing the previous copy if nothing has changed. */
const copyIfChanged = <T>(current: readonly T[], before: readonly T[]): readonly T[] => {
  if (current === before || current.length !== before.length) return current.slice();
  for (let i = 0; i < current.length; i++) if (current[i] !== before[i]) return current.slice();
  return before;
};
