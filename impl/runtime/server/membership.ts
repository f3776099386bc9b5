// Keeps the transport in step with the cluster's membership, as nodes join and leave at run time.
// It also sends clients elsewhere while this node cannot serve them.
import type { Core, Member, NodeId, Protocol } from "../core.ts";
import { parseAddress } from "../tcp/address.ts";
import { unknownNodeRefusal } from "../tcp/refusal.ts";
import type { Transport } from "../tcp/transport.ts";
import type { TransportEvent } from "../tcp/transport-event.ts";

export interface MembershipTracker<P extends Protocol> {
  /** Call this after each step and before its effects, which may send to a new member. */
  follow(state: P["state"]): void;
  /** Call this on connection events. A removed node may learn of it only by being refused. */
  heard(event: TransportEvent): void;
  /**
   * Call this periodically. It disconnects removed members, which is delayed so that they can be
   * told first, and turns clients away if this node cannot serve them.
   */
  beat(state: P["state"]): void;
}

/** After this many heartbeat intervals without a leader, clients are sent to other nodes. */
const MAX_IDLE_BEATS = 2;

/**
 * `nodes` lists the nodes that the core may send to, and new members are appended to it. `onLeft`
 * is called for each peer that is disconnected.
 */
export const trackMembership = <P extends Protocol>(
  core: Pick<Core<P>, "members" | "isServing">,
  self: NodeId,
  nodes: NodeId[],
  transport: Pick<Transport<P>, "joined" | "left" | "turnAway" | "peers" | "isPeer" | "connected">,
  onLeft: (node: NodeId) => void,
): MembershipTracker<P> => {
  let members: readonly Member[] | undefined;
  const removePeer = (peer: NodeId): void => {
    transport.left(peer);
    onLeft(peer);
  };
  /** Whether a peer said that this node is not a member, while no other peer was connected. */
  let isRefused = false;
  /** The number of consecutive heartbeat intervals in which this node could not serve clients. */
  let idleBeats = 0;
  const updateClientAccess = (): void => {
    const isMember = members?.some(({ id }) => id === self) ?? true;
    if (!isMember || isRefused) transport.turnAway(unknownNodeRefusal(self));
    else if (idleBeats >= MAX_IDLE_BEATS)
      transport.turnAway({
        code: "late",
        why: `node ${JSON.stringify(self)} has no contact with a leader`,
      });
    else transport.turnAway();
  };
  return {
    heard: (event) => {
      const isUnknown = event.kind === "unreachable" && event.refusal?.code === "unknown-node";
      if (
        !core.members ||
        (event.kind !== "connected" && !(isUnknown && transport.connected().length === 0))
      )
        return;
      isRefused = isUnknown;
      updateClientAccess();
    },
    follow: (state) => {
      if (idleBeats > 0 && core.isServing?.(state)) {
        idleBeats = 0;
        updateClientAccess();
      }
      const current = core.members?.(state);
      if (current === members || current === undefined) return;
      const previous = members;
      members = current;
      // Between two steps, a node may have left and rejoined with another disk.
      const isNewMember = ({ id, since }: Member) =>
        previous?.every((old) => old.id !== id || old.since !== since);
      for (const member of members)
        if (isNewMember(member) && transport.isPeer(member.id)) removePeer(member.id);
      for (const { id, address } of members) {
        if (!nodes.includes(id)) nodes.push(id);
        if (id !== self && address !== null) transport.joined(id, parseAddress(address));
      }
      updateClientAccess();
    },
    beat: (state) => {
      idleBeats = (core.isServing?.(state) ?? true) ? 0 : idleBeats + 1;
      updateClientAccess();
      for (const peer of Object.keys(transport.peers())) {
        if (members?.every(({ id }) => id !== peer)) removePeer(peer);
      }
    },
  };
};
