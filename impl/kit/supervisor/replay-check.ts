// Checks that a restart replays the log to the state that the node had before.
//
// Suppose that ten deposits have made a total of 100, and a fee is then added to `apply` without a new
// version. A replay would make the total 90. Comparing with the peers does not reveal that if there
// are none, or if all restart together. So a node stores its latest digest (digest-file.ts), and hashes
// its state again when the replay gets to the same entry. If the two differ, the node stops before
// anything that the step has produced can leave it.
//
// This compares states and not code, so an edit that changes no state starts as usual.
import { z } from "zod";
import type { Lsn } from "../../runtime/core.ts";
import { natural } from "../fields.ts";
import { UnsavableStateError } from "../machine/capture.ts";
import { hashWholeState, ResultHash, startDigest } from "../machine/digest.ts";
import { getActiveMachine } from "../machine/versions.ts";
import type { ReplicaView } from "../protocol.ts";

/** This is a stored format. */
export const storedDigestField = z.object({
  /** The last entry that had changed the state, and what identified it (`epochAt`). */
  index: natural,
  epoch: z.int(),
  /** What was hashed. Results stand in for a state that is too large to be hashed while it serves. */
  of: z.enum(["whole", "chunks", "results"]),
  /** With results: the first entry whose results were hashed. */
  first: natural.optional(),
  hash: z.string(),
});
export type StoredDigest = z.infer<typeof storedDigestField>;

/** Where one replica keeps its latest digest across restarts. */
export interface DigestSlot {
  /** The path of the file, for messages. */
  readonly file: string;
  /** The digest that an earlier run has stored. */
  readonly stored: StoredDigest | undefined;
  save(digest: StoredDigest | undefined): void;
}

/** Keeps the digests of a node's replicas. A simulated node has none. */
export interface DigestStore {
  /** Call this before the log is replayed. `getLsn` says where the log ends, now and later. */
  open(getLsn: () => Lsn): void;
  getSlot(replica: string): DigestSlot;
}

/** Receives a hash once it is finished. */
export type DigestSaver = (hash: string) => void;

export class ReplayCheck {
  readonly #view: ReplicaView;
  readonly #slot: DigestSlot;
  /** The stored digest, until the replay has matched it or cannot get to it any more. */
  #expected: StoredDigest | undefined;
  /** Whether the replay has got past the expected digest, and with what outcome. */
  #outcome: "same" | "different" | "incomparable" | undefined;
  #results: ResultHash | undefined;
  /** The last entry that has changed the state, or -1 if none has since the last snapshot. */
  #index = -1;
  #epoch = 0;
  /** The index at which the state itself was last hashed and stored. */
  #savedIndex = -1;
  #isAbandoned = false;

  constructor(view: ReplicaView, slot: DigestSlot) {
    this.#view = view;
    this.#slot = slot;
    this.#expected = slot.stored;
  }

  /** Whether the replay has yet to get to the stored digest. */
  get isPending(): boolean {
    return this.#expected !== undefined;
  }

  /** Whether the state comes from a replay that may yet turn out to be wrong. */
  get isUnconfirmed(): boolean {
    if (this.#expected === undefined || this.#index < 0) return false;
    this.#compareIfReached(this.#view.index());
    return this.#outcome === undefined || this.#outcome === "different";
  }

  /** Call this before a command at `index` changes the state. */
  beforeChange(index: number): void {
    if (index === this.#index) return;
    if (this.#expected !== undefined) {
      this.#compareIfReached(index - 1);
      if (index === this.#expected.first) this.#results = new ResultHash();
    }
    this.#index = index;
    this.#epoch = this.#view.epochAt?.(index) ?? 0;
  }

  afterChange(result: unknown): void {
    this.#results?.add(result);
  }

  /** A log may begin with obsolete records, so what was replayed before a snapshot does not count. */
  restored(): void {
    this.#index = -1;
    this.#savedIndex = -1;
    this.#outcome = undefined;
    this.#results = undefined;
  }

  /**
   * Call this after the log is replayed, and after each step, before its effects take place.
   * @throws Error if the replay has given another state.
   */
  requireSamePast(): void {
    const expected = this.#expected;
    if (expected === undefined) return;
    this.#compareIfReached(this.#view.index());
    if (this.#outcome === "different") throw new Error(this.#describeDifference(expected));
    // Entries that come from a peer are no replay, and the peers compare the state that they give.
    if (this.#outcome === undefined && this.#view.hasUnappliedEntries?.()) return;
    this.#expected = undefined;
    this.#results = undefined;
  }

  #compareIfReached(appliedIndex: number): void {
    const expected = this.#expected;
    if (expected === undefined || this.#outcome !== undefined || appliedIndex < expected.index)
      return;
    const hash = this.#isReplayOf(expected) ? this.#hashLike(expected) : undefined;
    this.#results = undefined;
    if (hash === undefined) this.#outcome = "incomparable";
    else this.#outcome = hash === expected.hash ? "same" : "different";
    if (this.#outcome === "same" && expected.of !== "results") this.#savedIndex = this.#index;
  }

  /** It is not if a snapshot has passed the digest's entry, or a failover has replaced that. */
  #isReplayOf({ index, epoch }: StoredDigest): boolean {
    if (this.#index < 0) return false;
    return epoch === (this.#index === index ? this.#epoch : (this.#view.epochAt?.(index) ?? 0));
  }

  /** Returns undefined if the machine no longer has the chunks, or a snapshot has some of the results. */
  #hashLike({ of }: StoredDigest): string | undefined {
    if (of === "results") return this.#results?.finish();
    const work = this.#hashState(of);
    let next = work.next();
    while (next.done !== true) next = work.next();
    return next.value;
  }

  /** Yields between slices of the work. Returns undefined for a state that cannot be hashed so. */
  *#hashState(of: "whole" | "chunks"): Generator<void, string | undefined> {
    const { state, machine } = this.#view;
    const active = getActiveMachine(state, machine);
    try {
      if (of === "whole") return hashWholeState(active, state.machine);
      const work = active.chunks && startDigest(active, state.machine)?.work;
      return work && (yield* { [Symbol.iterator]: () => work });
    } catch (error) {
      // The comparison raises an alarm for such a state.
      if (error instanceof UnsavableStateError) return undefined;
      throw error;
    }
  }

  #describeDifference({ index, of }: StoredDigest): string {
    const name = this.#view.name ?? this.#view.machine.name;
    return (
      `${name}: replaying the log up to entry ${index} gives ${of === "results" ? "other results" : "another state"} than before the restart, so this node has stopped. ` +
      "Its state machine was changed without a new version, or is not deterministic. Nothing is lost: start it with the earlier code. " +
      "To change `apply` or `initial`, raise `version`, and keep the earlier machine as `previous`; see how-to/state-machines.md in the manual. " +
      `Only to accept the new state in place of the one that clients have seen, delete ${this.#slot.file}.`
    );
  }

  /**
   * Call this when the present state is captured for a digest, or the results from entry `first` on.
   * Returns undefined if no replay could be compared with it, or the stored one is still needed.
   */
  prepareSave(of: StoredDigest["of"], first?: number): DigestSaver | undefined {
    const [index, epoch] = [this.#index, this.#epoch];
    if (index < 0 || index === this.#savedIndex || this.isPending) return undefined;
    return (hash) => {
      if (this.#isAbandoned) return;
      if (of !== "results" && index === this.#index) this.#savedIndex = index;
      this.#slot.save({ index, epoch, of, ...(first !== undefined && { first }), hash });
    };
  }

  /** Stores a digest of the final state, however large it is. Yields between slices of the work. */
  *saveFinalState(): Generator<void, void> {
    if (this.#index < 0 || this.#isAbandoned) return;
    const { state, machine } = this.#view;
    const of = getActiveMachine(state, machine).chunks ? "chunks" : "whole";
    const save = this.prepareSave(of);
    if (save === undefined) return;
    const hash = yield* this.#hashState(of);
    if (hash !== undefined) save(hash);
  }

  /** The peers have shown that this state is wrong, so a restart with corrected code must differ. */
  abandon(): void {
    if (!this.#isAbandoned) this.#slot.save(undefined);
    this.#isAbandoned = true;
  }
}
