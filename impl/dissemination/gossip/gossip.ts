/**
 * Epidemic replication: an item can be written at any node, and spreads through pairwise exchanges.
 * The later of two versions wins.
 *
 * With rumour mongering, a node sends each new item to one partner per round, until enough partners
 * already had it. A rumour can die out early, so anti-entropy backs it up: a node periodically
 * compares Merkle trees with a partner, and pushes what the partner lacks, pulls what it lacks
 * itself, or both.
 *
 * Source:     Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987,
 *             sections 1.3 and 1.4.
 * Spec:       specs/dissemination/gossip/gossip.ts, for one item.
 * Simplified: The nodes are fixed, and anti-entropy picks partners round-robin. Tombstones of
 *             deleted keys are never removed.
 */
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
import { hashText } from "../../partitioning/hash.ts";
import {
  type DigestTree,
  findDifferingChildren,
  getChildDigests,
  getLeafPath,
  isLeaf,
  updateDigests,
} from "../../replication/merkle-tree.ts";
import { defineLimit } from "../../runtime/limit.ts";

const key = name(1_024).describe("name of the key");
const value = text(65_536).describe("text of up to 65536 UTF-16 units");
const version = z.object({ key, time: natural, by: nodeName });
const item = version.extend({ value: value.nullable() });
/** A subtree to compare, and whether the sender pushes (`gives`) and pulls (`takes`) in it. */
const comparisonFields = {
  path: z.string().regex(/^[0-9a-f]{0,3}$/),
  gives: z.boolean(),
  takes: z.boolean(),
};

const gossipSchema = schema({
  config: {
    antiEntropy: z
      .enum(["push", "pull", "push-pull", "none"])
      .default("push-pull")
      .describe("anti-entropy mode: push, pull, push-pull, or none"),
    rumour: natural
      .default(2)
      .describe(
        "a node drops a rumour after this many partners already knew it; 0 disables rumours",
      ),
    round: interval(100, 200).describe("milliseconds between rounds of rumours"),
    compare: interval(1_000, 2_000).describe("milliseconds between anti-entropy exchanges"),
  },
  messages: {
    Rumour: { item },
    /** The receiver of a rumour already had this version. */
    Knew: { version },
    Digests: { ...comparisonFields, digests: z.record(z.string(), z.string()) },
    /** The versions of all keys in one leaf of the tree. */
    Versions: { ...comparisonFields, versions: z.array(version) },
    Want: { key },
    Item: { item },
  },
  records: { Stored: { item } },
  commands: { get: { key }, put: { key, value, now: clock }, delete: { key, now: clock } },
  results: { value: { value: value.nullable() }, written: {} },
  timers: { round: {}, compare: {} },
});

type Version = z.infer<typeof version>;
type Item = z.infer<typeof item>;

export interface GossipState {
  // Durable. Items are grouped by their leaf of the Merkle tree, and then by key.
  items: Record<string, Record<string, Item>>;
  digests: DigestTree;
  // Volatile.
  /** For each active rumour: how many more Knew replies it takes to drop it. */
  interest: Record<string, number>;
  rounds: number;
  comparisons: number;
}
type GossipNode = Node<typeof gossipSchema, GossipState>;

const MAX_RUMOURS_PER_ROUND = defineLimit("gossip.maxRumoursPerRound", 100, { tiny: 1 });

/** An eventually consistent key-value store that spreads writes by rumours and anti-entropy. */
export const gossip = protocol(
  { name: "gossip", version: 1, schema: gossipSchema },
  {
    initial: (): GossipState => ({
      items: dictionary(),
      digests: {},
      interest: dictionary(),
      rounds: 0,
      comparisons: 0,
    }),
    start: (node) => {
      const { nodes, rumour, round, antiEntropy, compare } = node.config;
      if (nodes.length === 1) return;
      if (rumour > 0) node.expireIn({ type: "round" }, round);
      if (antiEntropy !== "none") node.expireIn({ type: "compare" }, compare);
    },

    apply: {
      Stored: (state, { item }) => {
        const [leaf, before] = [getLeafPath(item.key), getItem(state, item.key)];
        updateDigests(
          state.digests,
          item.key,
          before && formatVersion(before),
          formatVersion(item),
        );
        state.items[leaf] ??= dictionary();
        state.items[leaf][item.key] = item;
      },
    },
    ...inParts<GossipState, Union<(typeof gossipSchema)["records"]>>({
      first: () => [],
      names: ({ items }) => Object.keys(items),
      part: (state, leaf) => listLeafItems(state, leaf).map((item) => ({ type: "Stored", item })),
    }),

    serve: {
      get: (node, { key }, request) =>
        node.reply(request, { type: "value", value: getItem(node.state, key)?.value ?? null }),
      put: (node, { key, value, now = 0 }, request) => write(node, key, value, now, request),
      delete: (node, { key, now = 0 }, request) => write(node, key, null, now, request),
    },

    receive: {
      // Rumours.
      Rumour: (node, { item }, from) => {
        if (!storeIfNewer(node, item)) node.send(from, { type: "Knew", version: toVersion(item) });
      },
      Knew: ({ state }, { version }) => {
        const { key } = version;
        if (!(key in state.interest) || isLater(getItem(state, key) as Item, version)) return;
        if (--state.interest[key] === 0) delete state.interest[key];
      },

      // Anti-entropy.
      Digests: (node, { path: parent, digests, gives, takes }, from) => {
        const { state } = node;
        for (const path of findDifferingChildren(state.digests, parent, digests)) {
          const below = { path, gives: takes, takes: gives };
          if (isLeaf(path))
            node.send(from, {
              type: "Versions",
              ...below,
              versions: listLeafItems(state, path).map(toVersion),
            });
          else
            node.send(from, {
              type: "Digests",
              ...below,
              digests: getChildDigests(state.digests, path),
            });
        }
      },
      Versions: (node, { path, versions, gives, takes }, from) => {
        const theirs = new Map(versions.map((remote) => [remote.key, remote]));
        for (const item of takes ? listLeafItems(node.state, path) : [])
          if (isLater(item, theirs.get(item.key))) node.send(from, { type: "Item", item });
        for (const remote of gives ? versions : [])
          if (isLater(remote, getItem(node.state, remote.key)))
            node.send(from, { type: "Want", key: remote.key });
      },
      Want: (node, { key }, from) => {
        const item = getItem(node.state, key);
        if (item !== undefined) node.send(from, { type: "Item", item });
      },
      Item: (node, { item }) => void storeIfNewer(node, item),
    },

    expire: {
      round: (node) => {
        const { state, self } = node;
        // Handlers must be deterministic, so a hash stands in for a random number.
        const partner = pickPartner(node, hashText(`${self} ${state.rounds++}`));
        for (const key of Object.keys(state.interest).slice(0, MAX_RUMOURS_PER_ROUND.value))
          node.send(partner, { type: "Rumour", item: getItem(state, key) as Item });
        node.expireIn({ type: "round" }, node.config.round);
      },
      compare: (node) => {
        const { state, config } = node;
        const root = {
          path: "",
          gives: config.antiEntropy !== "pull",
          takes: config.antiEntropy !== "push",
        };
        node.send(pickPartner(node, state.comparisons++), {
          type: "Digests",
          ...root,
          digests: getChildDigests(state.digests, ""),
        });
        node.expireIn({ type: "compare" }, config.compare);
      },
    },
    status: ({ items, interest }) => {
      const keys = Object.values(items).reduce(
        (sum, leafItems) => sum + Object.keys(leafItems).length,
        0,
      );
      return { role: "member", also: { keys, rumours: Object.keys(interest).length } };
    },
  },
);

export const getItem = ({ items }: GossipState, key: string): Item | undefined =>
  items[getLeafPath(key)]?.[key];
const listLeafItems = ({ items }: GossipState, leaf: string): Item[] =>
  Object.values(items[leaf] ?? {});
const toVersion = ({ key, time, by }: Version): Version => ({ key, time, by });
const formatVersion = ({ time, by }: Version): string => `${time} ${by}`;
const isLater = (a: Version, b: Version | undefined): boolean =>
  b === undefined || a.time > b.time || (a.time === b.time && a.by > b.by);

const pickPartner = ({ config: { nodes }, self }: GossipNode, turn: number): string =>
  nodes[(nodes.indexOf(self) + 1 + (turn % (nodes.length - 1))) % nodes.length];

/** Stores a newer item and starts a rumour about it. Returns whether it was newer. */
const storeIfNewer = (node: GossipNode, item: Item): boolean => {
  if (!isLater(item, getItem(node.state, item.key))) return false;
  node.append({ type: "Stored", item });
  if (node.config.rumour > 0) node.state.interest[item.key] = node.config.rumour;
  return true;
};

const write = (
  node: GossipNode,
  key: string,
  value: string | null,
  now: number,
  request: RequestId,
): void => {
  // A write must supersede the local version, even if this node's clock is behind.
  storeIfNewer(node, {
    key,
    value,
    time: Math.max(now, (getItem(node.state, key)?.time ?? 0) + 1),
    by: node.self,
  });
  node.reply(request, { type: "written" });
};
