// Compares the settings that all nodes of a cluster must share with those that a peer announces.
// A peer that differs is still accepted, so that the settings can be changed one node at a time.
import type { NodeId } from "../core.ts";
import type { SharedSettings } from "./hello.ts";

export class PeerSettings {
  readonly #own: SharedSettings;
  readonly #nodeCount: number;
  readonly #alarms = new Map<NodeId, string>();

  constructor(own: SharedSettings | undefined, nodeCount: number) {
    this.#nodeCount = nodeCount;
    this.#own = own ?? {};
  }

  /** Notes the settings of a peer that has connected. Returns an alarm if there is a new one. */
  compare(peer: NodeId, other: SharedSettings = {}): string | undefined {
    const names = Object.keys(this.#own).filter(
      (name) => name in other && other[name] !== this.#own[name],
    );
    if (names.length === 0) {
      this.#alarms.delete(peer);
      return undefined;
    }
    const format = (settings: SharedSettings) =>
      names.map((name) => `${name} ${settings[name]}`).join(" and ");
    const consequence = this.#doQuorumsOverlap(other)
      ? "their quorums overlap, as they do during a change of quorums. Finish it, so that all nodes have the same settings"
      : "acknowledged writes can be lost until all nodes are restarted with the same settings";
    const alarm = `node ${peer} has ${format(other)}, but this node has ${format(this.#own)}; ${consequence}`;
    const isNew = this.#alarms.get(peer) !== alarm;
    this.#alarms.set(peer, alarm);
    return isNew ? alarm : undefined;
  }

  /** Whether the settings are quorums, and each read of either node meets each write of either. */
  #doQuorumsOverlap(other: SharedSettings): boolean {
    const own = this.#own;
    if (!("read" in own && "write" in own)) return false;
    return Math.min(own.read, other.read) + Math.min(own.write, other.write) > this.#nodeCount;
  }

  /** Returns an alarm for each peer that differed when it last connected. */
  listAlarms(): string[] {
    return [...this.#alarms.values()];
  }
}
