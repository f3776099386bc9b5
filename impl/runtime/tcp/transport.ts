// A node among its peers and clients: TCP, frames, hellos and queues. Messages may be lost, repeated by nobody, and overtake one
// another only across a reconnection: a protocol expects less than that.
import type { Lsn, NodeId, Protocol } from "../core.ts";
import { findWritingRun, type RunHistory } from "../run-history.ts";
import type { PeerStatus } from "../status.ts";
import { startAcceptor } from "./acceptor.ts";
import { type Address, formatAddress } from "./address.ts";
import {
  createHeaderWriter,
  encodeFrame,
  encodeMultipart,
  HEADER_BYTES,
  Malformed,
} from "./frame.ts";
import type { ClusterIdentity, Hello, NodeHello } from "./hello.ts";
import { DEFAULT_LIMITS, type Limits } from "./limits.ts";
import { decodePayload, encodePayload, MAX_DEPTH, parseNumbered } from "./payload.ts";
import { DROPPED_NOTICE, LongMessageThrottle, openPeerLink, type PeerLink } from "./peer-link.ts";
import { checkHello, checkLogProgress, type Refusal, unknownNodeRefusal } from "./refusal.ts";
import type { TlsCredentials } from "./tls.ts";
import type { TransportEvent } from "./transport-event.ts";

export interface TransportOptions<P extends Protocol> extends ClusterIdentity {
  readonly self: NodeId;
  /** Which life of this node's disk: the same after every restart, another one after the disk was wiped. */
  readonly incarnation: string;
  /** Port 0 lets the system choose. */
  readonly listen: Address;
  /** The other nodes of the cluster. */
  readonly peers: Readonly<Record<NodeId, Address>>;
  /** Lets only messages that the core understands reach it; the connection of any other is closed. */
  isMessage(value: unknown): value is P["message"];
  isCommand(value: unknown): value is P["command"];
  /** With the bytes that it came in. */
  message(from: NodeId, message: P["message"], bytes: number): void;
  request(session: string, seq: number, command: P["command"], bytes: number): void;
  event?(event: TransportEvent): void;
  /** How this node is, for an operator who asks. */
  status?(): Promise<object>;
  /** The incarnations in which other nodes were met before this start. */
  readonly met?: ReadonlyMap<NodeId, string>;
  /** A node is met for the first time: it is talked to when this is written down, and refused if this rejects. */
  meets?(node: NodeId, incarnation: string): Promise<void>;
  /** How far this node's log is on disk, and that of others is known to have been, by incarnation. */
  readonly progress?: {
    own(): Lsn;
    of(incarnation: string): Lsn;
    note(node: NodeId, incarnation: string, lsn: Lsn, writer?: string): void;
    /** This node's runs, and the run of another that wrote its last known record. */
    readonly starts?: RunHistory | undefined;
    writer?(incarnation: string): string | undefined;
  };
  readonly limits?: Partial<Limits>;
  /** Without it nothing is encrypted or signed: for loopback, or a network that is private. */
  readonly security?: TlsCredentials | undefined;
}

export interface Transport<P extends Protocol> {
  /** With the port that the system chose. */
  readonly address: Address;
  /** Never waits: what cannot be sent now is queued, and the oldest of a full queue is lost. */
  send(to: NodeId, message: P["message"]): void;
  /** Lost if the session has no connection: its client asks again when it has one. */
  reply(session: string, seq: number, result: P["result"]): void;
  /** Tells all that are connected how far this node's log is on disk. */
  tell(lsn: Lsn): void;
  /** A peer listens elsewhere than `peers` says. */
  moved(peer: NodeId, address: Address): void;
  /** Belongs to the cluster from now on, and listens there. */
  joined(peer: NodeId, address: Address): void;
  /** Does not belong to it any more. If it comes back, it may be another incarnation. */
  left(peer: NodeId): void;
  /** Clients have to ask another node, because of this, until it is called without. */
  turnAway(because?: Refusal): void;
  isPeer(node: NodeId): boolean;
  /** Takes no messages and requests until `resume`, so that senders are slowed down instead of queued here. */
  pause(): void;
  resume(): void;
  /** Frames dropped for each peer because too many waited. */
  dropped(): Readonly<Record<NodeId, number>>;
  readonly clients: number;
  peers(): Readonly<Record<NodeId, PeerStatus>>;
  /** Peers that this node can send to at the moment. */
  connected(): readonly NodeId[];
  /** Accepts nothing more, lets out what was sent, closes everything. */
  close(): Promise<void>;
}

const HEADER_WRITERS = {
  message: createHeaderWriter("message"),
  reply: createHeaderWriter("reply"),
};

/** Rejects when the address cannot be listened at. */
export const openTransport = async <P extends Protocol>(
  options: TransportOptions<P>,
): Promise<Transport<P>> => {
  const limits = { ...DEFAULT_LIMITS, ...options.limits };
  const { self, incarnation, cluster, protocol, version, progress } = options;
  const event = options.event ?? (() => undefined);
  const name: NodeHello = { role: "node", node: self, incarnation, cluster, protocol, version };
  const helloWith = (lsn: () => Lsn | undefined): NodeHello =>
    progress
      ? {
          ...name,
          starts: progress.starts,
          get lsn() {
            return lsn();
          },
        }
      : name;
  const hello = helloWith(() => progress?.own());
  const atStart = progress?.own();
  /** Peers that have taken this node since it started. */
  const convinced = new Set<NodeId>();
  const met = new Map(options.met);
  const peers = new Map(Object.entries(options.peers).filter(([node]) => node !== self));

  let turnedAway: Refusal | undefined;
  const meetings = new Map<NodeId, Promise<Refusal | undefined>>();

  const check = async (other: Hello): Promise<Refusal | undefined> => {
    const refusal = checkHello(other, {
      ...{ cluster, protocol, version, self: hello },
      isMember: (node) => peers.has(node),
      incarnationOf: (node) => met.get(node),
    });
    return refusal ?? (other.role === "node" ? meet(other) : undefined);
  };

  /** At once if it was met before this start; else it takes until that is written down, for all its connections. */
  const meet = ({ node, incarnation }: NodeHello): Promise<Refusal | undefined> | undefined => {
    const before = met.get(node);
    if (before === incarnation) return meetings.get(node);
    met.set(node, incarnation);
    const meeting = Promise.resolve(options.meets?.(node, incarnation)).then(
      () => undefined,
      (error: unknown): Refusal => {
        if (before === undefined) met.delete(node);
        else met.set(node, before);
        return { code: "incarnation", why: error instanceof Error ? error.message : String(error) };
      },
    );
    meetings.set(node, meeting);
    return meeting;
  };

  /** Only who connects is asked how far its log is: of who answers, more may have been heard in the meantime. */
  const checkCaller = async (other: Hello): Promise<Refusal | undefined> => {
    if (other.role === "client" && turnedAway) return turnedAway;
    if (other.role !== "node" || other.lsn === undefined) return check(other);
    const older = checkLogProgress(
      other,
      progress?.of(other.incarnation) ?? 0,
      progress?.writer?.(other.incarnation),
    );
    // A copy that is started beside its original must not take the original's place.
    if (older) return accepted.isConnected(other.node) ? older : { ...older, isOlder: true };
    const refusal = await check(other);
    if (!refusal)
      progress?.note(
        other.node,
        other.incarnation,
        other.lsn,
        findWritingRun(other.starts, other.lsn),
      );
    return refusal;
  };

  const checkPeer =
    (peer: NodeId) =>
    async (other: NodeHello): Promise<Refusal | undefined> =>
      other.node === peer || other.node === self
        ? check(other)
        : {
            code: "wrong-node",
            why: `node ${JSON.stringify(other.node)} answers at the address of ${JSON.stringify(peer)}`,
          };

  const links = new Map<NodeId, PeerLink>();
  const accepted = await startAcceptor(
    options.listen,
    {
      hello,
      check: checkCaller,
      beat: ({ node, incarnation, starts }, payload) => {
        const said = decodePayload(payload);
        if (typeof said === "number")
          progress?.note(node, incarnation, said, findWritingRun(starts, said));
        else if (said === DROPPED_NOTICE) event({ kind: "missed", from: node });
      },
      status: async () => options.status?.() ?? hello,
      event: (happened) => {
        event(happened);
        // Whoever was down for long has to be answered now, not at the end of a long wait.
        if (happened.kind === "accepted" && happened.role === "node")
          links.get(happened.from)?.heard();
      },
      message: (from, payload) => {
        const message = decodePayload(payload);
        if (!options.isMessage(message))
          throw new Malformed(`no message of ${protocol}: ${preview(message)}`);
        options.message(from, message, payload.length);
      },
      request: (session, payload) => {
        const { seq, value } = parseNumbered(decodePayload(payload, MAX_DEPTH.request));
        if (!options.isCommand(value))
          throw new Malformed(`no command of ${protocol}: ${preview(value)}`);
        options.request(session, seq, value, payload.length);
      },
    },
    limits,
    options.security,
  );

  const link = (peer: NodeId, address: Address): void => {
    peers.set(peer, address);
    // An older copy that has grown since the start must not pass for the log that the peer knew.
    const own = helloWith(() => (convinced.has(peer) ? hello.lsn : atStart));
    const happened: typeof event = (what) => {
      if (what.kind === "connected" && !convinced.has(peer)) {
        convinced.add(peer);
        if (hello.lsn !== atStart)
          links.get(peer)?.send(encodeFrame("beat", encodePayload(hello.lsn)));
      }
      event(what);
    };
    links.set(
      peer,
      openPeerLink(peer, address, own, checkPeer(peer), limits, happened, options.security),
    );
  };
  for (const [peer, address] of peers) link(peer, address);

  const long = new LongMessageThrottle();

  /** The frame, or nothing if there is none for this value: too long, too deep, or not plain. */
  const framed = (
    type: keyof typeof HEADER_WRITERS,
    value: unknown,
    to: string,
  ): Buffer | undefined => {
    try {
      const frame = encodePayload(value, MAX_DEPTH.message, HEADER_BYTES, HEADER_WRITERS[type]);
      const bytes = frame.length - HEADER_BYTES;
      if (bytes <= limits.frameBytes) return frame;
      if (type === "message") long.encoded(to, (value as P["message"]).type, bytes);
      const most = (type === "message" ? limits.messageBytes : undefined) ?? limits.frameBytes;
      if (bytes <= most) return encodeMultipart(frame.subarray(HEADER_BYTES), limits.frameBytes);
      event({ kind: "unsendable", to, why: `a payload of ${bytes} bytes; the most is ${most}` });
    } catch (error) {
      event({
        kind: "unsendable",
        to,
        why: error instanceof Error ? error.message : String(error),
      });
    }
    return undefined;
  };

  /** A frozen message never changes, so it is encoded once for all peers. */
  let last: { readonly message: P["message"]; readonly frame: Buffer } | undefined;

  const linkTo = (peer: NodeId): PeerLink => {
    const link = links.get(peer);
    if (!link)
      throw new Error(
        `there is no peer ${JSON.stringify(peer)}; there are ${[...links.keys()].join(", ") || "none"}`,
      );
    return link;
  };

  return {
    address: accepted.address,
    send: (to, message) => {
      const link = linkTo(to);
      if (long.isUnderWay(to, message.type)) return;
      const frame = last?.message === message ? last.frame : framed("message", message, to);
      if (!frame) return;
      if (Object.isFrozen(message)) last = { message, frame };
      link.send(frame);
    },
    reply: (session, seq, result) => {
      const frame = framed("reply", [seq, result], session);
      if (frame) accepted.reply(session, frame);
    },
    tell: (lsn) => {
      const frame = encodeFrame("beat", encodePayload(lsn));
      for (const link of links.values()) if (link.isUp) link.send(frame);
    },
    moved: (peer, address) => linkTo(peer).moved(address),
    joined: (peer, address) => {
      const known = peers.get(peer);
      if (known === undefined) link(peer, address);
      else if (formatAddress(known) !== formatAddress(address)) linkTo(peer).moved(address);
      peers.set(peer, address);
    },
    left: (peer) => {
      void links.get(peer)?.close();
      for (const known of [peers, links, met, meetings]) known.delete(peer);
      accepted.dismiss(peer, unknownNodeRefusal(peer));
    },
    turnAway: (because) => {
      if (because && !turnedAway) accepted.dismissClients(because);
      turnedAway = because;
    },
    isPeer: (node) => peers.has(node),
    pause: accepted.pause,
    resume: accepted.resume,
    dropped: () => Object.fromEntries([...links].map(([peer, link]) => [peer, link.dropped])),
    get clients() {
      return accepted.clients;
    },
    peers: () =>
      Object.fromEntries(
        [...links].map(([peer, { address, isUp, waiting, dropped, silentMs }]) => [
          peer,
          {
            address: formatAddress(address),
            connected: isUp,
            waiting,
            dropped,
            silentSeconds: Math.floor(silentMs / 1_000),
          },
        ]),
      ),
    connected: () => [...links].filter(([, link]) => link.isUp).map(([peer]) => peer),
    close: async () => {
      await Promise.all([accepted.close(), ...[...links.values()].map((link) => link.close())]);
    },
  };
};

const preview = (value: unknown): string => JSON.stringify(value).slice(0, 100);
