/**
 * Gossip membership: nodes learn from each other who belongs to the cluster, who has crashed and who has joined. There is no leader,
 * and each node pings one other at a time, however many there are.
 *
 * If a node does not answer, some others are asked to ping it, since only one connection may be broken. If they do not reach it either,
 * it is suspected. The suspicion travels with the pings. A node that hears of its own suspicion, or of its death, increases its
 * incarnation number and says that it is alive, which overrides everything said of the old incarnation. If it does not do so in time,
 * it is declared dead.
 *
 * A new node is announced to any member, the seed, and the others hear of it as they hear of everything else.
 *
 * Source:     Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol", DSN 2002.
 * Spec:       specs/dissemination/gossip-membership.ts.
 * Simplified: Each message carries all that its sender knows, which is some 100 bytes for each member. Dead members are pinged, too, so
 *             that both sides of a partition find each other again. Members that have left are remembered for ever.
 */

import { dictionary, interval, natural, node as nodeName, z } from "../kit/fields.ts";
import { clusterCommands } from "../kit/log/cluster-commands.ts";
import { type Node, protocol } from "../kit/protocol.ts";
import { schema } from "../kit/schema.ts";
import type { Member as ClusterMember } from "../runtime/core.ts";

/** Of the same incarnation, a later one of these overrides an earlier one. */
const statuses = ["alive", "suspect", "dead", "left"] as const;
const updateFields = {
  id: nodeName,
  address: z.string().nullable(),
  status: z.enum(statuses),
  incarnation: natural,
};
const members = z.array(z.object(updateFields));

const membershipSchema = schema({
  config: {
    period: interval(200, 300).describe("milliseconds between the pings of a node"),
    patience: interval(300, 300).describe(
      "milliseconds in which a node can answer; as long again when others ping it",
    ),
    helpers: natural.default(3).describe("nodes that are asked to ping one that does not answer"),
    suspicion: interval(3_000, 3_000).describe(
      "milliseconds after which a suspected node is declared dead",
    ),
  },
  messages: {
    /** `origin` wants to know whether the receiver is alive; it may have asked the sender to find out. */
    Ping: { origin: nodeName, members },
    /** `id` is alive. */
    Ack: { origin: nodeName, id: nodeName, members },
    PingForMe: { id: nodeName },
  },
  records: { Learned: updateFields },
  commands: {
    members: {},
    "add-member": clusterCommands["add-member"],
    "remove-member": { id: nodeName.describe("name of the node that leaves; stop it then") },
  },
  results: { members: { members } },
  timers: {
    period: {},
    patience: { id: nodeName },
    /** The others do not reach it either. */
    silence: { id: nodeName },
    suspicion: { id: nodeName, incarnation: natural },
  },
});

type MemberUpdate = z.infer<typeof members>[number];

export interface GossipMembershipState {
  readonly self: string;

  // On disk.
  members: Record<string, MemberUpdate>;
  /** Those that have not left: the same list until that changes. */
  list: readonly ClusterMember[];

  // Lost in a crash.
  /** Pings so far: the members are pinged in turn. */
  pings: number;
  /** Those for which `patience` or `silence` is running. */
  awaited: Record<string, true>;
}
type MembershipNode = Node<typeof membershipSchema, GossipMembershipState>;

export const gossipMembership = protocol(
  { name: "gossip-membership", version: 1, schema: membershipSchema },
  {
    initial: (_, self): GossipMembershipState => ({
      self,
      members: dictionary(),
      list: [],
      pings: 0,
      awaited: dictionary(),
    }),
    start: (node) => {
      const { state, config } = node;
      if (Object.keys(state.members).length === 0)
        for (const id of config.nodes)
          recordUpdate(node, {
            id,
            address: config.addresses?.[id] ?? null,
            status: "alive",
            incarnation: 0,
          });
      for (const one of Object.values(state.members))
        if (one.status === "suspect") startSuspicionTimer(node, one);
      node.expireIn({ type: "period" }, config.period);
    },
    members: ({ list }) => list,

    apply: {
      Learned: (state, { id, address, status, incarnation }) => {
        const before = state.members[id];
        state.members[id] = { id, address, status, incarnation };
        const isSame =
          before?.address === address && (before.status === "left") === (status === "left");
        if (!isSame)
          state.list = listPresent(state).map((one) => ({ id: one.id, address: one.address }));
      },
    },
    *checkpoint({ members }) {
      for (const one of Object.values(members)) yield { type: "Learned", ...one };
    },

    serve: {
      members: (node, _, request) =>
        node.reply(request, { type: "members", members: listKnown(node) }),
      /** Also for a member that has moved to another address. */
      "add-member": (node, { id, address }, request) => {
        const before = node.state.members[id];
        recordUpdate(node, {
          id,
          address,
          status: "alive",
          incarnation: before === undefined ? 0 : before.incarnation + 1,
        });
        ping(node, id);
        node.reply(request, { type: "members", members: listKnown(node) });
      },
      "remove-member": (node, { id }, request) => {
        const before = node.state.members[id];
        if (before !== undefined) recordUpdate(node, { ...before, status: "left" });
        node.reply(request, { type: "members", members: listKnown(node) });
      },
    },

    receive: {
      Ping: (node, { origin, members }, from) => {
        mergeUpdates(node, members);
        node.send(from, { type: "Ack", origin, id: node.self, members: listKnown(node) });
      },
      Ack: (node, { origin, id, members }) => {
        mergeUpdates(node, members);
        if (origin !== node.self && isPresent(node, origin))
          node.send(origin, { type: "Ack", origin, id, members: listKnown(node) });
        if (origin !== node.self) return;
        delete node.state.awaited[id];
        node.cancel({ type: "patience", id });
        node.cancel({ type: "silence", id });
      },
      PingForMe: (node, { id }, from) => {
        if (isPresent(node, id))
          node.send(id, { type: "Ping", origin: from, members: listKnown(node) });
      },
    },

    expire: {
      period: (node) => {
        const { state, config, self } = node;
        const others = listOthers(node);
        // A new node waits until it hears that it is a member.
        if (others.length > 0 && isPresent(node, self))
          ping(node, others[state.pings++ % others.length]);
        node.expireIn({ type: "period" }, config.period);
      },
      patience: (node, { id }) => {
        const { state, config } = node;
        const others = listOthers(node).filter((one) => one !== id);
        const first = others.length === 0 ? 0 : state.pings % others.length;
        const helpers = [...others.slice(first), ...others.slice(0, first)].slice(
          0,
          config.helpers,
        );
        node.sendAll(helpers, { type: "PingForMe", id });
        node.expireIn({ type: "silence", id }, config.patience);
      },
      silence: (node, { id }) => {
        delete node.state.awaited[id];
        const one = node.state.members[id];
        if (one?.status === "alive") recordUpdate(node, { ...one, status: "suspect" });
      },
      suspicion: (node, { id, incarnation }) => {
        const one = node.state.members[id];
        if (one?.status === "suspect" && one.incarnation === incarnation)
          recordUpdate(node, { ...one, status: "dead" });
      },
    },
    standing: ({ members }) => {
      const count = (status: MemberUpdate["status"]) =>
        Object.values(members).filter((one) => one.status === status).length;
      return {
        role: "member",
        also: { alive: count("alive"), suspect: count("suspect"), dead: count("dead") },
      };
    },
  },
);

const listKnown = ({ state }: MembershipNode): MemberUpdate[] =>
  Object.values(state.members).sort((one, other) => (one.id < other.id ? -1 : 1));
const listPresent = ({ members }: GossipMembershipState): MemberUpdate[] =>
  Object.values(members).filter(({ status }) => status !== "left");
const isPresent = ({ state }: MembershipNode, id: string): boolean =>
  (state.members[id]?.status ?? "left") !== "left";
const listOthers = ({ state, self }: MembershipNode): string[] =>
  listPresent(state)
    .map(({ id }) => id)
    .filter((id) => id !== self)
    .sort();

const ping = (node: MembershipNode, id: string): void => {
  if (id === node.self) return;
  node.send(id, { type: "Ping", origin: node.self, members: listKnown(node) });
  // In a small cluster the next ping comes before the timeout, and must not put it off.
  if (node.state.awaited[id] === true) return;
  node.state.awaited[id] = true;
  node.expireIn({ type: "patience", id }, node.config.patience);
};

const mergeUpdates = (node: MembershipNode, members: readonly MemberUpdate[]): void => {
  for (const one of members) {
    const before = node.state.members[one.id];
    if (before !== undefined && !overrides(one, before)) continue;
    const isWrong = one.id === node.self && (one.status === "suspect" || one.status === "dead");
    recordUpdate(
      node,
      isWrong ? { ...one, status: "alive", incarnation: one.incarnation + 1 } : one,
    );
  }
};

const overrides = (one: MemberUpdate, before: MemberUpdate): boolean =>
  one.incarnation > before.incarnation ||
  (one.incarnation === before.incarnation &&
    statuses.indexOf(one.status) > statuses.indexOf(before.status));

const recordUpdate = (node: MembershipNode, one: MemberUpdate): void => {
  node.append({ type: "Learned", ...one });
  if (one.status === "suspect") startSuspicionTimer(node, one);
};

const startSuspicionTimer = (node: MembershipNode, { id, incarnation }: MemberUpdate): void =>
  node.expireIn({ type: "suspicion", id, incarnation }, node.config.suspicion);
