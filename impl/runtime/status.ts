// How a node is, for whoever operates it.

/** What a core can say of its state. */
export interface CoreStatus {
  /** What the node does in its cluster, in a word: leader, follower, replica. */
  readonly role: string;
  /** By how many entries or keys other nodes are behind, as far as this node knows. */
  readonly behind?: Readonly<Record<string, number>>;
  /** Whatever else helps an operator: a term, a number of keys. */
  readonly also?: Readonly<Record<string, string | number>>;
}

export interface PeerStatus {
  readonly address: string;
  /** Whether this node can send to it at the moment. */
  readonly connected: boolean;
  /** Messages for it that have not left, and those that gave way to newer ones. */
  readonly waiting: number;
  readonly dropped: number;
  /** Of the leader of a replicated log. */
  readonly behind?: number;
  /** Since its last heartbeat: 0 or 1 for a peer that keeps up. Earlier releases do not tell. */
  readonly silentSeconds?: number;
}

export interface NodeStatus extends Partial<CoreStatus> {
  readonly schema: 1;
  readonly node: string;
  readonly protocol: string;
  readonly version: number;
  readonly cluster: string;
  readonly incarnation: string;
  readonly address: string;
  readonly seconds: number;
  readonly peers: Readonly<Record<string, PeerStatus>>;
  readonly log: {
    /** The number of the last record, and of the last that is on disk. */
    readonly last: number;
    readonly durable: number;
    /** Batches of records since the start, each with one fdatasync. Earlier releases do not tell. */
    readonly syncs?: number;
    /** Of all files in the node's folder. */
    readonly bytes: number;
  };
  readonly requests: {
    readonly taken: number;
    readonly answered: number;
    /** Clients that are connected. */
    readonly clients: number;
  };
  /** Inputs that the node could make nothing of. */
  readonly rejected: number;
}
