// The options of `startNode`, and the handle that it returns.
import type { Core, NodeId, Protocol } from "../core.ts";
import type { SharedSettings } from "../identity/hello.ts";
import type { RefusedDisks } from "../identity/refused-disks.ts";
import type { NodeStatus } from "../status.ts";
import type { Address } from "../tcp/address.ts";
import type { DowngradeChooser } from "../tcp/downgrade.ts";
import type { Limits } from "../tcp/limits.ts";
import type { TlsCredentials } from "../tcp/tls.ts";
import type { LogOptions } from "../wal/open-log.ts";
import type { NodeEvent } from "./node-event.ts";

/** The protocol's hooks for managing the space that its log takes. */
export interface LogUpkeep<P extends Protocol>
  extends Pick<LogOptions, "prepareRecord" | "requireReadable" | "findReplacements"> {
  /** Returns the free bytes that the node needs until it has compacted its log. It may throw. */
  measureNeededSpace(state: P["state"]): number;
}

/** The quorums of a node whose reads and writes each reach only some of the nodes. */
export interface QuorumOptions<P extends Protocol> {
  readonly read: number;
  readonly write: number;
  readonly nodeCount: number;
  /** Whether the node's disk has everything that its peers had when this run began. */
  hasCaughtUp(state: P["state"]): boolean;
}

export interface NodeOptions<P extends Protocol> {
  readonly core: Core<P>;
  readonly config: P["config"];
  /** The node raises an alarm if a peer connects that has other values for these. */
  readonly sharedSettings?: SharedSettings;
  /** Receives the shared settings of each peer that connects. */
  onPeerSettings?(peer: NodeId, settings: SharedSettings | undefined): void;
  /** With these, the node refuses a change that would give stale reads (quorum-guard.ts). */
  readonly quorums?: QuorumOptions<P> | undefined;
  /** Rewrites the messages to peers of an earlier release. */
  readonly chooseDowngrade?: DowngradeChooser | undefined;
  /** The node notes here which members it refuses for their disks, for the core to read. */
  readonly refusedDisks?: RefusedDisks;
  /** The cluster's name. All of its nodes and clients must use the same one. */
  readonly cluster: string;
  readonly self: NodeId;
  /** The addresses of all nodes. This node listens at its own entry, unless `listen` is set. */
  readonly peers: Readonly<Record<NodeId, Address>>;
  readonly listen?: Address;
  /** The folder of the log, which must hold nothing else. */
  readonly data: string;
  /** Creates the log. Set this only for a node that has never run. */
  readonly initialise?: boolean;
  /** With `initialise`: nobody has said that the node is new, so it first has to meet all its peers. */
  readonly awaitsPeers?: boolean;
  /** With `initialise`: the node lost its disk, and must catch up before it counts in a quorum. */
  readonly replace?: boolean;
  /** With `initialise`: the node is new, and a running cluster will add it. */
  readonly join?: boolean;
  /** Validates input from the network. Invalid values never reach the core. */
  isMessage(value: unknown): value is P["message"];
  isCommand(value: unknown): value is P["command"];
  /** Whether a command changes the cluster, so that a client's certificate does not allow it. */
  isAdminCommand?(command: P["command"]): boolean;
  /** Whether the node answers a command from its own state, which only a member keeps current. */
  isStaleRead?(command: P["command"]): boolean;
  readonly limits?: Partial<Limits>;
  readonly upkeep?: LogUpkeep<P>;
  /** Mutual TLS for peers and clients. Without it, nothing is encrypted or authenticated. */
  readonly security?: TlsCredentials | undefined;
  /** Lets a node without `security` listen at an address that other machines can reach. */
  readonly insecure?: boolean | undefined;
  /** Intercepts incoming messages. It may pass each to `deliver`, or change, delay or drop it. */
  between?(
    deliver: (from: NodeId, message: P["message"]) => void,
  ): (from: NodeId, message: P["message"]) => void;
  /** Runs after the last step, while the folder is still locked, to write the last dotfiles. */
  beforeClose?(hasFailed: boolean): Promise<void>;
  /** Receives every event, including each step of the core. It must not throw. */
  onEvent?(event: NodeEvent<P>): void;
}

/** A handle on a node that runs in this process. */
export interface RunningNode<P extends Protocol> {
  readonly address: Address;
  readonly incarnation: string;
  /** The current state of the core. */
  readonly state: P["state"];
  /**
   * Sends a command to this node without a connection. Rejects with `RequestFailed` if there is no
   * answer within the timeout, which is 10,000 ms by default.
   */
  request(command: P["command"], timeoutMs?: number, signal?: AbortSignal): Promise<P["result"]>;
  /**
   * Present if the node began on an empty folder, and had to wait for its peers or for callers.
   * Resolves once it serves.
   */
  readonly rollCall?: Promise<void> | undefined;
  /** Returns the incarnation by which this node knows a peer, if they have met. */
  findIncarnation(peer: NodeId): string | undefined;
  /** Updates the address of a peer. */
  moved(peer: NodeId, address: Address): void;
  /** Returns the peers that this node can send to now. */
  connected(): readonly NodeId[];
  counts(): NodeCounts;
  /** Reports the node's role, peers, log and requests. */
  status(): Promise<NodeStatus>;
  /** Stops taking input, syncs the log, sends the output that waited for it, and closes. */
  stop(): Promise<void>;
  /** Resolves when all is closed, with the error if the disk or the core made the node fail. */
  readonly ended: Promise<Error | undefined>;
}

export interface NodeCounts {
  /** The number of inputs that the core rejected as invalid. */
  readonly rejected: number;
  /** For each peer, the number of messages dropped because its queue was full. */
  readonly dropped: Readonly<Record<NodeId, number>>;
}
