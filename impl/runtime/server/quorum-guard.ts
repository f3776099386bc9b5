// Refuses quorums with which a read could miss an acknowledged write.
//
// Three nodes run with `read: 2, write: 2`, and a write reaches only a and b. After a restart with
// `read: 1, write: 3`, c answers a read alone, with the old value. Each pair overlaps, but the new
// reads do not overlap the old writes. So a node saves the smallest `write` that was in use since it
// last caught up with all its peers, and starts only with a `read` that overlaps it. A restarted
// node also compares its quorums with those of the peers that are running.
//
// Quorums that do not overlap each other promise nothing, so their writes are not protected.

import { join } from "node:path";
import type { NodeId, Protocol } from "../core.ts";
import type { SharedSettings } from "../identity/hello.ts";
import type { NodeOptions, QuorumOptions, RunningNode } from "./running-node.ts";
import { readSettings, SettingsError, writeSettings } from "./settings.ts";

const QUORUMS_FILE = ".quorums.json";
const MANUAL = '"Change the quorums" in reference/services/quorum-store.md';

interface Quorums {
  readonly read: number;
  readonly write: number;
}

/** Checks the quorums, starts the node, and keeps its record up to date while it runs. */
export const startWithQuorumGuard = async <P extends Protocol>(
  options: NodeOptions<P>,
  quorums: QuorumOptions<P>,
  start: (options: NodeOptions<P>) => Promise<RunningNode<P>>,
): Promise<RunningNode<P>> => {
  const guard = new QuorumGuard(options.data, quorums);
  guard.requireOverlapWithPast();
  let started: RunningNode<P> | undefined;
  // Only the holder of the folder's lock may write to it.
  let isOpen = false;
  const onEvent: typeof options.onEvent = (event) => {
    options.onEvent?.(event);
    if (event.kind === "stopping" || event.kind === "failed") isOpen = false;
    try {
      if (event.kind === "opened") {
        isOpen = true;
        guard.isFounder = event.isNew && !options.replace;
        // A node that finds its log outdated goes on with an empty folder.
        guard.load(event.isNew);
      } else if (isOpen && started !== undefined) guard.save(started);
    } catch (error) {
      isOpen = false;
      options.onEvent?.({ kind: "machine", level: "warning", text: `${QUORUMS_FILE}: ${error}` });
    }
  };
  const node = await start({
    ...options,
    onEvent,
    onPeerSettings: (peer, settings) => guard.notePeer(peer, settings),
  });
  try {
    guard.requireOverlapWithPeers();
    if (isOpen) guard.save(node);
  } catch (error) {
    await node.stop();
    throw error;
  }
  started = node;
  return node;
};

class QuorumGuard<P extends Protocol> {
  /** Whether the node is in its first run, and replaces no other. */
  isFounder = false;
  /** The quorums with which each peer first connected. */
  readonly #firstQuorums = new Map<NodeId, Quorums>();
  readonly #data: string;
  readonly #own: QuorumOptions<P>;
  /** The smallest protected `write` since the last catch-up, as the file has it. */
  #saved = 0;
  #hasFile = false;
  /** The same during this run, at this node or at a peer. */
  #smallestWrite: number;
  #hasCaughtUp = false;
  #hasCompatiblePeer = false;
  #conflict: (Quorums & { readonly peer: NodeId }) | undefined;

  constructor(data: string, own: QuorumOptions<P>) {
    this.#data = data;
    this.#own = own;
    // Every read overlaps a write to all nodes, so that value restricts nothing.
    this.#smallestWrite = this.#overlap(own.read, own.write) ? own.write : own.nodeCount;
    this.load(false);
  }

  /**
   * Earlier releases saved no quorums. The first start on such a folder has to trust that its `read`
   * overlaps all past writes. It trusts no more than that, so a smaller one needs a catch-up.
   */
  load(isNew: boolean): void {
    const { read, write, nodeCount } = this.#own;
    const saved = readSettings(join(this.#data, QUORUMS_FILE));
    const assumed = isNew || !this.#overlap(read, write) ? nodeCount : nodeCount + 1 - read;
    this.#hasFile = saved !== undefined;
    this.#saved = Number(saved?.smallestWrite ?? assumed);
  }

  #overlap(read: number, write: number): boolean {
    return read + write > this.#own.nodeCount;
  }

  requireOverlapWithPast(): void {
    const { read, write, nodeCount } = this.#own;
    if (this.#overlap(read, this.#saved)) return;
    const safeRead = nodeCount + 1 - this.#saved;
    const safeWrite = Math.max(write, nodeCount + 1 - read);
    throw new SettingsError(
      `read: ${read} could miss a write that only ${this.#saved} of the ${nodeCount} nodes stored, and the node in ${this.#data} has not caught up since such writes were allowed. ` +
        `First start all nodes with read ${safeRead} and write ${safeWrite}, then restart each once more and let it catch up. See ${MANUAL}.`,
      "--read",
    );
  }

  notePeer(peer: NodeId, { read, write }: SharedSettings = {}): void {
    const own = this.#own;
    const first = this.#firstQuorums.get(peer) ?? { read, write };
    this.#firstQuorums.set(peer, first);
    const isFounding = this.isFounder && first.read === read && first.write === write;
    if (!this.#overlap(read, write) || !this.#overlap(own.read, own.write)) return;
    if (this.#overlap(own.read, write) && this.#overlap(read, own.write)) {
      this.#hasCompatiblePeer = true;
      this.#smallestWrite = Math.min(this.#smallestWrite, write);
    } else if (isFounding) {
      // The founders' quorums have never overlapped. They raise an alarm, and the operator may then
      // restart this node with the peer's values.
      this.#smallestWrite = Math.max(this.#smallestWrite, write);
    } else this.#conflict = { peer, read, write };
  }

  /** If the peers disagree with each other, this node is not the one to blame. */
  requireOverlapWithPeers(): void {
    if (this.#conflict === undefined || this.#hasCompatiblePeer) return;
    const [own, { peer, read, write }] = [this.#own, this.#conflict];
    const option = this.#overlap(own.read, write) ? "write" : "read";
    throw new SettingsError(
      `${option}: node ${peer} runs with read ${read} and write ${write}, and this node has read ${own.read} and write ${own.write}, so one could miss the other's writes. ` +
        `Start this node with the values of ${peer}, or see ${MANUAL}.`,
      `--${option}`,
    );
  }

  /** Runs after every step of the node, and writes the file only if its number changes. */
  save(node: RunningNode<P>): void {
    if (this.#hasFile && this.#saved === this.#smallestWrite) return;
    this.#hasCaughtUp ||= this.#own.hasCaughtUp(node.state);
    const smallestWrite = this.#hasCaughtUp
      ? this.#smallestWrite
      : Math.min(this.#saved, this.#smallestWrite);
    if (this.#hasFile && smallestWrite === this.#saved) return;
    writeSettings(join(this.#data, QUORUMS_FILE), { smallestWrite: String(smallestWrite) });
    this.#saved = smallestWrite;
    this.#hasFile = true;
  }
}
