// Remembers why peers refuse this node, so that its status can explain why it does not serve.
import type { NodeId } from "../core.ts";
import type { NodeStatus } from "../status.ts";
import type { Refusal } from "./refusal.ts";

type Peers = NodeStatus["peers"];

/** A peer forgets the disk of a removed member at its next heartbeat. */
const MAX_REMOVAL_BEATS = 2;

export class PeerRefusals {
  readonly #beatMs: number;
  /** Each peer's last refusal, with the times of the first and the last one of that code. */
  readonly #refusals = new Map<NodeId, Refusal & { firstAt: number; lastAt: number }>();
  /** The last words of each peer that gave way (founding.ts). They stay while it is down. */
  readonly #failures = new Map<NodeId, string>();

  constructor(beatMs: number) {
    this.#beatMs = beatMs;
  }

  /** Notes the outcome of a call to a peer. */
  record(peer: NodeId, refusal: Refusal | undefined): void {
    if (refusal?.hasFailed) this.#failures.set(peer, refusal.why);
    if (refusal === undefined || refusal.code === "busy" || refusal.code === "late") {
      this.#refusals.delete(peer);
      return;
    }
    const earlier = this.#refusals.get(peer);
    const lastAt = performance.now();
    const firstAt = earlier?.code === refusal.code ? earlier.firstAt : lastAt;
    this.#refusals.set(peer, { ...refusal, firstAt, lastAt });
  }

  /** Call this when a peer has accepted this node, or has left. */
  forget(peer: NodeId): void {
    this.#failures.delete(peer);
    this.#refusals.delete(peer);
  }

  /** Adds `refusal` to the status of each peer that has one. */
  annotate(peers: Peers): Peers {
    const entries = Object.entries(peers).map(([peer, status]) => {
      const refusal = this.#refusals.get(peer)?.why;
      return [peer, refusal === undefined ? status : { ...status, refusal }];
    });
    return Object.fromEntries(entries);
  }

  /**
   * A member that this node has met has no reason to refuse it as unknown, unless one of them runs on
   * the wrong folder or was removed. So one such peer is enough for an alarm.
   */
  findEmptyFolderAlarm(isFellowMember: (peer: NodeId) => boolean): string | undefined {
    for (const [peer, { code, why }] of this.#refusals)
      if (code === "unknown-node" && isFellowMember(peer))
        return `${this.#formatAlarm(why)}. Unless this node was removed, ${peer} runs a second cluster on another folder: stop ${peer}, and check that its volume is mounted`;
    for (const [peer, why] of this.#failures) if (isFellowMember(peer)) return why;
    return undefined;
  }

  /** One peer that refuses may itself be wrong or lag, so the alarm needs more of them than accept. */
  findAlarm(connectedCount: number): string | undefined {
    if (this.#refusals.size <= connectedCount) return undefined;
    const [{ why }] = this.#refusals.values();
    return this.#formatAlarm(why);
  }

  /** Peers refuse a new node until it is added. That needs an alarm only if its name is taken. */
  findJoiningAlarm(self: NodeId): string | undefined {
    const refusals = [...this.#refusals.values()];
    const isLasting = refusals.some(
      ({ firstAt, lastAt }) => lastAt - firstAt > MAX_REMOVAL_BEATS * this.#beatMs,
    );
    if (!isLasting || !refusals.every(({ forgot }) => forgot)) return undefined;
    return this.#formatAlarm(
      `${self} is still a member, with another disk. If that folder exists, start this node on it. ` +
        `If it is lost, join under a new name, and remove ${self} with remove-member`,
    );
  }

  #formatAlarm(why: string): string {
    return `this node is refused by ${[...this.#refusals.keys()].sort().join(", ")}: ${why}`;
  }
}
