import type { NodeId, Protocol } from "../core.ts";
import { createDeadlines, type HasDeadline, MAX_TIMEOUT_MS } from "../deadlines.ts";
import { RequestTable } from "../request-table.ts";
import { createSessionId } from "../session.ts";
import type { Address } from "./address.ts";
import type { Connection } from "./connection.ts";
import { type DialFailure, formatDialFailure, startDialer } from "./dialer.ts";
import { createHeaderWriter, type Frame, HEADER_BYTES, Malformed } from "./frame.ts";
import type { ClusterIdentity, NodeHello } from "./hello.ts";
import { DEFAULT_LIMITS, type Limits } from "./limits.ts";
import { decodePayload, encodePayload, MAX_DEPTH, parseNumbered } from "./payload.ts";
import { checkHello, type Refusal } from "./refusal.ts";
import { RequestFailed } from "./request-failed.ts";
import type { TlsCredentials } from "./tls.ts";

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

export interface ClientOptions<P extends Protocol> extends ClusterIdentity {
  /** Nodes that answer this client. One of them is used at a time; when it is gone, the next one. */
  readonly addresses: readonly Address[];
  isResult(value: unknown): value is P["result"];
  /**
   * Whether a command belongs to the node that is asked for it first, since the protocol knows it there as asked before and nowhere
   * else: that node alone is asked again. Until then, or until its time is up, the client asks no other node for anything.
   */
  isBound?(command: P["command"]): boolean;
  /** To go on as a client that ended: new ones have a session of their own. */
  readonly session?: string;
  /** How long a request waits for its result, in milliseconds, unless it says so itself: 10,000. */
  readonly timeoutMs?: number;
  readonly limits?: Partial<Limits>;
  readonly security?: TlsCredentials | undefined;
}

export interface RequestOptions {
  readonly timeoutMs?: number;
  /**
   * A number of an earlier request, to ask again for the very same thing after its outcome stayed unknown. It stays so until
   * there is an answer, since it may have been done when it was asked for before.
   */
  readonly seq?: number;
  /**
   * Asks no second time: once the connection that it left on is lost, its outcome is unknown. For what must not be done twice and
   * is known as asked before to one node alone, and to that only until it restarts.
   */
  readonly once?: boolean;
}

export interface Client<P extends Protocol> {
  readonly session: string;
  /**
   * Asks until there is an answer, again on every new connection and with the same number, of another node too unless it is bound:
   * that it is done only once is the protocol's matter. Rejects with `RequestFailed`.
   */
  request(command: P["command"], options?: RequestOptions): Promise<P["result"]>;
  /** Requests under way are rejected. */
  close(): Promise<void>;
}

const writeRequestHeader = createHeaderWriter("request");

/** A client of a running cluster. It connects at once, and keeps the process alive until it is closed. */
export const connect = <P extends Protocol>(options: ClientOptions<P>): Client<P> => {
  if (options.addresses.length === 0)
    throw new Error("a client needs the address of at least one node");
  const {
    cluster,
    protocol,
    version,
    addresses,
    session = createSessionId(),
    timeoutMs = 10_000,
  } = options;
  const limits = { ...DEFAULT_LIMITS, ...options.limits };
  const pending = new RequestTable<PendingRequest<P["result"]>>();
  const clock = createDeadlines(() => pending.values());
  let up: Connection | undefined;
  /** Who is connected, or was last. */
  let met: KnownNode | undefined;
  /** Whom a request that is bound was asked of first, also when its outcome stayed unknown. */
  const asked = new Map<number, KnownNode>();
  let lastSeq = 0;
  let closed = false;
  let trouble: string | undefined;
  /** What the node says first that is being connected to. */
  let greeted: NodeHello | undefined;
  /** The addresses that refused this client for what it is: when all did, waiting is of no use. */
  const refusals = new Map<string, string>();

  /** The number of this connection, and how many requests were sent on it and are not answered. */
  let [connections, asking] = [0, 0];
  /** Whether there is one among those under way that a node refuses, so that each is asked alone. */
  let isCareful = false;

  /** Those under way that wait for another node than who is connected. */
  const apart = new Set<PendingRequest<P["result"]>>();

  const ask = (request: PendingRequest<P["result"]>): void => {
    if (!up || !met) return;
    if (request.isBound) {
      const first = asked.get(request.seq) ?? met;
      // What is new is not asked here while something has to be asked elsewhere: this node might never be done.
      if (first.node !== met.node || (apart.size > 0 && !asked.has(request.seq)))
        return void apart.add(request);
      if (first.incarnation !== met.incarnation)
        return request.fail(`${first.node} has lost its memory since it was asked`);
      asked.set(request.seq, first);
    }
    if (isCareful && asking > 0) return;
    request.sent = true;
    if (request.sentOn !== connections) asking++;
    request.sentOn = connections;
    up.write(request.frame);
  };

  /** The node could make nothing of a request. Which one shows when they are asked one by one. */
  const refused = ({ why }: Refusal): void => {
    const [suspect, ...others] = [...pending.values()].filter(
      ({ sentOn }) => sentOn === connections,
    );
    isCareful = others.length > 0;
    if (suspect && !isCareful) suspect.fail(`refused: ${why}`, "refused");
  };

  const askNext = (): void => {
    for (const request of pending.values()) if (request.sentOn !== connections) ask(request);
    isCareful = pending.size > asking;
  };

  /** The nodes that requests under way belong to, that of the oldest first. */
  const owed = (): KnownNode[] => [...pending.values()].flatMap(({ seq }) => asked.get(seq) ?? []);

  /** On to the next node, once nothing is under way that this one alone can answer. */
  const goOn = (): void => {
    if (!up || apart.size === 0) return;
    const all = owed();
    const others = all.filter(({ node }) => node !== met?.node);
    const isLeft =
      others.length < all.length || [...pending.values()].some(({ once, sent }) => once && sent);
    if (others.length > 0 && isLeft) return;
    const waiting = [...apart];
    apart.clear();
    if (others.length === 0) return waiting.forEach(ask);
    up = undefined;
    dialled.again(`a request belongs to ${others[0].node}`);
  };

  const answer = ({ type, payload }: Frame): void => {
    if (type !== "reply") throw new Malformed(`a ${type} to a client`);
    const { seq, value } = parseNumbered(decodePayload(payload));
    const request = pending.get(seq);
    if (!request) return;
    if (options.isResult(value)) request.resolve(value);
    else request.fail(`the answer is no result of ${protocol}`);
  };

  const failed = (failure: DialFailure): void => {
    trouble = formatDialFailure(failure);
    const passes = failure.refusal?.code === "busy" || failure.refusal?.code === "late";
    const where = `${failure.address.host}:${failure.address.port}`;
    if (failure.refusal && !passes) refusals.set(where, trouble);
    else refusals.delete(where);
    if (refusals.size < new Set(addresses.map(({ host, port }) => `${host}:${port}`)).size) return;
    for (const request of [...pending.values()]) request.fail("every node refuses this client");
  };

  const dialled = startDialer(
    {
      addresses: () => {
        const [first] = owed();
        return first ? [first.address] : addresses;
      },
      security: options.security,
      hello: { role: "client", session, cluster, protocol, version },
      check: (hello) => {
        greeted = hello;
        return checkHello(hello, { cluster, protocol, version });
      },
      opened: (connection, address) => {
        [up, trouble] = [connection, undefined];
        met = greeted && { node: greeted.node, incarnation: greeted.incarnation, address };
        refusals.clear();
        apart.clear();
        [connections, asking] = [connections + 1, 0];
        for (const request of pending.values()) ask(request);
      },
      frame: answer,
      lost: (why, refusal) => {
        [up, trouble] = [undefined, why];
        if (refusal?.code === "malformed") refused(refusal);
        for (const request of [...pending.values()])
          if (request.once && request.sent)
            request.fail("the connection was lost before the answer");
      },
      failed,
    },
    limits,
  );

  const ends: RequestOwner<P["result"]> = {
    settled: (request, isAnswered) => {
      pending.delete(request.seq);
      if (apart.size > 0) apart.delete(request);
      if (request.sentOn === connections) asking--;
      request.sentOn = -1;
      if (!closed) {
        if (isCareful) askNext();
        goOn();
      }
      if (isAnswered && asked.size > 0) asked.delete(request.seq);
    },
    trouble: () => trouble,
  };

  const request = (command: P["command"], wanted: RequestOptions = {}): Promise<P["result"]> =>
    new Promise((resolve, reject) => {
      const seq = wanted.seq ?? lastSeq + 1;
      const wasAsked = wanted.seq !== undefined;
      if (typeof command !== "object" || command === null)
        throw new Error(`a command is an object with a type, not ${JSON.stringify(command)}`);
      const isBound = options.isBound?.(command) ?? false;
      if (closed)
        throw new RequestFailed(seq, wasAsked ? "unknown" : "not-sent", "the client was closed");
      if (pending.get(seq)) throw new Error(`request ${seq} of this session is under way already`);
      lastSeq = Math.max(lastSeq, seq);
      const frame = encodePayload(
        [seq, command],
        MAX_DEPTH.request,
        HEADER_BYTES,
        writeRequestHeader,
      );
      const bytes = frame.length - HEADER_BYTES;
      if (bytes > limits.requestBytes)
        throw new Error(`the request has ${bytes} bytes; the most is ${limits.requestBytes}`);
      const limit = Math.min(wanted.timeoutMs ?? timeoutMs, MAX_TIMEOUT_MS);
      const once = wanted.once ?? false;
      const entry = new PendingRequest(
        { seq, frame, once, isBound, wasAsked, limit, deadline: clock.after(limit) },
        ends,
        resolve,
        reject,
      );
      pending.add(seq, entry);
      ask(entry);
      goOn();
    });

  return {
    session,
    request,
    close: async () => {
      closed = true;
      clock.cancel();
      for (const entry of [...pending.values()]) entry.fail("the client was closed");
      await dialled.close();
    },
  };
};
