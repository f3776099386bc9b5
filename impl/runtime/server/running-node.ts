// What a node is started with, and what it offers while it runs.
import type { Core, NodeId, Protocol } from "../core.ts";
import type { NodeStatus } from "../status.ts";
import type { Address } from "../tcp/address.ts";
import type { Limits } from "../tcp/limits.ts";
import type { TlsCredentials } from "../tcp/tls.ts";
import type { NodeEvent } from "./node-event.ts";

export interface NodeOptions<P extends Protocol> {
  readonly core: Core<P>;
  readonly config: P["config"];
  /** The same for all nodes and clients that belong together. */
  readonly cluster: string;
  readonly self: NodeId;
  /** All nodes of the cluster. Where this one's own address is among them, it listens there, unless `listen` says otherwise. */
  readonly peers: Readonly<Record<NodeId, Address>>;
  readonly listen?: Address;
  /** The folder of its log, which it has to itself. */
  readonly data: string;
  /** Makes that folder: for a node that never ran before, and no other. */
  readonly initialise?: boolean;
  /** With `initialise`: it takes its own place after its disk was lost, and catches up from the others before it counts. */
  readonly replace?: boolean;
  /** What the core understands; everything else is turned away before it gets there. */
  isMessage(value: unknown): value is P["message"];
  isCommand(value: unknown): value is P["command"];
  readonly limits?: Partial<Limits>;
  /** For peers and clients alike. Without it nothing is encrypted or signed. */
  readonly security?: TlsCredentials | undefined;
  /** Stands between the network and the core: what other nodes say is handed on as it is, changed, later or never. */
  between?(
    hand: (from: NodeId, message: P["message"]) => void,
  ): (from: NodeId, message: P["message"]) => void;
  /** Hears of everything, each step of the core included. It must not throw. */
  onEvent?(event: NodeEvent<P>): void;
}

export interface RunningNode<P extends Protocol> {
  readonly address: Address;
  readonly incarnation: string;
  /** What the core holds now. */
  readonly state: P["state"];
  /** Asks this node without a connection. Rejects with `RequestFailed` when there is no answer, after 10,000 ms unless told. */
  request(command: P["command"], timeoutMs?: number): Promise<P["result"]>;
  /** Where a peer listens now. */
  moved(peer: NodeId, address: Address): void;
  /** Peers that it can send to. */
  connected(): readonly NodeId[];
  counts(): NodeCounts;
  /** For operators: its role, peers, log and requests. */
  status(): Promise<NodeStatus>;
  /** Takes nothing more, makes durable what it has taken, lets out what waited for that, and closes. */
  stop(): Promise<void>;
  /** Done when all is closed: with the error if it had to stop, of the disk or of a core that broke its contract. */
  readonly ended: Promise<Error | undefined>;
}

export interface NodeCounts {
  /** Inputs that the core could make nothing of. */
  readonly rejected: number;
  /** Messages for each peer that gave way to newer ones. */
  readonly dropped: Readonly<Record<NodeId, number>>;
}
