// A ready-made part: a message queue that delivers at least once.
import { copyLiteral } from "../copy-literal.ts";
import { equal } from "../equal.ts";
import { type Part, readSharedOption, requireCount, requireDomain } from "../part.ts";
import type { Untyped } from "../processes/process-context.ts";
import { StepError } from "../processes/step-error.ts";
import { SpecError } from "../spec-error.ts";
import { type Domain, optional } from "../types/domain.ts";
import { type ListOf, listOf, type MapOf, mapOf } from "../types/state.ts";
import type { ValueType } from "../types/type.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";

/** The options of `queue`. */
export interface QueueOptions<V, Id> {
  /** The type of the messages. */
  readonly of: ValueType<V>;
  /** The consumers. Any process can send. */
  readonly by: Domain<Id>;
  /** The capacity, which includes messages that are in flight. */
  readonly atMost: number;
  /** Whether a message can be delivered again while its consumer is still working on it (default: true). */
  readonly visibilityTimeout?: boolean;
  /** Lets processes of different kinds that have the same id act as one client. */
  readonly shared?: boolean;
}

/** The queries on a queue that both guards and effects can call. */
export interface QueueReads<V> {
  /** Whether the queue has room for another message. */
  canSend(): boolean;
  /** Whether any message is waiting, or whether the given one is. */
  canReceive(message?: V): boolean;
  /** The number of messages that are waiting or in flight. */
  size(): number;
}

/** The operations on a queue that effects can call. */
export interface QueueWrites<V> {
  /** Appends a message. */
  send(message: V): void;
  /** Hides the first message from other consumers and returns it. To model a queue without order, choose a message and pass it. */
  receive(message?: V): V;
  /** Deletes the message that this consumer received. After its timeout this does nothing. */
  ack(): void;
  /** Returns the message that this consumer received to the front of the queue. */
  nack(): void;
}

/** The variable of a queue. */
export type QueueFields<V, Id> = {
  /** The messages that can be received, oldest first. */
  waiting: ListOf<V>;
  /** The message that each consumer has received and not acknowledged. */
  inFlight: MapOf<Id, V | null, V | null, V | null, V | null, Domain<V | null>>;
};

/**
 * A queue that delivers each message at least once. A received message returns to the front of the queue if its consumer crashes
 * before `ack`, or when the visibility timeout expires, which can happen at any time.
 */
export const queue = <V, Id extends PropertyKey>(
  options: QueueOptions<V, Id>,
): Part<QueueFields<V, Id>, QueueReads<V>, QueueWrites<V>, { Expires: { consumer: Id } }> => {
  rejectUnknownMembers("queue", options, ["of", "by", "atMost", "visibilityTimeout", "shared"]);
  requireDomain("queue: by", options?.by);
  const { of, by, atMost, visibilityTimeout = true } = options;
  requireCount("queue: atMost", atMost);
  if (of?.kind === "optional") throw new SpecError("queue: a message cannot be null. Remove optional from its type.");
  if (typeof visibilityTimeout !== "boolean") throw new SpecError("queue: visibilityTimeout: expected true or false.");

  const requeue = (q: Untyped, consumer: Id): void => {
    if (q.inFlight[consumer] !== null) q.waiting.unshift(q.inFlight[consumer]);
    q.inFlight[consumer] = null;
  };
  const expires = {
    role: "timeout" as const,
    params: { consumer: by },
    enabledIf: "the consumer has a message that it has not acknowledged",
    guard: (q: Untyped, { consumer }: { consumer: Id }) => q.inFlight[consumer] !== null,
    effect: (q: Untyped, { consumer }: { consumer: Id }) => requeue(q, consumer),
  };
  return {
    by,
    shared: readSharedOption("queue", options),
    isHeldBy: (q, id) => q.inFlight[id] !== null,
    hasWaitingMessage: (q) => q.waiting.length > 0 || by.values.some((consumer) => q.inFlight[consumer] !== null),
    fields: { waiting: listOf(of, { atMost }), inFlight: mapOf(by, optional(of)) },
    init: { waiting: [], inFlight: null },
    ...(visibilityTimeout && { actions: { Expires: expires } }),
    onCrash: (q, client) => requeue(q, client.id()),
    getCallTypes: ({ name }) => (name === "size" ? {} : { args: [of], result: of }),
    open: (q, client) => {
      const size = (): number => q.waiting.length + by.values.filter((consumer) => q.inFlight[consumer] !== null).length;
      const findIndex = (message: V | undefined): number =>
        q.waiting.findIndex((waiting: V) => message === undefined || equal(waiting, message));
      return {
        reads: {
          canSend: () => size() < atMost,
          canReceive: (message) => (message === undefined ? q.waiting.length > 0 : findIndex(message) >= 0),
          size,
        },
        writes: {
          send: (message) => {
            if (size() >= atMost) throw new StepError("the queue is full. Guard the step with canSend(), or raise atMost.");
            q.waiting.push(copyLiteral(message));
          },
          receive: (message) => {
            const index = findIndex(message);
            if (index < 0) throw new StepError("there is no message to receive. Guard the step with canReceive().");
            if (q.inFlight[client.id()] !== null)
              throw new StepError("this consumer already has a message. Call ack() or nack() before the next receive().");
            const [received] = q.waiting.splice(index, 1);
            q.inFlight[client.id()] = received;
            return received;
          },
          ack: () => {
            q.inFlight[client.id()] = null;
          },
          nack: () => requeue(q, client.id()),
        },
      };
    },
  };
};
