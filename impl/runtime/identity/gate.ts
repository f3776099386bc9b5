// The transport's side of identity: it writes this node's hello, checks those of the others, and
// remembers the disks that it has accepted.
import type { Lsn, NodeId } from "../core.ts";
import { findWritingRun, type RunHistory } from "../run-history.ts";
import { checkHello, checkLogProgress } from "./check-hello.ts";
import {
  type ClusterIdentity,
  getRun,
  type Hello,
  listMetPeers,
  type NodeHello,
  type Origin,
  omitIfTooLong,
} from "./hello.ts";
import { createRefusal, quote, type Refusal, wrongNodeRefusal } from "./refusal.ts";
import { COPY_ADVICE, type OpenLink, Twins } from "./twins.ts";

/** Who a node is, and what it knows about its peers. */
export interface GateOptions extends ClusterIdentity {
  /** The name of this node. */
  readonly self: NodeId;
  /** Identifies this node's disk. It must survive restarts, and change if the disk is wiped. */
  readonly incarnation: string;
  /** The restore that created this node's cluster. Peers of another origin are refused. */
  readonly origin?: Origin;
  /** Stores the origin that a new node has adopted. It must not reject. */
  adopts?(origin: Origin): Promise<void>;
  /** The settings that this node announces to its peers. */
  readonly settings?: NodeHello["settings"];
  /** Sees the settings of each peer whose identity is accepted. */
  compareSettings?(peer: NodeId, settings: NodeHello["settings"]): void;
  /** The incarnations that peers had before this start. */
  readonly met?: ReadonlyMap<NodeId, string>;
  /** Stores a peer's new incarnation. The peer is accepted once this resolves, or else refused. */
  meets?(node: NodeId, incarnation: string): Promise<void>;
  /** Lets a cluster whose members change admit a peer that this node has not learned of yet. */
  readonly admission?:
    | {
        /** Returns what this node's hello says about its membership. */
        describe(): Pick<NodeHello, "lineage" | "member" | "hasEntries" | "members">;
        /** Sees a node whose name or incarnation is unknown. It admits it by calling `joined`. */
        consider(hello: NodeHello): void;
        /** Returns the log index at which a member was added, or 0. */
        addedAt(node: NodeId): number;
        /** Sees each node that was accepted. */
        accepted(hello: NodeHello): void;
      }
    | undefined;
  /** Tracks how far each log is durable, so that a node with a stale log is refused. */
  readonly progress?: {
    /** Returns how far this node's log is durable. */
    own(): Lsn;
    /** Returns how far an incarnation's log is known to have been durable. */
    of(incarnation: string): Lsn;
    /** Stores the progress that a peer reported. */
    note(node: NodeId, incarnation: string, lsn: Lsn, writer?: string): void;
    /** This node's run history. */
    readonly starts?: RunHistory | undefined;
    /** Returns the run that wrote an incarnation's last known record. */
    writer?(incarnation: string): string | undefined;
    /** Reports a peer that has accepted this node's log, and knows how long it last was. */
    vouched?(peer: NodeId): void;
  };
  /** Returns the voters of this node's cluster, which it names when it refuses a node as unknown. */
  listVoters?(): readonly NodeId[];
  /** Sees the hello of each node whose identity was checked, with the refusal if there is one. */
  checked?(hello: NodeHello, refusal: Refusal | undefined): void;
}

/** What the gate needs to know about the transport's connections. */
export interface Connections {
  readonly beatMs: number;
  isPeer(node: NodeId): boolean;
  hasConnectionFrom(node: NodeId): boolean;
  findOpenLink(node: NodeId): OpenLink | undefined;
}

export interface Gate {
  /** Returns a hello whose fields stay current. `to` is the peer that it is meant for. */
  createHello(lsn: () => Lsn | undefined, to?: NodeId): NodeHello;
  /** Checks a node or a client that has connected to this node. */
  checkCaller(caller: Hello): Promise<Refusal | undefined>;
  /** Checks the node that has answered at a peer's address. */
  checkAnswer(peer: NodeId, answer: NodeHello): Promise<Refusal | undefined>;
  /** Notes how far an accepted caller's log is durable. */
  noteProgress(caller: NodeHello, lsn: Lsn): void;
  /** Forgets the disk of a peer that has left. */
  forget(peer: NodeId): void;
}

export const createGate = (options: GateOptions, connections: Connections): Gate => {
  const { self, incarnation, cluster, protocol, version, progress, admission } = options;
  let { origin } = options;
  const createHello = (lsn: () => Lsn | undefined, to?: NodeId): NodeHello => ({
    role: "node",
    node: self,
    incarnation,
    cluster,
    protocol,
    version,
    to,
    starts: progress?.starts,
    settings: options.settings,
    get lsn() {
      return lsn();
    },
    get origin() {
      return origin;
    },
    get lineage() {
      return admission?.describe().lineage;
    },
    get member() {
      return admission?.describe().member;
    },
    get hasEntries() {
      return admission?.describe().hasEntries;
    },
    get members() {
      return admission?.describe().members;
    },
    get met() {
      return listMetPeers(incarnations);
    },
  });
  const hello = createHello(() => progress?.own());
  const incarnations = new Map(options.met);
  const twins = new Twins(connections.beatMs);
  let originWrite: Promise<void> | undefined;
  const incarnationWrites = new Map<NodeId, Promise<Refusal | undefined>>();

  const checkIdentity = (other: Hello): Refusal | undefined =>
    checkHello(other, {
      cluster,
      protocol,
      version,
      self: hello,
      isMember: connections.isPeer,
      incarnationOf: (node) => incarnations.get(node),
    });

  const check = async (other: Hello): Promise<Refusal | undefined> => {
    let refusal = checkIdentity(other);
    if (other.role !== "node") return refusal;
    if (admission && (refusal?.code === "unknown-node" || refusal?.code === "incarnation")) {
      admission.consider(other);
      refusal = checkIdentity(other);
    }
    options.checked?.(other, refusal);
    if (refusal) return addEvidence(refusal, other.node);
    admission?.accepted(other);
    options.compareSettings?.(other.node, other.settings);
    if (origin === null && other.origin !== null) {
      origin = other.origin;
      originWrite = options.adopts?.(origin);
    }
    const [incarnationRefusal] = await Promise.all([recordIncarnation(other), originWrite]);
    return incarnationRefusal;
  };

  /** Adds what the refused node needs in order to tell a slip from a peer that only lags. */
  const addEvidence = (refusal: Refusal, node: NodeId): Refusal => {
    if (refusal.forgot && admission) return { ...refusal, since: admission.addedAt(node) };
    if (refusal.code !== "unknown-node" || !options.listVoters) return refusal;
    const voters = omitIfTooLong(options.listVoters());
    return voters ? { ...refusal, voters } : refusal;
  };

  /** Stores a new incarnation. All connections of that peer wait until the write has finished. */
  const recordIncarnation = ({
    node,
    incarnation,
  }: NodeHello): Promise<Refusal | undefined> | undefined => {
    const before = incarnations.get(node);
    if (before === incarnation) return incarnationWrites.get(node);
    incarnations.set(node, incarnation);
    const write = Promise.resolve(options.meets?.(node, incarnation)).then(
      () => undefined,
      (error: unknown): Refusal => {
        if (before === undefined) incarnations.delete(node);
        else incarnations.set(node, before);
        return { code: "incarnation", why: error instanceof Error ? error.message : String(error) };
      },
    );
    incarnationWrites.set(node, write);
    return write;
  };

  /**
   * Only a caller's log is checked for staleness. The hello of a node that answers may already be
   * older than the progress that has arrived on its other connection.
   */
  const checkCaller = async (other: Hello): Promise<Refusal | undefined> => {
    if (other.role !== "node" || other.lsn === undefined) return check(other);
    // A hello that is meant for another node may report the log as it was at the caller's start,
    // although this node has heard of more since. `check` refuses it for its address.
    if (other.to !== undefined && other.to !== self) return check(other);
    const staleRefusal = checkLogProgress(
      other,
      progress?.of(other.incarnation) ?? 0,
      progress?.writer?.(other.incarnation),
    );
    if (staleRefusal) return explainStaleLog(staleRefusal, other);
    const link = connections.findOpenLink(other.node);
    // Any other refusal says more than that of a twin.
    const twinRefusal = link && !checkIdentity(other) ? await twins.check(other, link) : undefined;
    const refusal = twinRefusal ?? (await check(other));
    if (!refusal) noteProgress(other, other.lsn);
    return refusal;
  };

  /** A copy that runs beside its original must not replace it, so `isOlder` is omitted then. */
  const explainStaleLog = (refusal: Refusal, caller: NodeHello): Refusal => {
    const { node } = caller;
    const isTwin = connections.findOpenLink(node) !== undefined && twins.isOtherRun(caller);
    if (!isTwin && !connections.hasConnectionFrom(node)) return { ...refusal, isOlder: true };
    const why = `another node ${quote(node)} is running, so this one is refused: its folder is an older copy. ${COPY_ADVICE}`;
    return { ...refusal, why, hasAdvice: true };
  };

  const noteProgress: Gate["noteProgress"] = ({ node, incarnation, starts }, lsn) =>
    progress?.note(node, incarnation, lsn, findWritingRun(starts, lsn));

  /** The runs of the peers that this node's folder had heard from before this start. */
  const knownRuns = new Set(
    [...incarnations.values()].flatMap((id) => progress?.writer?.(id) ?? []),
  );
  /**
   * Releases up to 0.6.0 do not say whether they saw this node stop. Such a peer counts if it has
   * been running since the folder was last used, so that a silent peer does not hold up an upgrade.
   */
  const isWitness = (other: NodeHello): boolean =>
    other.isWitness ?? knownRuns.has(getRun(other) ?? "");

  const checkAnswer: Gate["checkAnswer"] = async (peer, other) => {
    if (other.node !== peer && other.node !== self) return wrongNodeRefusal(other.node, peer);
    const refusal = await check(other);
    // This node hears of its own refusal too, and would conclude that it is no member itself.
    if (refusal?.code === "unknown-node") return createRefusal("late", refusal.why);
    if (refusal) return refusal;
    twins.noteAnswer(other);
    if (isWitness(other)) progress?.vouched?.(peer);
    return undefined;
  };

  const forget: Gate["forget"] = (peer) => {
    incarnations.delete(peer);
    incarnationWrites.delete(peer);
    twins.forget(peer);
  };

  return { createHello, checkCaller, checkAnswer, noteProgress, forget };
};
