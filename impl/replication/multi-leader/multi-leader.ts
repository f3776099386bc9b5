/**
 * A key-value store in which every node accepts writes and replicates them asynchronously. It is
 * available as long as one node is up.
 *
 * Concurrent writes conflict. With `siblings`, all of them are kept and a read returns them all.
 * The next write replaces only the versions that its client has read. With `last-writer-wins`, the
 * write with the latest timestamp stays. The others are lost, although they were acknowledged.
 *
 * A write is broadcast immediately. Anti-entropy repairs missed writes: each node periodically
 * compares its Merkle tree with that of a peer.
 *
 * Source:     DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007,
 *             sections 4.4 and 4.7; Almeida et al., "Scalable and Accurate Causality Tracking for
 *             Eventually Consistent Stores", DAIS 2014, for identifying a version by its node and a
 *             count, separately from the key's version vector.
 * Spec:       specs/replication/multi-leader/multi-leader-async.ts, for one key.
 * Simplified: Tombstones of deleted keys are never removed.
 */
import { vectorClock } from "../../clocks/logical-clocks/vector-clock.ts";
import { clock } from "../../kit/clock.ts";
import {
  dictionary,
  interval,
  name,
  natural,
  node as nodeName,
  text,
  z,
} from "../../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema, type Union } from "../../kit/schema.ts";
import {
  type DigestTree,
  findDifferingChildren,
  getChildDigests,
  getLeafPath,
  isLeaf,
  updateDigests,
} from "../merkle-tree.ts";

const key = name(1_024).describe("name of the key");
const value = text(65_536).describe("text of up to 65536 UTF-16 units");
/** A version vector: how many writes of each node have been seen. */
const vector = z.record(nodeName, natural);
const version = z.object({
  node: nodeName,
  count: natural,
  time: natural,
  value: value.nullable(),
});
const keyStateFields = { key, seen: vector, versions: z.array(version) };
const path = z.string().regex(/^[0-9a-f]{0,3}$/);

const seen = vector
  .optional()
  .describe("the `seen` vector that get returned (default: replace all versions at the node)");

const multiLeaderSchema = schema({
  config: {
    conflicts: z
      .enum(["siblings", "last-writer-wins"])
      .default("siblings")
      .describe("how to resolve concurrent writes: siblings (keep all) or last-writer-wins"),
    compare: interval(1_000, 2_000).describe(
      "milliseconds between comparisons of this node's data with a peer's",
    ),
  },
  messages: {
    /** The sender's complete state of one key. */
    Held: keyStateFields,
    /** The digests of the children of a node in the Merkle tree. */
    Digests: { path, digests: z.record(z.string(), z.string()) },
    /** The version vectors of all keys in a leaf. */
    Seen: { path, keys: z.record(key, vector) },
  },
  records: { Held: keyStateFields },
  commands: {
    get: { key },
    put: { key, value, seen, now: clock },
    delete: { key, seen, now: clock },
  },
  results: {
    /** All current values of the key, and the vector to pass to the next write. */
    values: { values: z.array(value), seen: vector },
  },
  timers: { compare: {} },
});

type Vector = z.infer<typeof vector>;
type Version = z.infer<typeof version>;
interface KeyState {
  readonly seen: Vector;
  readonly versions: readonly Version[];
}

export interface MultiLeaderState {
  // Durable. Keys are grouped by their leaf in the Merkle tree.
  keys: Record<string, Record<string, KeyState>>;
  digests: DigestTree;
  /** Number of comparisons since the last start, for choosing peers round-robin. */
  compared: number;
}
type MultiLeaderNode = Node<typeof multiLeaderSchema, MultiLeaderState>;

/** A key-value store in which every node accepts writes, and passes them on later. */
export const multiLeader = protocol(
  { name: "multi-leader", version: 1, schema: multiLeaderSchema },
  {
    initial: (): MultiLeaderState => ({ keys: dictionary(), digests: {}, compared: 0 }),
    start: (node) => node.expireIn({ type: "compare" }, node.config.compare),

    apply: {
      Held: (state, { key, seen, versions }) => {
        const leaf = getLeafPath(key);
        state.keys[leaf] ??= dictionary();
        const before = state.keys[leaf][key];
        updateDigests(state.digests, key, before && formatVector(before.seen), formatVector(seen));
        state.keys[leaf][key] = { seen, versions };
      },
    },
    ...inParts<MultiLeaderState, Union<(typeof multiLeaderSchema)["records"]>>({
      first: () => [],
      names: ({ keys }) => Object.keys(keys),
      *part({ keys }, leaf) {
        for (const [key, { seen, versions }] of Object.entries(keys[leaf]))
          yield { type: "Held", key, seen, versions: [...versions] };
      },
    }),

    serve: {
      get: (node, { key }, request) => replyWithValues(node, key, request),
      put: (node, command, request) => write(node, command, command.value, request),
      delete: (node, command, request) => write(node, command, null, request),
    },

    receive: {
      Held: (node, { key, ...theirs }, from) => {
        const own = getKeyState(node.state, key);
        const merged = mergeKeyStates(node, own, theirs);
        if (!isSameVector(merged.seen, own.seen)) node.append({ type: "Held", key, ...merged });
        if (!isSameVector(merged.seen, theirs.seen))
          node.send(from, { type: "Held", key, ...merged });
      },
      Digests: (node, { path, digests }, from) => {
        const { state } = node;
        for (const child of findDifferingChildren(state.digests, path, digests)) {
          if (isLeaf(child)) {
            // No message may have a field `__proto__`. The peer then assumes that this node lacks
            // that key, and sends its own copy.
            const keys = Object.entries(state.keys[child] ?? {})
              .filter(([key]) => key !== "__proto__")
              .map(([key, { seen }]) => [key, seen]);
            node.send(from, { type: "Seen", path: child, keys: Object.fromEntries(keys) });
          } else
            node.send(from, {
              type: "Digests",
              path: child,
              digests: getChildDigests(state.digests, child),
            });
        }
      },
      Seen: (node, { path, keys }, from) => {
        for (const key of new Set([
          ...Object.keys(node.state.keys[path] ?? {}),
          ...Object.keys(keys),
        ])) {
          const own = getKeyState(node.state, key);
          // If the receiver has more than this, it answers with the merged state.
          if (!isSameVector(own.seen, Object.hasOwn(keys, key) ? keys[key] : {}))
            node.send(from, { type: "Held", key, ...copyKeyState(own) });
        }
      },
    },

    expire: {
      compare: (node) => {
        const { state, config } = node;
        const others = listPeers(node);
        if (others.length > 0)
          node.send(others[state.compared++ % others.length], {
            type: "Digests",
            path: "",
            digests: getChildDigests(state.digests, ""),
          });
        node.expireIn({ type: "compare" }, config.compare);
      },
    },
    status: ({ keys }) => ({
      role: "leader",
      also: { keys: Object.values(keys).reduce((sum, some) => sum + Object.keys(some).length, 0) },
    }),
  },
);

const EMPTY_KEY: KeyState = { seen: {}, versions: [] };
const getKeyState = ({ keys }: MultiLeaderState, key: string): KeyState =>
  keys[getLeafPath(key)]?.[key] ?? EMPTY_KEY;
const copyKeyState = ({ seen, versions }: KeyState) => ({ seen, versions: [...versions] });
const listPeers = ({ config, self }: MultiLeaderNode): string[] =>
  config.nodes.filter((one) => one !== self);
const isSameVector = (one: Vector, other: Vector): boolean =>
  vectorClock.compare(one, other) === "equal";
/** Merging sorts the node names, so equal vectors give equal strings. */
const formatVector = (seen: Vector): string => JSON.stringify(vectorClock.merge(seen, {}));
const hasSeen = (seen: Vector, { node, count }: Version): boolean =>
  Object.hasOwn(seen, node) && seen[node] >= count;

const replyWithValues = (node: MultiLeaderNode, key: string, request: RequestId): void => {
  const { seen, versions } = getKeyState(node.state, key);
  node.reply(request, {
    type: "values",
    values: versions.flatMap(({ value }) => value ?? []),
    seen,
  });
};

const write = (
  node: MultiLeaderNode,
  {
    key,
    seen,
    now = 0,
  }: {
    readonly key: string;
    readonly seen?: Vector | undefined;
    readonly now?: number | undefined;
  },
  value: string | null,
  request: RequestId,
): void => {
  const { state, self, config } = node;
  const before = getKeyState(state, key);
  // With last-writer-wins, it does not matter what the client has read.
  const known = config.conflicts === "siblings" && seen !== undefined ? seen : before.seen;
  const after = vectorClock.next(vectorClock.merge(before.seen, known), self);
  // Order the write after all known versions, even if this node's clock is behind.
  const time = Math.max(now, ...before.versions.map((one) => one.time + 1));
  const others = before.versions.filter((one) => !hasSeen(known, one));
  const versions = sortVersions([...others, { node: self, count: after[self], time, value }]);
  node.append({ type: "Held", key, seen: { ...after }, versions });
  node.sendAll(listPeers(node), { type: "Held", key, seen: { ...after }, versions });
  replyWithValues(node, key, request);
};

const mergeKeyStates = ({ config }: MultiLeaderNode, one: KeyState, other: KeyState) => {
  const holds = ({ versions }: KeyState, { node, count }: Version) =>
    versions.some((each) => each.node === node && each.count === count);
  const added = other.versions.filter((each) => !holds(one, each));
  const seen = { ...vectorClock.merge(one.seen, other.seen) };
  if (config.conflicts === "last-writer-wins") {
    const all = [...one.versions, ...added];
    return {
      seen,
      versions:
        all.length === 0 ? [] : [all.reduce((best, each) => (isLater(each, best) ? each : best))],
    };
  }
  // A version that one side has seen but no longer holds was overwritten.
  const surviving = one.versions.filter((each) => holds(other, each) || !hasSeen(other.seen, each));
  return {
    seen,
    versions: sortVersions([...surviving, ...added.filter((each) => !hasSeen(one.seen, each))]),
  };
};

const isLater = (one: Version, other: Version): boolean =>
  one.time > other.time || (one.time === other.time && compareIds(one, other) > 0);

const compareIds = (one: Version, other: Version): number =>
  one.node === other.node ? one.count - other.count : one.node < other.node ? -1 : 1;
const sortVersions = (versions: readonly Version[]): Version[] => [...versions].sort(compareIds);
