// What the kit keeps for a node beside the protocol's own state. Plain data: in a search it belongs to the state's identity.
import type { Lsn, NodeId } from "../runtime/core.ts";
import { dictionary } from "./fields.ts";
import type { RequestId } from "./protocol.ts";
import type { Tagged } from "./schema.ts";

/** What a node knows of requests, so that one that comes twice is served once. */
export interface RequestCache {
  /** Being served, by name. */
  pending: Record<string, true>;
  /** Answered since the last start: the latest, in two generations, of which the older is forgotten as a whole. */
  young: Record<string, Tagged>;
  old: Record<string, Tagged>;
  /** How many are young. */
  count: number;
}

export interface NodeMemory<S> {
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
  requests: RequestCache;
}

/** Answers that are remembered, in each generation. */
const MAX_RESULTS_PER_GENERATION = 10_000;

export const createRequestCache = (): RequestCache => ({
  pending: dictionary(),
  young: dictionary(),
  old: dictionary(),
  count: 0,
});

const cacheKey = ({ session, seq }: RequestId): string => `${seq} ${session}`;

/** `new`, `pending`, or what was answered before. */
export const lookUpRequest = (
  { pending, young, old }: RequestCache,
  request: RequestId,
): "new" | "pending" | Tagged => {
  const name = cacheKey(request);
  return young[name] ?? old[name] ?? (name in pending ? "pending" : "new");
};

export const markPending = (requests: RequestCache, request: RequestId): void => {
  requests.pending[cacheKey(request)] = true;
};

export const cacheResult = (requests: RequestCache, request: RequestId, result: Tagged): void => {
  const name = cacheKey(request);
  delete requests.pending[name];
  if (requests.count === MAX_RESULTS_PER_GENERATION)
    Object.assign(requests, { old: requests.young, young: dictionary(), count: 0 });
  requests.young[name] = result;
  requests.count++;
};
