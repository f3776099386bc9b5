// Checks in simulated runs that a refused write never runs (runtime/refused-copies.ts).
//
// The state machine gets an `admit` that keeps changing its answer, like that of a nearly full
// queue. So one node may accept a write, and another may refuse its repeat.
import type { Effect, Protocol as RuntimeProtocol } from "../../runtime/core.ts";
import { isNoAnswer, noAnswer } from "../../runtime/no-answer.ts";
import { RefusalFilter, toClientReply } from "../../runtime/refused-copies.ts";
import { findResult, requestKey } from "../log/sessions.ts";
import type { Protocol, ReplicaView, RequestId } from "../protocol.ts";
import type { Schema } from "../schema.ts";
import type { AnyStateMachine } from "../state-machine.ts";

type AnyEffect = Effect<RuntimeProtocol>;

const FULL = "the state is full for now";

/**
 * Makes a replica full whenever it has applied an odd index. Its `admit` then refuses these types
 * of command. Repeats are rare, so it also refuses the repeat of any other write.
 */
export const withNearlyFullAdmit = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  types: readonly string[],
  monitor: RefusalMonitor,
): Protocol<W, S> => {
  const limitView = (view: ReplicaView): ReplicaView => {
    const needsRoom = (type: string): boolean =>
      types.includes(type) || (monitor.isLastRequestRepeat && !view.machine.reads.includes(type));
    const admit: AnyStateMachine["admit"] = (state, command, context) =>
      needsRoom(command.type) && view.index() % 2 === 1
        ? FULL
        : (view.machine.admit?.(state, command, context) ?? command);
    return { ...view, machine: { ...view.machine, admit } };
  };
  return { ...protocol, replicas: (state) => protocol.replicas?.(state).map(limitView) ?? [] };
};

/** Reads the refusals of one run as real clients do, and finds the refused writes that have run. */
export class RefusalMonitor {
  readonly #filter = new RefusalFilter();
  readonly #timesSent = new Map<string, number>();
  readonly #refused = new Map<string, RequestId>();
  isLastRequestRepeat = false;

  recordRequest(request: RequestId): void {
    const key = requestKey(request);
    this.isLastRequestRepeat = this.#timesSent.has(key);
    this.#timesSent.set(key, (this.#timesSent.get(key) ?? 0) + 1);
    // A client that sends the request again has not received the refusal.
    this.#refused.delete(key);
  }

  /** Returns the effect for the simulator, in which a refusal must not count as progress. */
  recordEffect(effect: AnyEffect): AnyEffect {
    if (effect.kind !== "reply" || Reflect.get(effect.result, "why") !== FULL) return effect;
    const key = requestKey(effect);
    const answer = this.#filter.filter(toClientReply(effect), this.#timesSent.get(key) ?? 0);
    if (!isNoAnswer(answer)) this.#refused.set(key, effect);
    return { ...effect, result: noAnswer(FULL, false), isOnArrival: true };
  }

  listViolations(views: readonly ReplicaView[]): string[] {
    return [...this.#refused.values()]
      .filter((request) => views.some(({ state }) => findResult(state.answered, request)))
      .map(({ session, seq }) => `request ${seq} of session "${session}" was refused, but has run`);
  }
}
