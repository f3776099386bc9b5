// The types of `start` and `connect` for a system. All are inferred from the system's declaration.
import type { Calls, Outside } from "../../specs/language/system/system-types.ts";
import type { CommonStartOptions, NodeMonitoring } from "../kit/start.ts";

type Member<T, K> = K extends keyof T ? T[K] : never;
type ValuesOf<T> = T extends unknown ? T[keyof T] : never;
type IdOf<Who> = Who extends { readonly values: readonly (infer Id)[] } ? Id : Who;

/** A kind of node has an action for each message that it receives, whose parameter is `m`. */
type MessagesTo<Kind> = FindMessage<ValuesOf<Member<Kind, "actions">>>;
type FindMessage<Action> = Action extends {
  readonly params: { readonly m: infer Message extends { type: string; from: unknown } };
}
  ? Message
  : never;
type MessagesFrom<N, Kind> = Extract<
  MessagesTo<N[keyof N]>,
  { readonly from: IdOf<Member<Kind, "who">> }
>;
type BodyOf<Message> = Message extends unknown ? Outside<Omit<Message, "from" | "to">> : never;

/**
 * For each kind of node that is not started, a function that gets its messages. It may answer with
 * `send`, also after it has returned. `signal` aborts after a minute, and when the node stops.
 */
export type OutsideServices<N> = {
  readonly [Kind in keyof N]?: (
    message: Outside<MessagesTo<N[Kind]>>,
    send: (to: string, message: BodyOf<MessagesFrom<N, N[Kind]>>) => void,
    call: { readonly signal: AbortSignal },
  ) => unknown;
};

/** The options of `start` for a system. */
export interface SystemStartOptions<N> extends Omit<CommonStartOptions, "join" | "replace"> {
  /** Your own names for the nodes of a kind, in place of `server1`, `server2` and so on. */
  readonly names?: Readonly<Record<string, readonly string[]>>;
  /** The services that stand in for nodes which are not in `peers`, such as a payment provider. */
  readonly outside?: NoInfer<OutsideServices<N>>;
  /** Serves Prometheus metrics at `http://127.0.0.1:PORT/metrics`. With 0, the system chooses. */
  readonly metrics?: number;
}

/**
 * A connection to one node of a system, with a method for each request. A method rejects with
 * `RequestFailed` if the node does not answer. A request is never sent twice.
 */
export type SystemClient<N> = Calls<N> & {
  /** All requests, including one whose name is taken by something else, such as `close`. */
  readonly commands: Calls<N>;
  /** Closes the connection, or stops the node. Everything that it acknowledged stays on disk. */
  readonly close: () => Promise<void>;
};

/** A running node of a system. A request of the same name takes precedence over a report. */
export type StartedSystemNode<N> = SystemClient<N> &
  Omit<
    Pick<NodeMonitoring, "status" | "ended" | "metricsPort"> & {
      /** The address at which the node listens, as `host:port`. */
      readonly address: string;
    },
    keyof Calls<N>
  >;
