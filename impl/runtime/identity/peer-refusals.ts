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

  constructor(beatMs: number) {
    this.#beatMs = beatMs;
  }

  /** Notes the outcome of a call to a peer. */
  record(peer: NodeId, refusal: Refusal | undefined): void {
    if (refusal === undefined || refusal.code === "busy" || refusal.code === "late") {
      this.forget(peer);
      return;
    }
    const earlier = this.#refusals.get(peer);
    const lastAt = performance.now();
    const firstAt = earlier?.code === refusal.code ? earlier.firstAt : lastAt;
    this.#refusals.set(peer, { ...refusal, firstAt, lastAt });
  }

  forget(peer: NodeId): void {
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
