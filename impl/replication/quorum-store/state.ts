// The in-memory state of a quorum store node, in its roles as replica and coordinator.
import type { Lsn, NodeId } from "../../runtime/core.ts";
import type { QuorumStoreConfig } from "./config.ts";
import type { Copies, Copy, Lineage, Version } from "./copies.ts";
import type { KeyCommand, KeyVersion, Message } from "./schema.ts";
import type { Writes } from "./writes.ts";

export interface Answer {
  readonly from: NodeId;
  readonly copy: Copy | null;
  readonly promised?: Version;
  readonly lineage?: Lineage;
}

/**
 * Every operation first asks replicas for their copies. Then a write stores its new copy, and a
 * read may store the copy that it returns.
 */
export type Phase = "asking" | "storing";

/** A client's operation that this node coordinates. */
export interface Operation {
  readonly number: number;
  readonly session: string;
  readonly seq: number;
  readonly command: KeyCommand;
  readonly r: number;
  readonly w: number;
  readonly phase: Phase;
  readonly answers: readonly Answer[];
  /** The copy being stored, or null in the asking phase. */
  readonly copy: Copy | null;
  /** The log must be durable up to this LSN before the copy is sent. */
  readonly after: Lsn;
  /** The replicas that have confirmed this copy or a newer one. */
  readonly stored: readonly NodeId[];
  /** Retries left for the current phase. */
  readonly tries: number;

  /**
   * Set while it waits for another local operation on its key, so they do not outbid each other.
   */
  readonly waits?: true;
  /** The version that a `cas` or a blocked read claims before it reads the value. */
  readonly claim?: Version;
  /** Whether a `cas` found the expected value. */
  readonly changes?: boolean;
  /** The versions under which earlier attempts of a `cas` have sent its value. */
  readonly sent?: readonly Version[];
  /** The one among them that has won, according to the lineage that this attempt continues. */
  readonly winner?: Version;
  /** The replicas that have promised later versions, and the highest counter that they reported. */
  readonly outbid?: { readonly by: readonly NodeId[]; readonly counter: number };
  /** Set after too many replicas outbid it. It restarts when its timer fires. */
  readonly beginsAnew?: true;
  /** Number of restarts so far. */
  readonly attempts?: number;
}

export interface RangeAnswer {
  readonly from: NodeId;
  readonly versions: readonly KeyVersion[];
  readonly more: boolean;
}

/** A `list` command in progress. */
export interface Listing {
  readonly number: number;
  readonly session: string;
  readonly seq: number;
  readonly prefix: string;
  readonly after: string;
  readonly most: number;
  /** The keys found so far, up to `after`. */
  readonly found: readonly string[];
  /** The replicas' answers for the page that follows `after`. */
  readonly answers: readonly RangeAnswer[];
  readonly tries: number;
}

/** The progress of catch-up with one peer. */
export interface CatchUp {
  readonly node: NodeId;
  /** The current page starts after this key. */
  readonly after: string | null;
  /** The next page starts after this key. Null if there is no further page. */
  readonly next: string | null;
  /** The keys for which the peer has a newer copy. */
  readonly wanted: readonly string[];
  /** The peer has lost its disk, and has not rejoined yet. */
  readonly joining?: true;
}

export interface Checkpoint {
  /** Records up to this LSN can be discarded when the checkpoint is complete. */
  readonly upTo: Lsn;
  /** The last key that the checkpoint has written. */
  readonly after: string | null;
}

export interface Replica {
  readonly config: QuorumStoreConfig;

  // The replica.
  copies: Copies;
  /** Number of keys in `copies`. */
  keys: number;
  /** The peers with which catch-up is still in progress. */
  catchUp: readonly CatchUp[];
  /** The keys whose newer copy catch-up could not store, because of a promise to a `cas`. */
  blocked?: readonly string[];
  /**
   * While the node rejoins after a lost disk: the peers that it has caught up with. Otherwise null.
   */
  joining: readonly NodeId[] | null;

  // The coordinator.
  /** The durable start number. It grows with the first operation after each boot. */
  start: number;
  /** The LSN of this boot's `Started` record, or null before the first operation. */
  startedAt: Lsn | null;
  /** Number of operations begun since the boot. */
  begun: number;
  operations: Record<number, Operation>;
  /** Number of `cas` operations in progress. */
  changing: number;
  /** Listings by number. They share their numbering with operations. */
  listings: Record<number, Listing>;
  /** Recent writes and their versions, for recognising retries. */
  writes: Writes;
}

/** The node's state together with the kit's fields, as the mappings with a view see it. */
export interface StoreState extends Readonly<Replica> {
  readonly self: NodeId;

  // The log.
  /** The LSN of the last record. */
  readonly lsn: Lsn;
  readonly durable: Lsn;
  /** Records up to here are discarded, or will be once the checkpoint after them is durable. */
  readonly discarded: Lsn;
  /** The progress of the checkpoint that is being written, if any. */
  readonly checkpoint: Checkpoint | null;

  /** Messages to this node itself that wait for the log. The runtime holds those to other nodes. */
  readonly loopback: readonly { readonly message: Message; readonly after: Lsn }[];
}
