// Compares one replica with its copies on other nodes.
//
// The leader names a log index: the current one if the log is idle, or else one that is about to be
// reached. Each node captures its state there, hashes it in the background, and tells the others.
// If the state is too large to capture, nodes hash the results of each block of entries instead.
// A node also stores its latest digest, to compare its own replay with it (replay-check.ts).
import { z } from "zod";
import type { NodeId } from "../../runtime/core.ts";
import { defineLimit } from "../../runtime/limit.ts";
import type { Clock } from "../environment.ts";
import { natural } from "../fields.ts";
import { describeAlias, UnsavableStateError } from "../machine/capture.ts";
import { MAX_UNCHUNKED_VALUES, ResultHash, startDigest } from "../machine/digest.ts";
import type { ReplicaObserver } from "../machine/replica.ts";
import { getActiveMachine } from "../machine/versions.ts";
import type { ReplicaView } from "../protocol.ts";
import type { DigestSaver, ReplayCheck } from "./replay-check.ts";

/** Hashes are comparable if both `index` and `scope` are equal. */
export const digestField = z.object({ index: natural, scope: z.string(), hash: z.string() });
export type Digest = z.infer<typeof digestField>;

/** The leader waits this many times the cost of a digest before it asks for the next. */
const IDLE_FACTOR = 50;
const MAX_DIGESTS_PER_NODE = defineLimit("digest.maxDigestsPerNode", 32, { tiny: 1 });
const ENTRIES_PER_BLOCK = defineLimit("digest.entriesPerBlock", 100, { tiny: 2 });

type Reporter = Pick<ReplicaObserver, "reportUnsavable" | "warnOnce">;

interface Job extends Omit<Digest, "hash"> {
  readonly work: Iterator<void, string>;
  readonly save: DigestSaver | undefined;
  costMs: number;
}

export class Comparison {
  readonly #view: ReplicaView;
  readonly #self: NodeId;
  readonly #reporter: Reporter;
  readonly #clock: Clock;
  readonly #replay: ReplayCheck | undefined;
  /** The latest digests of each node, including this one, oldest first. */
  readonly #digests = new Map<NodeId, Digest[]>();
  /** The state has not changed since this index. */
  #changedAt = Number.POSITIVE_INFINITY;
  #indexAtLastTick = -1;
  #nextDigestAt = 0;
  #job: Job | undefined;
  #capturedPosition: string | undefined;
  #isTooLarge = false;
  /** The results of the block from `first` to `end`, if this node has seen all of them. */
  #block: { readonly first: number; readonly end: number; readonly hash: ResultHash } | undefined;
  /** The index at which the leader wants a digest. */
  wanted: number | undefined;
  /** For each peer whose latest comparable digest differs from this node's, its index. */
  readonly mismatches = new Map<NodeId, number>();
  /** Set for good once this node's state is known to be the wrong one. */
  divergedAt: number | undefined;

  constructor(
    view: ReplicaView,
    self: NodeId,
    reporter: Reporter,
    clock: Clock,
    replay?: ReplayCheck,
  ) {
    this.#replay = replay;
    this.#clock = clock;
    this.#view = view;
    this.#self = self;
    this.#reporter = reporter;
  }

  get latest(): Digest | undefined {
    return this.#digests.get(this.#self)?.at(-1);
  }

  get isWorking(): boolean {
    return this.#job !== undefined;
  }

  /** Call this before a command at `index` changes the state. */
  beforeChange(index: number): void {
    if (this.wanted !== undefined && this.wanted < index) this.#capture(this.wanted);
    if (this.#isTooLarge) this.#enterBlock(index);
    this.#changedAt = index;
  }

  afterChange(result: unknown): void {
    this.#block?.hash.add(result);
  }

  #enterBlock(index: number): void {
    const end = Math.ceil(index / ENTRIES_PER_BLOCK.value) * ENTRIES_PER_BLOCK.value;
    if (this.#block?.end === end) return;
    this.#finishBlock();
    if (this.#changedAt <= end - ENTRIES_PER_BLOCK.value)
      this.#block = { first: index, end, hash: new ResultHash() };
  }

  #finishBlock(): void {
    if (this.#block === undefined) return;
    const { first, end: index, hash: results } = this.#block;
    const epoch = this.#view.epochAt?.(index) ?? 0;
    this.#block = undefined;
    if (epoch < 0) return;
    const hash = results.finish();
    this.record(this.#self, { index, scope: `${epoch} results`, hash });
    this.#replay?.prepareSave("results", first)?.(hash);
  }

  /** A snapshot has replaced the state, which has no known index until the step is over. */
  restored(): void {
    this.#block = undefined;
    this.#changedAt = Number.POSITIVE_INFINITY;
  }

  /** Captures the state if the log has reached the wanted index. Call it between steps. */
  captureIfDue(): void {
    const index = this.#view.index();
    this.#changedAt = Math.min(this.#changedAt, index);
    if (this.wanted !== undefined && this.wanted <= index) this.#capture(this.wanted);
  }

  /** On the leader, chooses the next index. */
  tick(): void {
    const index = this.#view.index();
    const progress = this.#indexAtLastTick < 0 ? 0 : index - this.#indexAtLastTick;
    this.#indexAtLastTick = index;
    if (this.#view.isLeader() && !this.isWorking && this.#clock.monotonicMs() >= this.#nextDigestAt)
      this.wanted = index + Math.max(0, Math.ceil(progress / 2));
    this.captureIfDue();
  }

  #capture(index: number): void {
    if (index < this.#changedAt || this.isWorking || this.#isTooLarge) return;
    const { state, machine, epochAt, holders } = this.#view;
    const epoch = epochAt?.(index) ?? 0;
    const position = `${index} ${epoch}`;
    if (position === this.#capturedPosition || epoch < 0) return;
    if (holders?.().includes(this.#self) === false) return;
    this.#capturedPosition = position;
    const active = getActiveMachine(state, machine);
    const startedAt = this.#clock.monotonicMs();
    this.#catchUnsavable(() => {
      const started = startDigest(active, state.machine);
      if (started === undefined) return this.#giveUp();
      const { work, aliases } = started;
      if (aliases.length > 0) this.#reporter.warnOnce("alias", describeAlias(active, aliases[0]));
      const form = active.chunks ? "chunks" : "whole";
      const scope = `${epoch} ${active.version ?? 1} ${form}`;
      const save = this.#replay?.prepareSave(form);
      this.#job = { index, scope, work, save, costMs: this.#clock.monotonicMs() - startedAt };
    });
  }

  #giveUp(): void {
    this.#isTooLarge = true;
    this.#reporter.warnOnce(
      "size",
      `${this.#view.machine.name}: the state has more than ${MAX_UNCHUNKED_VALUES.value} values, so only the results of its commands are compared with other nodes, and snapshots pause this node. Give the state machine \`chunks\`.`,
    );
  }

  /** Hashes until `deadline`. Returns true if that has finished a digest. */
  work(deadline: number): boolean {
    const job = this.#job;
    if (job === undefined) return false;
    const startedAt = this.#clock.monotonicMs();
    let hash: string | undefined;
    this.#catchUnsavable(() => {
      let next = job.work.next();
      while (next.done !== true && this.#clock.monotonicMs() < deadline) next = job.work.next();
      if (next.done === true) hash = next.value;
    });
    job.costMs += this.#clock.monotonicMs() - startedAt;
    this.#nextDigestAt = this.#clock.monotonicMs() + IDLE_FACTOR * job.costMs;
    if (hash === undefined) return false;
    this.#job = undefined;
    this.#reporter.reportUnsavable(undefined);
    this.record(this.#self, { index: job.index, scope: job.scope, hash });
    job.save?.(hash);
    return true;
  }

  #catchUnsavable(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (!(error instanceof UnsavableStateError)) throw error;
      this.#job = undefined;
      this.#reporter.reportUnsavable(error.message);
    }
  }

  /** Records a node's digest. It replaces one at the same position, since a peer may be repaired. */
  record(node: NodeId, digest: Digest): void {
    const others = (this.#digests.get(node) ?? []).filter((old) => !isComparable(old, digest));
    this.#digests.set(node, [...others, digest].slice(-MAX_DIGESTS_PER_NODE.value));
  }

  /** Updates `mismatches` and `divergedAt`. */
  compare(members: readonly NodeId[]): void {
    for (const node of this.#digests.keys())
      if (node !== this.#self && !members.includes(node)) {
        this.#digests.delete(node);
        this.mismatches.delete(node);
      }
    const holders = this.#view.holders?.();
    const voters = this.#view.voters?.() ?? members;
    for (const own of this.#digests.get(this.#self) ?? []) {
      const votes = new Map<string, NodeId[]>();
      for (const [node, digests] of this.#digests) {
        const { hash } = digests.find((digest) => isComparable(digest, own)) ?? {};
        if (hash === undefined) continue;
        if (hash === own.hash) this.mismatches.delete(node);
        else {
          this.mismatches.set(node, own.index);
          votes.set(hash, [...(votes.get(hash) ?? []), node]);
        }
      }
      // With a primary and a backup there is no majority, and clients have seen the primary's state.
      const outvotes = (nodes: readonly NodeId[]): boolean =>
        holders === undefined
          ? nodes.filter((node) => voters.includes(node)).length > voters.length / 2
          : nodes.includes(holders[0]);
      if ([...votes.values()].some(outvotes)) this.divergedAt ??= own.index;
    }
  }
}

const isComparable = (a: Digest, b: Digest): boolean => a.index === b.index && a.scope === b.scope;
