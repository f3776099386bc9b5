import type { Cluster, ClusterAction, Envelope, Reply } from "../cluster.ts";
import { unrequestedReplyError } from "../contract.ts";
import type { Effect, NodeId, Protocol, Request } from "../core.ts";
import type { Driver } from "../driver.ts";
import type { Host, HostStep, OutgoingEffect, ReplyEffect } from "../host.ts";
import { canonicalText } from "../plain-data.ts";
import type { Faults } from "./faults.ts";
import { Scheduler } from "./scheduler.ts";
import { type Observer, RunFailure, type Statistics } from "./simulation.ts";
import type { Tape } from "./tape.ts";

export interface InFlightMessage<P extends Protocol> {
  readonly envelope: Envelope<P>;
  /** Messages are numbered as they are sent. */
  readonly order: number;
  /** Where it is among those in flight. */
  index: number;
}

/** The messages in flight: added and removed without moving the others. */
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

  /** The last one takes its place. */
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

/** What clients have asked for and been told. */
export class RequestHistory<P extends Protocol> {
  /** Asked and not answered. */
  readonly requests: Request<P>[] = [];
  readonly replies: Reply<P>[] = [];
  private readonly entries = new Map<string, Map<number, RequestEntry<P>>>();

  /** The same request may be asked again. */
  asked(request: Request<P>): void {
    let session = this.entries.get(request.session);
    if (session === undefined) this.entries.set(request.session, (session = new Map()));
    if (session.has(request.seq)) return;
    session.set(request.seq, { request, replies: [] });
    this.requests.push(request);
  }

  /** @throws ContractError when nobody asked. */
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

const NO_EFFECTS: readonly [] = Object.freeze([]);

/** The cluster in virtual time, changed in place: what there is, and how a step changes it. When steps happen is decided elsewhere. */
export class World<P extends Protocol> {
  readonly agenda = new Scheduler();
  readonly flights = new InFlightMessages<P>();
  readonly ledger = new RequestHistory<P>();
  readonly nodes: Record<NodeId, Host<P>> = {};
  /** The cluster as it is: it changes under whoever keeps it. */
  readonly cluster: Cluster<P> = {
    nodes: this.nodes,
    network: this.flights.envelopes,
    requests: this.ledger.requests,
    replies: this.ledger.replies,
  };
  /** Told of each message that leaves, and of each answer. */
  onSend: (flight: InFlightMessage<P>) => void = () => {};
  onReply: (session: string, seq: number) => void = () => {};

  readonly driver: Driver<P>;
  readonly tape: Tape;
  readonly statistics: Statistics;
  rates: Faults;
  private readonly observer: Observer<P> | undefined;
  private readonly eventsAtMost: number;
  private seen: Cluster<P> = this.cluster;

  constructor(
    driver: Driver<P>,
    tape: Tape,
    rates: Faults,
    statistics: Statistics,
    eventsAtMost: number,
    observer: Observer<P> | undefined,
  ) {
    this.driver = driver;
    this.tape = tape;
    this.rates = rates;
    this.statistics = statistics;
    this.eventsAtMost = eventsAtMost;
    this.observer = observer;
  }

  /** A node has booted for the first time. */
  boot(node: NodeId, { host, leaving }: HostStep<P>): void {
    this.nodes[node] = host;
    this.leave(node, leaving);
  }

  begin(): void {
    if (this.observer === undefined) return;
    this.seen = this.snapshot();
    this.complain(this.observer.begin?.(this.seen));
  }

  /** A step in which a node moves; what it takes from network or clients has been taken already. */
  moved(happening: ClusterAction<P>, node: NodeId, { host, leaving, effects }: HostStep<P>): void {
    this.nodes[node] = host;
    if (leaving.length > 0) this.leave(node, leaving);
    for (const { kind } of effects) if (kind === "reject") this.statistics.rejected++;
    this.happened(happening, effects);
  }

  /** A step in which no core moves. */
  happened(happening: ClusterAction<P>, effects: readonly Effect<P>[] = NO_EFFECTS): void {
    const { statistics, observer } = this;
    statistics.steps[happening.action]++;
    if (++statistics.events > this.eventsAtMost)
      throw new RunFailure(
        "endless",
        `${this.eventsAtMost} steps in ${this.agenda.now} virtual milliseconds, and no end.`,
      );
    if (observer === undefined) return;
    const before = this.seen;
    const after = (this.seen = this.snapshot());
    this.complain(observer.step({ ...happening, effects, at: this.agenda.now, before, after }));
  }

  private leave(node: NodeId, leaving: readonly OutgoingEffect<P>[]): void {
    for (const effect of leaving) {
      if (effect.kind === "send")
        this.onSend(this.flights.add({ from: node, to: effect.to, message: effect.message }));
      else {
        this.ledger.answered(this.driver.name, node, effect);
        this.onReply(effect.session, effect.seq);
      }
    }
  }

  private snapshot(): Cluster<P> {
    const { network, requests, replies } = this.cluster;
    const { seen } = this;
    return {
      nodes: { ...this.nodes },
      network: copyIfChanged(network, seen.network),
      requests: copyIfChanged(requests, seen.requests),
      replies:
        replies.length === seen.replies.length && seen !== this.cluster
          ? seen.replies
          : replies.slice(),
    };
  }

  private complain(what: string | undefined): void {
    if (what !== undefined) throw new RunFailure("observed", what);
  }
}

/** The list as it is: the copy that was made before, if nothing has changed since. */
const copyIfChanged = <T>(now: readonly T[], before: readonly T[]): readonly T[] => {
  if (now === before || now.length !== before.length) return now.slice();
  for (let i = 0; i < now.length; i++) if (now[i] !== before[i]) return now.slice();
  return before;
};
