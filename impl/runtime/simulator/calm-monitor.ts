// Watches the requests and timers of a run, and fails it when a calm cluster breaks a promise.
import type { ActionArgs, ClusterAction } from "../cluster.ts";
import type { Effect, NodeId, Protocol, Request } from "../core.ts";
import type { ReplyEffect } from "../host.ts";
import { isNoAnswer } from "../no-answer.ts";
import { type Call, type Calm, hasType } from "./calm.ts";
import { RunFailure, type Workload } from "./simulation.ts";
import { StepLog } from "./step-log.ts";
import type { Monitor, World } from "./world.ts";

interface TrackedCall<P extends Protocol> extends Call<P["command"], P["result"]> {
  readonly overlapping: TrackedCall<P>[];
  result?: P["result"];
  answeredMs?: number;
  /** The number of the step in which the request arrived. */
  readonly step: number;
  /** When its time began to run. It is undefined while the request has a reason to wait. */
  dueFromMs: number | undefined;
  hasWaited: boolean;
  isCalm: boolean;
  extraMs: number;
}

interface Demand {
  /** Begins the report of a failure: "In a run without faults". */
  readonly situation: string;
  readonly timeoutMs: number;
  /** Further time for each request, in which its node may also hand it back to the client. */
  readonly extraMs?: number;
  /** Whether the demand still applies. */
  readonly applies?: () => boolean;
}

export class CalmMonitor<P extends Protocol> implements Monitor<P> {
  /** The number of requests that were answered as demanded. */
  answered = 0;
  readonly #world: World<P>;
  readonly #calm: Calm<P>;
  readonly #workload: Workload<P>;
  readonly #log = new StepLog<P>();
  readonly #history: TrackedCall<P>[] = [];
  readonly #calls = new Map<string, TrackedCall<P>>();
  /** The unanswered requests that arrived under the current demand. */
  readonly #open = new Set<TrackedCall<P>>();
  /** The replies that have left a node in the current step. */
  readonly #replies: ReplyEffect<P>[] = [];
  /** For each node and timer, the step that last set it. */
  readonly #timerSteps = new Map<string, number>();
  /** For each node, the last step after which it was outside the cluster. */
  readonly #outsideSteps = new Map<NodeId, number>();
  #demand: Demand | undefined;

  constructor(world: World<P>, calm: Calm<P>, workload: Workload<P>) {
    this.#world = world;
    this.#calm = calm;
    this.#workload = workload;
  }

  /** The number of requests in the whole run. */
  get requests(): number {
    return this.#history.length;
  }

  /** Whether a request is unanswered, and has no reason to wait. */
  get isReplyDue(): boolean {
    return [...this.#open].some(({ dueFromMs }) => dueFromMs !== undefined);
  }

  /** The same for one request. */
  isDue({ session, seq }: Request<P>): boolean {
    const call = this.#calls.get(`${seq} ${session}`);
    return call?.dueFromMs !== undefined && this.#open.has(call);
  }

  get states(): Record<NodeId, P["state"]> {
    const states: Record<NodeId, P["state"]> = {};
    for (const [node, host] of Object.entries(this.#world.nodes))
      if (host.up) states[node] = host.core;
    return states;
  }

  /** Holds the requests and timers from now on to the promises. */
  start(demand: Demand): void {
    this.stop();
    this.#demand = demand;
  }

  stop(): void {
    this.#demand = undefined;
    this.#open.clear();
    for (const call of this.#history) call.isCalm = false;
  }

  onReply(reply: ReplyEffect<P>): void {
    this.#replies.push(reply);
  }

  onStep(action: ClusterAction<P>, effects: readonly Effect<P>[]): void {
    const { statistics, agenda } = this.#world;
    const replies = this.#replies.splice(0);
    this.#log.add({ step: statistics.events, atMs: agenda.now, action, replies });
    if (action.action === "request") this.#track(action.args);
    if (this.#demand?.applies?.() === false) this.stop();
    for (const reply of replies) this.#checkReply(reply);
    if (this.#demand === undefined) return;
    if (this.#calm.faultTimers) this.#checkTimers(action, effects);
    this.#updateWaits();
  }

  #updateWaits(): void {
    if (this.#open.size === 0) return;
    const { now } = this.#world.agenda;
    const { states } = this;
    for (const call of this.#open) {
      call.dueFromMs = this.#mayWait(call, states) ? undefined : (call.dueFromMs ?? now);
      call.hasWaited ||= call.dueFromMs === undefined;
    }
  }

  /** Call this as time passes, since a cluster that is stuck may take no step. */
  checkDeadlines(): void {
    if (this.#demand === undefined || this.#open.size === 0) return;
    const { timeoutMs } = this.#demand;
    const { now } = this.#world.agenda;
    const { states } = this;
    for (const call of this.#open) {
      const elapsedMs = now - (call.dueFromMs ?? now);
      call.extraMs = Math.max(
        call.extraMs,
        this.#calm.extraTimeMs?.(call, states, this.#history) ?? 0,
      );
      const allowedMs = timeoutMs + call.extraMs;
      if (elapsedMs > allowedMs)
        this.#failCall(call, `got no reply within ${allowedMs} virtual milliseconds`);
    }
  }

  /** Returns a failure whose trace begins at this step. */
  createFailure(what: string, firstStep: number): RunFailure {
    return new RunFailure("no progress", what, undefined, this.#log.describeFrom(firstStep));
  }

  #track({ node, session, seq, command }: ActionArgs<P>["request"]): void {
    if (this.#calls.has(`${seq} ${session}`)) return;
    const { agenda, statistics } = this.#world;
    const call: TrackedCall<P> = {
      node,
      session,
      command,
      sentMs: agenda.now,
      overlapping: [...this.#open],
      step: statistics.events,
      dueFromMs: agenda.now,
      hasWaited: false,
      isCalm: this.#demand !== undefined,
      extraMs: this.#demand?.extraMs ?? 0,
    };
    this.#calls.set(`${seq} ${session}`, call);
    this.#history.push(call);
    for (const other of this.#open) other.overlapping.push(call);
    if (this.#demand) this.#open.add(call);
  }

  #mayWait(call: TrackedCall<P>, states: Record<NodeId, P["state"]>): boolean {
    const calm = this.#calm;
    return Boolean(
      calm.isOutside?.(call.node, states) || calm.mayWait?.(call, states, this.#history),
    );
  }

  #checkReply({ session, seq, result, isOnArrival }: ReplyEffect<P>): void {
    const call = this.#calls.get(`${seq} ${session}`);
    if (call === undefined) return;
    call.result ??= result;
    call.answeredMs ??= this.#world.agenda.now;
    if (!this.#open.delete(call)) return;
    // The run's own nearly full `admit` has refused it, so the protocol was never tried.
    if (isOnArrival && isNoAnswer(result) && !result.canRetry) return;
    if (!this.#isAllowed(call, result))
      this.#failCall(call, `failed with ${JSON.stringify(result)}`);
    this.answered++;
  }

  #isAllowed(call: TrackedCall<P>, result: P["result"]): boolean {
    const calm = this.#calm;
    const { failures } = this.#workload;
    if (isNoAnswer(result)) {
      // A node may give up on a request that has had to wait.
      const isInExtraTime = this.#world.agenda.now - call.sentMs > (this.#demand?.timeoutMs ?? 0);
      const hasWaited = call.hasWaited || isInExtraTime || this.#mayWait(call, this.states);
      return hasWaited || result.evicted !== undefined;
    }
    if (!hasType(result, calm.failures ?? failures?.results ?? [])) return true;
    if (calm.mayFail)
      return calm.mayFail(Object.assign(call, { result }), this.states, this.#history);
    // The workload gives no kind to a command that may fail.
    const isExpected = failures?.results.includes(result.type) && failures.getKind !== undefined;
    return isExpected === true && failures?.getKind?.(call.command) === undefined;
  }

  #checkTimers({ action, args }: ClusterAction<P>, effects: readonly Effect<P>[]): void {
    const { faultTimers = [], isOutside } = this.#calm;
    const step = this.#world.statistics.events;
    if (isOutside) {
      const { states } = this;
      for (const node in states) if (isOutside(node, states)) this.#outsideSteps.set(node, step);
    }
    const node = "node" in args ? args.node : args.to;
    if (action === "timer" && hasType(parseTimer(args.timer), faultTimers)) {
      const setIn = this.#timerSteps.get(`${node} ${args.timer}`) ?? 0;
      // A node that has just joined may still have a timer from before.
      const wasOutside = (this.#outsideSteps.get(node) ?? -1) >= setIn;
      if (!wasOutside && !this.#calm.mayFire?.(node, this.states))
        this.#fail(`the timer ${args.timer} fired at ${node}`, setIn);
    }
    for (const effect of effects)
      if (effect.kind === "setTimer") this.#timerSteps.set(`${node} ${effect.timer}`, step);
  }

  #failCall({ command, node, step }: TrackedCall<P>, what: string): never {
    this.#fail(`the request ${JSON.stringify(command)} to ${node} in step ${step} ${what}`, step);
  }

  #fail(what: string, firstStep: number): never {
    throw this.createFailure(`${this.#demand?.situation}, ${what}.`, firstStep);
  }
}

/** The kit writes a timer as JSON. Other cores give it a plain name. */
const parseTimer = (timer: string): unknown =>
  timer.startsWith("{") ? JSON.parse(timer) : { type: timer };
