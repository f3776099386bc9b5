// Raises an alarm if a node that replaces a lost disk stops making progress.
//
// Such a node catches up from its peers, and waits for as long as one of them is down or is catching
// up too. For example, the volumes of a, b and c are restored from snapshots of different moments.
// The logs of a and b are older than c remembers, so both set theirs aside. Each then waits for the
// other, and the cluster never serves. A large catch-up may rightly take hours, so its length is no
// sign of that. The watch looks at the position that the protocol reports instead.
import type { NodeId } from "../core.ts";

const MAX_STALL_SECONDS = 10;

/** Multi-Paxos waits once before it asks for a snapshot, and again before it joins. One is spare. */
const MAX_STALL_INTERVALS = 3;

/** What a node knows about its catch-up at one heartbeat. */
export interface CatchUpSample {
  /** The protocol's `catchUpPosition`, which is undefined once the node has caught up. */
  readonly position: string | undefined;
  readonly unreachable: readonly NodeId[];
  /** Whether a message is still arriving. On a slow link, a single batch of keys can take minutes. */
  readonly isReceiving: boolean;
}

export class CatchUpWatch {
  readonly #beatMs: number;
  readonly #intervalMs: number;
  #position: string | undefined;
  #unreachable: readonly NodeId[] = [];
  /** The watch counts beats and not time, because a process that was suspended has not stalled. */
  #stalledBeats = 0;

  /** `intervalMs` is the protocol's `catchUpIntervalMs`. */
  constructor(beatMs: number, intervalMs = 0) {
    this.#intervalMs = intervalMs;
    this.#beatMs = beatMs;
  }

  noteBeat({ position, unreachable, isReceiving }: CatchUpSample): void {
    // When the last missing peer returns, the node needs a moment to ask it again.
    const haveAllReturned = this.#unreachable.length > 0 && unreachable.length === 0;
    const isStalled = position !== undefined && position === this.#position && !haveAllReturned;
    if (!isStalled) this.#stalledBeats = 0;
    else if (!isReceiving) this.#stalledBeats++;
    this.#position = position;
    this.#unreachable = unreachable;
  }

  findAlarm(): string | undefined {
    // No timer of the protocol explains a peer that is down.
    const waitMs = this.#unreachable.length > 0 ? 0 : MAX_STALL_INTERVALS * this.#intervalMs;
    const seconds = Math.max(MAX_STALL_SECONDS, Math.ceil(waitMs / 1_000));
    if (this.#stalledBeats * this.#beatMs < seconds * 1_000) return undefined;
    return `this node is catching up, but has made no progress for at least ${seconds} seconds. ${this.#explain()}`;
  }

  #explain(): string {
    if (this.#unreachable.length > 0)
      return `It cannot reach ${this.#unreachable.toSorted().join(", ")}. Start all other nodes, and check their addresses`;
    return (
      "It reaches all other nodes, so one of them is probably catching up too, and each waits for the other. " +
      "That happens if several nodes are replaced at once, or start on snapshots of different moments. " +
      "Keep all folders, and see how-to/replace-a-disk.md in the manual"
    );
  }
}
