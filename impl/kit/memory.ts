// What the kit keeps for a node beside the protocol's own state. Plain data: in a search it belongs to the state's identity.
import type { Lsn, NodeId } from "../runtime/core.ts";
import { dictionary } from "./fields.ts";
import type { RequestId } from "./protocol.ts";
import type { Tagged } from "./schema.ts";

/** What a node knows of requests, so that one that comes twice is served once. */
export interface Requests {
  /** Being served, by name. */
  pending: Record<string, true>;
  /** Answered since the last start: the latest, in two generations, of which the older is forgotten as a whole. */
  young: Record<string, Tagged>;
  old: Record<string, Tagged>;
  /** How many are young. */
  count: number;
}

export interface Memory<S> {
  readonly config: unknown;
  readonly self: NodeId;
  state: S;
  /** The last record's number, and the last that is known to be on disk. */
  lsn: Lsn;
  durable: Lsn;
  /** Records up to here were discarded; the checkpoint that stands for them has so many records. */
  discarded: Lsn;
  checkpoint: number;
  /** A server goes by size: of the records since the last checkpoint began, and of that checkpoint. */
  bytes?: { log: number; checkpoint: number };
  /** A checkpoint that is being written: records up to `upTo` may go at the end. These parts or pages are still to come. */
  rewriting: {
    readonly upTo: Lsn;
    readonly left?: string[];
    readonly after?: string | null;
  } | null;
  /** Messages to itself that wait for the log. */
  toItself: { readonly message: Tagged; readonly after: Lsn }[];
  requests: Requests;
}

/** Answers that are remembered, in each generation. */
const MOST = 10_000;

export const noRequests = (): Requests => ({
  pending: dictionary(),
  young: dictionary(),
  old: dictionary(),
  count: 0,
});

const nameOf = ({ session, seq }: RequestId): string => `${seq} ${session}`;

/** `new`, `pending`, or what was answered before. */
export const known = (
  { pending, young, old }: Requests,
  request: RequestId,
): "new" | "pending" | Tagged => {
  const name = nameOf(request);
  return young[name] ?? old[name] ?? (name in pending ? "pending" : "new");
};

export const served = (requests: Requests, request: RequestId): void => {
  requests.pending[nameOf(request)] = true;
};

export const answered = (requests: Requests, request: RequestId, result: Tagged): void => {
  const name = nameOf(request);
  delete requests.pending[name];
  if (requests.count === MOST)
    Object.assign(requests, { old: requests.young, young: dictionary(), count: 0 });
  requests.young[name] = result;
  requests.count++;
};
