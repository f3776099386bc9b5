import type { NodeId } from "../core.ts";
import type { HasDeadline } from "../deadlines.ts";
import type { Address } from "./address.ts";
import { RequestFailed } from "./request-failed.ts";

/** A request of a client that is under way. */
export interface Pending<Result> extends HasDeadline {
  readonly seq: number;
  readonly frame: Buffer;
  readonly once: boolean;
  readonly isBound: boolean;
  /** Whether it may have reached a node. */
  sent: boolean;
  resolve(result: Result): void;
  fail(why: string, outcome?: "unknown" | "not-sent" | "refused"): void;
}

/** What a client does when a request ends. */
export interface RequestOwner<Result> {
  /** It is no longer under way. */
  settled(request: PendingRequest<Result>, isAnswered: boolean): void;
  /** Why the client is not connected, if it is not. */
  trouble(): string | undefined;
}

interface RequestInit {
  readonly seq: number;
  readonly frame: Buffer;
  readonly once: boolean;
  readonly isBound: boolean;
  /** By an earlier request with this number. */
  readonly wasAsked: boolean;
  readonly limit: number;
  readonly deadline: number;
}

/** A class, since closures for each request cost as much as encoding it. */
export class PendingRequest<Result> implements Pending<Result> {
  declare readonly seq: number;
  declare readonly frame: Buffer;
  declare readonly once: boolean;
  declare readonly isBound: boolean;
  declare readonly deadline: number;
  declare sent: boolean;
  /** The number of the connection that it was last sent on. */
  declare sentOn: number;
  declare private readonly wasAsked: boolean;
  declare private readonly limit: number;
  declare private readonly ends: RequestOwner<Result>;
  declare private readonly resolved: (result: Result) => void;
  declare private readonly rejected: (error: Error) => void;

  constructor(
    asked: RequestInit,
    ends: RequestOwner<Result>,
    resolve: (result: Result) => void,
    reject: (error: Error) => void,
  ) {
    this.seq = asked.seq;
    this.frame = asked.frame;
    this.once = asked.once;
    this.isBound = asked.isBound;
    this.deadline = asked.deadline;
    this.sent = false;
    this.sentOn = -1;
    this.wasAsked = asked.wasAsked;
    this.limit = asked.limit;
    this.ends = ends;
    this.resolved = resolve;
    this.rejected = reject;
  }

  late(): void {
    this.fail(`no answer within ${this.limit} ms`);
  }

  resolve(result: Result): void {
    this.ends.settled(this, true);
    this.resolved(result);
  }

  fail(
    why: string,
    outcome: "unknown" | "not-sent" | "refused" = this.sent || this.wasAsked
      ? "unknown"
      : "not-sent",
  ): void {
    this.ends.settled(this, false);
    const trouble = this.ends.trouble();
    this.rejected(
      new RequestFailed(
        this.seq,
        outcome,
        trouble && outcome !== "refused" ? `${why} (${trouble})` : why,
      ),
    );
  }
}

/** A node, in one life of its disk, and where it was met. */
export interface KnownNode {
  readonly node: NodeId;
  readonly incarnation: string;
  readonly address: Address;
}
