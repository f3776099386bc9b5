/**
 * SWIM group membership: nodes learn by gossip who belongs to the cluster, who has crashed and who
 * has joined. There is no leader, and each node pings one member per period, at any cluster size.
 *
 * If a member does not reply, some others are asked to ping it, since only one link may be broken.
 * If they fail too, it is suspected, and the suspicion spreads with the pings. A node that hears
 * that it is suspected or dead refutes this by announcing a higher incarnation number, which
 * overrides all updates about the old one. If it does not do so in time, it is declared dead.
 *
 * A new node is announced to any one member, the seed, and that update spreads like all others.
 * Each addition, move or removal starts a new generation of the member, which overrides all updates
 * about earlier ones. An incarnation cannot do that job, because the member raises it concurrently.
 *
 * Source:     Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process
 *             Group Membership Protocol", DSN 2002.
 * Spec:       specs/dissemination/gossip/gossip-membership.ts.
 * Simplified: Each message carries the sender's whole member list, about 100 bytes per member. Dead
 *             members are pinged too, so that the sides of a partition find each other again.
 *             Members that have left are never forgotten.
 */

import { dictionary, interval, natural, node as nodeName, z } from "../../kit/fields.ts";
import { newMemberFields } from "../../kit/log/cluster-commands.ts";
import { type Node, protocol } from "../../kit/protocol.ts";
import { refusalFields } from "../../kit/refusals.ts";
import { schema } from "../../kit/schema.ts";
import type { Member as ClusterMember } from "../../runtime/core.ts";

/** Within one incarnation, a status overrides those before it in this list. */
const statuses = ["alive", "suspect", "dead", "left"] as const;
const memberFields = {
  id: nodeName,
  address: z.string().nullable(),
  status: z.enum(statuses),
  incarnation: natural,
};
const updateFields = {
  ...memberFields,
  /** Counts the operator's changes to the member. It is absent until the first one. */
  generation: natural.optional(),
};
const members = z.array(z.object(updateFields));

const membershipSchema = schema({
  config: {
    period: interval(200, 300).describe("milliseconds between a node's pings"),
    patience: interval(300, 300).describe(
      "milliseconds to wait for the reply to a ping, and again for indirect pings",
    ),
    helpers: natural.default(3).describe("number of nodes asked to ping an unresponsive member"),
    suspicion: interval(3_000, 3_000).describe(
      "milliseconds after which a suspected node is declared dead",
    ),
  },
  messages: {
    /** Probes the receiver for `origin`, which is the sender unless the ping is indirect. */
    Ping: { origin: nodeName, members },
    /** `id` is alive. */
    Ack: { origin: nodeName, id: nodeName, members },
    /** Asks the receiver to ping `id` on the sender's behalf. */
    PingForMe: { id: nodeName },
  },
  records: { Learned: updateFields },
  commands: {
    members: {},
    "add-member": newMemberFields,
    "remove-member": { id: nodeName.describe("name of the node to remove; stop it afterwards") },
  },
  results: { members: { members: z.array(z.object(memberFields)) }, refused: refusalFields },
  timers: {
    period: {},
    /** The direct ping has timed out. */
    patience: { id: nodeName },
    /** The indirect pings have timed out too. */
    silence: { id: nodeName },
    suspicion: { id: nodeName, incarnation: natural, generation: natural.optional() },
  },
});

type MemberUpdate = z.infer<typeof members>[number];

export interface GossipMembershipState {
  readonly self: string;

  // Durable.
  members: Record<string, MemberUpdate>;
  /** The members that have not left. It stays the same array until its content changes. */
  list: readonly ClusterMember[];

  // Volatile.
  /** The number of pings so far, which selects the next member in round-robin order. */
  pings: number;
  /** The members with an unanswered ping. */
  awaited: Record<string, true>;
}
type MembershipNode = Node<typeof membershipSchema, GossipMembershipState>;

/** SWIM group membership. */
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
      for (const member of Object.values(state.members))
        if (member.status === "suspect") startSuspicionTimer(node, member);
      node.expireIn({ type: "period" }, config.period);
    },
    members: ({ list }) => list,

    isRedundant: () => true,

    apply: {
      Learned: (state, { type: _, ...update }) => {
        const { id, address, status } = update;
        const before = state.members[id];
        state.members[id] = update;
        const isSame =
          before?.address === address && (before.status === "left") === (status === "left");
        if (!isSame)
          state.list = listPresent(state).map((member) => ({
            id: member.id,
            address: member.address,
          }));
      },
    },
    *checkpoint({ members }) {
      for (const member of Object.values(members)) yield { type: "Learned", ...member };
    },

    serve: {
      members: (node, _, request) => node.reply(request, describeMembers(node)),
      /** Also updates the address of a member that has moved. */
      "add-member": (node, { id, address }, request) => {
        const before = node.state.members[id];
        recordUpdate(node, {
          id,
          address,
          status: "alive",
          incarnation: before === undefined ? 0 : before.incarnation + 1,
          generation: getGeneration(before) + 1,
        });
        ping(node, id);
        node.reply(request, describeMembers(node));
      },
      "remove-member": (node, { id }, request) => {
        const before = node.state.members[id];
        if (!isPresent(node, id)) {
          const names = node.state.list.map((member) => member.id).join(", ");
          const why = `${id} is no member; those are ${names}`;
          return node.reply(request, { type: "refused", why });
        }
        recordUpdate(node, { ...before, status: "left", generation: getGeneration(before) + 1 });
        node.reply(request, describeMembers(node));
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
        const others = listOthers(node).filter((other) => other !== id);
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
        const member = node.state.members[id];
        if (member?.status === "alive") recordUpdate(node, { ...member, status: "suspect" });
      },
      suspicion: (node, { id, incarnation, generation }) => {
        const member = node.state.members[id];
        const isCurrent = member?.incarnation === incarnation && member.generation === generation;
        if (isCurrent && member.status === "suspect")
          recordUpdate(node, { ...member, status: "dead" });
      },
    },
    isAdminCommand: ({ type }) => type === "add-member" || type === "remove-member",
    status: ({ members }) => {
      const count = (status: MemberUpdate["status"]) =>
        Object.values(members).filter((member) => member.status === status).length;
      return {
        role: "member",
        also: { alive: count("alive"), suspect: count("suspect"), dead: count("dead") },
      };
    },
  },
);

const listKnown = ({ state }: MembershipNode): MemberUpdate[] =>
  Object.values(state.members).sort((a, b) => (a.id < b.id ? -1 : 1));
const describeMembers = (node: MembershipNode) => ({
  type: "members" as const,
  members: listKnown(node).map(({ generation: _, ...member }) => member),
});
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
  // In a small cluster the next ping comes before the timeout, and must not postpone it.
  if (node.state.awaited[id] === true) return;
  node.state.awaited[id] = true;
  node.expireIn({ type: "patience", id }, node.config.patience);
};

/** Applies the updates that are news, and refutes any that doubt this node itself. */
const mergeUpdates = (node: MembershipNode, members: readonly MemberUpdate[]): void => {
  for (const member of members) {
    const before = node.state.members[member.id];
    if (before !== undefined && !overrides(member, before)) continue;
    const mustRefute =
      member.id === node.self && (member.status === "suspect" || member.status === "dead");
    recordUpdate(
      node,
      mustRefute ? { ...member, status: "alive", incarnation: member.incarnation + 1 } : member,
    );
  }
};

const getGeneration = (member: MemberUpdate | undefined): number => member?.generation ?? 0;

/** Whether an update is newer than the known one. All nodes order any two updates alike. */
const overrides = (update: MemberUpdate, known: MemberUpdate): boolean => {
  if (getGeneration(update) !== getGeneration(known))
    return getGeneration(update) > getGeneration(known);
  // Two nodes may have started this generation at once. A removal wins, and then the greater
  // address. Initial members are exempt, because each node has its own address list for them.
  if (getGeneration(update) > 0) {
    if ((update.status === "left") !== (known.status === "left")) return update.status === "left";
    if (update.address !== known.address) return (update.address ?? "") > (known.address ?? "");
  }
  if (update.incarnation !== known.incarnation) return update.incarnation > known.incarnation;
  return statuses.indexOf(update.status) > statuses.indexOf(known.status);
};

const recordUpdate = (node: MembershipNode, member: MemberUpdate): void => {
  node.append({ type: "Learned", ...member });
  if (member.status === "suspect") startSuspicionTimer(node, member);
};

const startSuspicionTimer = (node: MembershipNode, member: MemberUpdate): void => {
  const { id, incarnation, generation } = member;
  const timer = { type: "suspicion", id, incarnation } as const;
  node.expireIn(generation === undefined ? timer : { ...timer, generation }, node.config.suspicion);
};
