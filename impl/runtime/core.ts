// What a protocol's core is: a pure function of state and input. Everything outside it (network, disk, time, chance) is data.

import type { CoreStatus } from "./status.ts";

/** Which of the cluster's nodes, as its operator calls it. */
export type NodeId = string;

/** A position in a node's log: its records are numbered from 1, and 0 stands for nothing. */
export type Lsn = number;

/** The types of one protocol, by role, for all that takes a core. Everything here but `state` and `config` is plain JSON. */
export interface Protocol {
  readonly config: unknown;
  /** Plain data, never changed in place: a core edits it with immer. */
  readonly state: unknown;
  /** Between nodes; a union by `type`. */
  readonly message: { readonly type: string };
  /** What a node writes to its log; a union by `type`. */
  readonly record: { readonly type: string };
  /** What a client asks for; a union by `type`. */
  readonly command: { readonly type: string };
  /** What it is told; a union by `type`. */
  readonly result: { readonly type: string };
  /** The names of timers: one that is set again starts anew. */
  readonly timer: string;
}

/** A request of a client: the session is the client's, `seq` tells its requests apart. */
export interface Request<P extends Protocol> {
  readonly session: string;
  readonly seq: number;
  readonly command: P["command"];
}

/** What can happen to a node. */
export type Input<P extends Protocol> =
  | { readonly kind: "message"; readonly from: NodeId; readonly message: P["message"] }
  | { readonly kind: "timer"; readonly timer: P["timer"] }
  | ({ readonly kind: "request" } & Request<P>)
  /** The log is on disk up to here. */
  | { readonly kind: "durable"; readonly lsn: Lsn }
  /** The answer to the effect `choose`. */
  | { readonly kind: "choice"; readonly label: string; readonly index: number };

/** What a node wants done, in this order. */
export type Effect<P extends Protocol> =
  /** These records follow in the log; the first gets the number `lsn`, which is one more than the last one's. */
  | { readonly kind: "append"; readonly lsn: Lsn; readonly records: readonly P["record"][] }
  /**
   * Records up to `upTo` are no longer needed once the log is durable up to `after`, where what they said stands again. A log
   * may keep them longer, so that `boot` can see them again.
   */
  | { readonly kind: "discard"; readonly upTo: Lsn; readonly after: Lsn }
  /** May leave only when the log is durable up to `after`; 0 is at once. A node that crashes before that has not sent it. */
  | {
      readonly kind: "send";
      readonly to: NodeId;
      readonly message: P["message"];
      readonly after: Lsn;
    }
  | {
      readonly kind: "reply";
      readonly session: string;
      readonly seq: number;
      readonly result: P["result"];
      readonly after: Lsn;
    }
  /** The explorer lets a timer fire at any time; a runtime draws the time from the interval. */
  | {
      readonly kind: "setTimer";
      readonly timer: P["timer"];
      readonly milliseconds: readonly [least: number, most: number];
    }
  | { readonly kind: "cancelTimer"; readonly timer: P["timer"] }
  /** One of `of` possibilities, by chance: answered by the input `choice` with an index from 0, before any other input. */
  | { readonly kind: "choose"; readonly label: string; readonly of: number }
  /** What came from outside makes no sense, and was ignored. */
  | { readonly kind: "reject"; readonly from: NodeId; readonly why: string };

/** A node that belongs to a cluster. Without an address it is where the operator said. */
export interface Member {
  readonly id: NodeId;
  readonly address: string | null;
  /** Tells a member from one of the same name that has left before it came. */
  readonly since?: number | undefined;
}

export interface Step<P extends Protocol> {
  readonly state: P["state"];
  readonly effects: readonly Effect<P>[];
}

/** What a disk holds when a node starts: nothing at first, later what was durable, and perhaps more that was not known to be. */
export interface Durable<P extends Protocol> {
  /** The last record's number; 0 when there never was one. */
  readonly lsn: Lsn;
  /** The last of them has number `lsn`; those before the first were discarded. */
  readonly records: readonly P["record"][];
}

/**
 * A protocol, with nothing around it: no clock, no chance, no socket, no file. Both functions are pure, total and deterministic,
 * and neither throws on what a peer or a client may send: it is answered by the effect `reject`.
 *
 * After `boot` the log counts as durable up to `disk.lsn`.
 */
export interface Core<P extends Protocol> {
  readonly name: string;
  /** Of messages and records: nodes of different versions do not talk to one another. */
  readonly version: number;
  /** Earlier versions whose logs it reads, too. */
  readonly opens?: readonly number[];
  /** The first start and every other: what a node knows comes from its configuration and its disk alone. */
  boot(config: P["config"], self: NodeId, disk: Durable<P>): Step<P>;
  step(state: P["state"], input: Input<P>): Step<P>;
  /**
   * What a node is to tell itself when messages of another may have been lost for a while, since their connection was. A protocol
   * whose nodes repeat what is not answered needs no such thing.
   */
  missed?(from: NodeId): P["message"];
  /**
   * The first record of a node that takes the place of one whose disk was lost, so that it catches up before it counts. `start` is
   * later than any such before. Without it, a lost disk is lost for good.
   */
  replacing?(start: number): P["record"];
  /** False where this configuration keeps acknowledged data at one node only. Then no node gives up its log by itself. */
  isRedundant?(config: P["config"]): boolean;
  /** Without `replacing`: what an operator can do about a lost disk. */
  readonly ifLost?: string;
  /** What its state says to an operator. */
  standing?(state: P["state"]): CoreStatus;
  /** Who belongs to the cluster, where that can change: the same list until it does. */
  members?(state: P["state"]): readonly Member[];
  /** Whether it can serve clients now, as far as it knows: if not for some time, they are sent to other nodes. */
  isServing?(state: P["state"]): boolean;
  /** What a node is to tell itself before it is stopped in an orderly way, and whether that is done. */
  readonly stopping?: { readonly message: P["message"]; isDone(state: P["state"]): boolean };
}
