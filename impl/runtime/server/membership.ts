// Nodes join and leave while others run: a node is connected with those that its core names, and with nobody else.
import type { Core, Member, NodeId, Protocol } from "../core.ts";
import { parseAddress } from "../tcp/address.ts";
import { unknownNodeRefusal } from "../tcp/refusal.ts";
import type { Transport } from "../tcp/transport.ts";
import type { TransportEvent } from "../tcp/transport-event.ts";

export interface MembershipTracker<P extends Protocol> {
  /** After each step, before anything that it wants is done: it may send to a node that is new. */
  follow(state: P["state"]): void;
  /** Whoever has left may learn it only from others, who refuse it. */
  heard(event: TransportEvent): void;
  /** From time to time: lets go of who has left, which had to be told first, and of clients that cannot be served here. */
  beat(state: P["state"]): void;
}

/** Beats without a leader after which clients had better ask another node. */
const MAX_IDLE_BEATS = 2;

/** `nodes` are those that the core may send to: new ones are added. `left` hears of each that is let go. */
export const trackMembership = <P extends Protocol>(
  core: Pick<Core<P>, "members" | "isServing">,
  self: NodeId,
  nodes: NodeId[],
  transport: Pick<Transport<P>, "joined" | "left" | "turnAway" | "peers" | "isPeer" | "connected">,
  left: (node: NodeId) => void,
): MembershipTracker<P> => {
  let members: readonly Member[] | undefined;
  const letGo = (peer: NodeId): void => {
    transport.left(peer);
    left(peer);
  };
  let isRefused = false;
  let idle = 0;
  const consider = (): void => {
    const isMember = members?.some(({ id }) => id === self) ?? true;
    if (!isMember || isRefused) transport.turnAway(unknownNodeRefusal(self));
    else if (idle >= MAX_IDLE_BEATS)
      transport.turnAway({ code: "late", why: `node ${JSON.stringify(self)} hears no leader` });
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
      consider();
    },
    follow: (state) => {
      if (idle > 0 && core.isServing?.(state)) {
        idle = 0;
        consider();
      }
      const now = core.members?.(state);
      if (now === members || now === undefined) return;
      const before = members;
      members = now;
      // Between two steps a node may have left and come back, on another disk.
      const isAnew = ({ id, since }: Member) =>
        before?.every((one) => one.id !== id || one.since !== since);
      for (const member of members)
        if (isAnew(member) && transport.isPeer(member.id)) letGo(member.id);
      for (const { id, address } of members) {
        if (!nodes.includes(id)) nodes.push(id);
        if (id !== self && address !== null) transport.joined(id, parseAddress(address));
      }
      consider();
    },
    beat: (state) => {
      idle = (core.isServing?.(state) ?? true) ? 0 : idle + 1;
      consider();
      for (const peer of Object.keys(transport.peers())) {
        if (members?.every(({ id }) => id !== peer)) letGo(peer);
      }
    },
  };
};
