// Networks: variables that hold messages.
import type { Shapes, VariantOf } from "./composite.ts";
import type { Domain } from "./domain.ts";
import { SpecError } from "./spec-error.ts";
import type { ReadSet } from "./state.ts";
import type { Type } from "./type.ts";
import { listMembers, rejectUnknownMembers } from "./unknown-members.ts";

type Tag<M> = M extends { readonly type: infer T } ? T : never;
export type OfType<M, T> = Extract<M, { readonly type: T }>;
type Without<M, K extends PropertyKey> = M extends unknown ? Omit<M, K> : never;

/** A network as guards and properties see it. `[...s.network]` is an array of its messages. */
export interface Messages<M> extends ReadSet<M> {
  /** The messages of one type with these fields, each once: `s.network.where({ type: "Vote", to: n })`. */
  where<T extends Tag<M>>(fields: { readonly type: T } & Partial<Omit<OfType<M, T>, "type">>): readonly OfType<M, T>[];
}

/** Every message ever sent, as effects see it. */
export interface Sent<M> extends Messages<M> {
  /** Sends a message. It stays there for ever. */
  add(message: M): void;
}

/** Messages in flight, as effects see them. The same message can be in flight several times, and `size` counts every copy. */
export interface Flight<M> extends Messages<M> {
  /** Sends a message: `s.network.send({ type: "Ask", from: n, to: keeper })`. */
  send(message: M): void;
  /** Receives the message: it is no longer in flight. */
  consume(message: M): void;
  /** Consumes the request and sends the response to its sender: `s.network.reply(m, { type: "Grant" })`. */
  reply(request: M, response: Without<M, "from" | "to">): void;
  /** How many copies of the message are in flight. */
  copies(message: M): number;
}

/** An action parameter that stands for each message of a network that can be received now. */
export interface Drawn<V> {
  readonly kind: "drawn";
  readonly network: Network<any, any>;
  readonly tag: string | undefined;
  readonly value?: V;
  readonly of?: undefined;
}

export interface Network<M, W> extends Type<Messages<M>, W, Iterable<M>> {
  readonly kind: "network";
  readonly discipline: "sent" | "unordered" | "ordered";
  /** An action parameter for each message that can be received now: `params: { m: network.any("Ask") }`. */
  any(): Drawn<M>;
  any<T extends Tag<M>>(type: T): Drawn<OfType<M, T>>;
}

type Enveloped<P, V extends Shapes> = VariantOf<{ [T in keyof V]: { from: Domain<P>; to: Domain<P> } & V[T] }>;

const createNetwork = (discipline: string, shapes: Shapes, limits: object): Network<any, any> => {
  const self = {
    kind: "network",
    discipline,
    title: `${discipline} network`,
    shapes,
    ...limits,
    any: (tag?: string) => {
      if (tag !== undefined && !(tag in shapes)) {
        throw new SpecError(`any("${tag}"): unknown message type; the types are ${Object.keys(shapes).join(", ")}`);
      }
      return { kind: "drawn", network: self, tag };
    },
  } as unknown as Network<any, any>;
  return self;
};

const addEnvelopes = (between: Domain<any>, messages: Shapes): Shapes =>
  Object.fromEntries(
    Object.entries(messages ?? {}).map(([type, fields]) => {
      if (typeof fields !== "object" || fields === null)
        throw new SpecError(`message ${type}: expected its fields, or {} if it has none: { ${type}: {} }`);
      const taken = ["from", "to", "type"].find((name) => name in fields);
      if (taken) throw new SpecError(`message ${type}: the network sets the field "${taken}" itself; choose another name`);
      return [type, { from: between, to: between, ...fields }];
    }),
  );

/**
 * Every message ever sent, as in TwoPhase.tla and Paxos.tla: nothing is lost, and a message can be received never, once or again and
 * again. `atMost` bounds their number, and is needed when there are more than 512 possible messages.
 */
export const sentMessages = <const V extends Shapes>(
  messages: V,
  limits: { atMost?: number } = {},
): Network<VariantOf<V>, Sent<VariantOf<V>>> => {
  rejectUnknownMembers("sentMessages", limits, ["atMost"]);
  return createNetwork("sent", messages, { atMost: limits.atMost });
};

interface NetworkOptions<P, V> {
  /** The processes that send and receive. Every message has a `from` and a `to`. */
  readonly between: Domain<P>;
  /** The message types with their fields: `{ Ask: {}, Vote: { term: range(0, 3) } }`. */
  readonly messages: V;
  /**
   * The greatest number of messages in flight. Of an `unordered` network it bounds all messages together, of an `ordered` one each queue,
   * from one sender to one receiver.
   */
  readonly atMost: number;
  /**
   * What happens to one more message: an error, which is the default, or, if the network `loses` messages anyway, it is lost. Then
   * `atMost` is a bound on the search, and the result counts the steps that lost a message as cut.
   */
  readonly whenFull?: "error" | "loseNewest";
}

const NETWORK_OPTIONS = listMembers<NetworkOptions<unknown, unknown>>({
  between: true,
  messages: true,
  atMost: true,
  whenFull: true,
});

/**
 * Messages in flight, delivered in any order.
 *
 * ```ts
 * const network = unordered({ between: Node, messages: { Ask: {}, Grant: {} }, atMost: 4 });
 * ```
 */
export const unordered = <P, const V extends Shapes>(
  of: NetworkOptions<P, V>,
): Network<Enveloped<P, V>, Flight<Enveloped<P, V>>> => {
  rejectUnknownMembers("unordered", of, NETWORK_OPTIONS);
  const { between, messages, atMost, whenFull = "error" } = of;
  return createNetwork("unordered", addEnvelopes(between, messages), { between, atMost, whenFull });
};

/** A queue from each sender to each receiver: only its first message can be received. `atMost` bounds each queue, not their sum. */
export const ordered = <P, const V extends Shapes>(
  of: NetworkOptions<P, V>,
): Network<Enveloped<P, V>, Flight<Enveloped<P, V>>> => {
  rejectUnknownMembers("ordered", of, NETWORK_OPTIONS);
  const { between, messages, atMost, whenFull = "error" } = of;
  return createNetwork("ordered", addEnvelopes(between, messages), { between, atMost, whenFull });
};
