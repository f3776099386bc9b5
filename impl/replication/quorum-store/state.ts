// What a node of the quorum store knows, as a replica and as a coordinator.
import type { NodeMemory } from "../../kit/node-memory.ts";
import type { Lsn, NodeId } from "../../runtime/core.ts";
import type { QuorumStoreConfig } from "./config.ts";
import type { Copies, Copy, Version } from "./copies.ts";
import type { KeyCommand, KeyVersion, Message } from "./schema.ts";
import type { Writes } from "./writes.ts";

export interface Answer {
  readonly from: NodeId;
  readonly copy: Copy | null;
  readonly promised?: Version;
}

/** Replicas are asked first, by writers too; then a copy is stored: by a writer its own, by a reader what it returns. */
export type Phase = "asking" | "storing";

/** An operation of a client that this node coordinates. */
export interface Operation {
  readonly number: number;
  readonly session: string;
  readonly seq: number;
  readonly command: KeyCommand;
  readonly r: number;
  readonly w: number;
  readonly phase: Phase;
  readonly answers: readonly Answer[];
  /** What is being stored. */
  readonly copy: Copy | null;
  /** Where the log must be durable before anybody is sent it. */
  readonly after: Lsn;
  /** The replicas that have said that they hold it, or something newer. */
  readonly stored: readonly NodeId[];
  /** How often the phase may still be tried again. */
  readonly tries: number;

  /** It waits for another operation on its key: of two of this node, one would outbid the other. */
  readonly waits?: true;
  /** The version of a change that depends on the value. It is chosen before the value is read. */
  readonly claim?: Version;
  /** The value was as expected. */
  readonly changes?: boolean;
  /** Those that have promised to take only later versions, and the latest counter that they told. */
  readonly outbid?: { readonly by: readonly NodeId[]; readonly counter: number };
  /** Too many have: it begins anew when its timer fires. */
  readonly beginsAnew?: true;
  /** How often it has begun anew. */
  readonly attempts?: number;
}

export interface RangeAnswer {
  readonly from: NodeId;
  readonly versions: readonly KeyVersion[];
  readonly more: boolean;
}

/** Keys that are being listed for a client. */
export interface Listing {
  readonly number: number;
  readonly session: string;
  readonly seq: number;
  readonly prefix: string;
  readonly after: string;
  readonly most: number;
  /** Those up to `after`. */
  readonly found: readonly string[];
  /** What the replicas hold after it, as far as they have said. */
  readonly answers: readonly RangeAnswer[];
  readonly tries: number;
}

/** How far this node has caught up with another. */
export interface CatchUp {
  readonly node: NodeId;
  /** The key after which it asked for versions. */
  readonly after: string | null;
  /** The last key of which it was told one; null when there are no more. */
  readonly next: string | null;
  /** The keys of which the other holds something newer. */
  readonly wanted: readonly string[];
  /** The other has lost its disk, and has not joined yet. */
  readonly joining?: true;
}

export interface Checkpoint {
  /** Records up to here may go at the end. */
  readonly upTo: Lsn;
  /** The last key that was written again. */
  readonly after: string | null;
}

export interface Replica {
  readonly config: QuorumStoreConfig;

  // The replica.
  copies: Copies;
  /** How many keys there are. */
  keys: number;
  /** With which others it has not caught up yet. */
  catchUp: readonly CatchUp[];
  /** While it is one of no quorum, since its disk was lost: those that have told it all that they hold. Null once it has joined. */
  joining: readonly NodeId[] | null;

  // The coordinator.
  /** How often this node has started to coordinate, on its disk. */
  start: number;
  /** Where the log says so of this start; null when it has coordinated nothing since it booted. */
  startedAt: Lsn | null;
  /** How many operations it has begun since. */
  begun: number;
  operations: Record<number, Operation>;
  /** How many of them change a value that they have to read first. */
  changing: number;
  /** Numbered as operations are. */
  listings: Record<number, Listing>;
  /** The writes of which it has chosen the versions, for clients that ask again. */
  writes: Writes;
}

/** The same with what the kit keeps, as mappings and programs see it. */
export interface StoreState extends Readonly<Replica> {
  readonly self: NodeId;

  // The log.
  /** The last record's number. */
  readonly lsn: Lsn;
  readonly durable: Lsn;
  /** Records up to here were discarded, or may be once the checkpoint after them is durable. */
  readonly discarded: Lsn;
  /** The log is starting over, and this is how far it has come. */
  readonly checkpoint: Checkpoint | null;

  /** Messages to itself that wait for the log, as those to others do outside. */
  readonly loopback: readonly { readonly message: Message; readonly after: Lsn }[];
}

export const flattenState = ({
  state,
  self,
  lsn,
  durable,
  discarded,
  rewriting,
  toItself,
}: NodeMemory<Replica>): StoreState => ({
  ...state,
  self,
  lsn,
  durable,
  discarded,
  checkpoint: rewriting as Checkpoint | null,
  loopback: toItself as StoreState["loopback"][number][],
});
