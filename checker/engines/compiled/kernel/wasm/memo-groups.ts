// All memos of a module, and what answers when one of them has no entry.

import type { Model } from "../../../../model/definition/model.ts";
import type { InternedStep } from "../../memo/action-instances.ts";
import { countBits, countCommonBits, unionMasks } from "../../memo/bit-masks.ts";
import type { MemoizedActions } from "../../memo/memoized-actions.ts";
import { type PredicateQuery, STEP_WORD } from "../../memo/memoized-predicates.ts";
import { BEFORE, CURRENT } from "../../state/encoding/words.ts";
import type { KernelQueries } from "../queries.ts";
import type { Tuning } from "../tuning.ts";
import type { WasmHeap } from "./instance.ts";
import { type KeyKind, type ReadMasks, WasmMemo } from "./memo.ts";
import { ANSWER, keyWord, LIST, MEMO, type MemoryLayout } from "./memory-layout.ts";
import {
  createInstanceResolver,
  createPredicateResolver,
  type MissResolver,
} from "./miss-resolvers.ts";
import { type PositionedInstance, StepRecords } from "./step-records.ts";

// Which recipes or properties share a memo. Fewer memos are fewer look-ups, but a memo that reads more has more keys to learn.

/** So many bits have few values, whatever they mean. */
const FEW_BITS = 12;
/** A member is compared with so many groups, the latest ones: there can be thousands. */
const MAX_COMPARED_GROUPS = 64;

/** Each member joins the group to whose bits it adds least, if it adds at most this share of its own. The widest come first. */
export const groupByReads = <T>(
  members: readonly T[],
  readsOf: (member: T) => ReadMasks,
  mostAdded: number,
): T[][] => {
  const groups: { members: T[]; reads: ReadMasks; size: number }[] = [];
  const sized = members.map((member) => {
    const reads = readsOf(member);
    return { member, reads, size: countBits(reads) };
  });
  for (const { member, reads, size } of sized.sort((one, other) => other.size - one.size)) {
    let best: (typeof groups)[number] | undefined;
    let least = Number.POSITIVE_INFINITY;
    for (const group of groups.slice(-MAX_COMPARED_GROUPS)) {
      const added = size - countCommonBits(reads, group.reads);
      if (added <= least && (added <= mostAdded * size || group.size + added <= FEW_BITS))
        [best, least] = [group, added];
    }
    if (best === undefined) groups.push({ members: [member], reads, size });
    else {
      best.members.push(member);
      best.reads = unionMasks(best.reads, reads);
      best.size += least;
    }
  }
  return groups.map((group) => group.members);
};

interface MemoGroup<T = unknown> {
  readonly memo: WasmMemo;
  readonly resolver: MissResolver<T>;
  readonly members: readonly T[];
  /** Where the list of memos that it is in begins. */
  readonly list: number;
  /** What its misses have cost since so many states were expanded. */
  missCost: number;
  since: number;
}

/** A memo is judged when its misses have cost so many questions. It fails if that took fewer states than this for each question. */
const DEFAULT_REVIEW_COST = 16_384;
const MIN_STATES_PER_LOOKUP = 2;
/** A smaller table mostly lies in the cache. */
const DEFAULT_ROWS_FROM_BYTES = 2 ** 22;

const PROPERTY_LISTS = [LIST.steps, LIST.inside, LIST.outside, LIST.terminal];

/** The module numbers the messages of an ordered network queue by queue. */
const toMessageRank = (network: MemoryLayout["networks"][number], number: number): number => {
  if (network.kind === "slots") return number;
  const [size] = network.encoding.codec.sizes;
  return network.encoding.toRank(Math.floor(number / size), number % size);
};

export class WasmMemos {
  readonly #heap: WasmHeap;
  readonly #plan: MemoryLayout;
  readonly #ways: MemoizedActions["instances"];
  readonly #steps: StepRecords;
  readonly #roots: MissResolver<PositionedInstance>;
  readonly #groups: MemoGroup[] = [];
  readonly #onTrial = new Set<MemoGroup>();
  readonly #trial: number;
  readonly #narrowBits: number;
  readonly #rowsFrom: number;
  #expanded = 0;
  /** What misses have cost, in questions: look-ups of a recipe or a property in JavaScript. */
  missCost = 0;

  constructor(
    heap: WasmHeap,
    plan: MemoryLayout,
    model: Model,
    ways: MemoizedActions["instances"],
    pace: Tuning,
  ) {
    this.#trial = pace.memoReviewCost ?? DEFAULT_REVIEW_COST;
    this.#narrowBits = pace.narrowBits ?? 0;
    this.#rowsFrom = pace.rowsFromBytes ?? DEFAULT_ROWS_FROM_BYTES;
    this.#heap = heap;
    this.#plan = plan;
    this.#ways = ways;
    heap.clear();
    for (const list of Object.values(LIST)) heap.write(list, 0);
    this.#steps = new StepRecords(heap, plan, model);
    this.#roots = createInstanceResolver(this.#steps, "drawn");
    const listed = ways.flatMap((way, action) =>
      way && "listed" in way
        ? way.listed.map((root, i) => ({
            instance: root,
            position: plan.firstPosition[action] + i,
            stride: 0,
          }))
        : [],
    );
    this.#addGrouped(LIST.listed, createInstanceResolver(this.#steps, "listed"), listed);
    for (const network of plan.networks.toReversed())
      this.#add(LIST.drawn, this.#messagesOf(network), [network]);
  }

  /** Adds the memos of properties and bounds. */
  addPredicates({ allow, steps, within, outside, terminal }: KernelQueries): void {
    for (const bound of allow.toReversed())
      this.#add(LIST.allow, this.#predicates("step", ANSWER.fails), [bound]);
    for (const bound of within.toReversed())
      this.#add(LIST.within, this.#predicates("state", ANSWER.fails), [bound]);
    this.#addGrouped(LIST.steps, this.#predicates("step"), steps);
    this.#addGrouped(LIST.outside, this.#predicates("state"), outside);
    this.#add(LIST.terminal, this.#predicates("state"), [terminal]);
  }

  /** Replaces what is asked of states within the bounds. */
  setInsideQueries(questions: readonly PredicateQuery[]): void {
    this.#heap.write(LIST.inside, 0);
    this.#addGrouped(LIST.inside, this.#predicates("state"), questions);
  }

  /** The steps that the module knows, by their tags. */
  get steps(): readonly InternedStep[] {
    return this.#steps.byTag;
  }

  /** Runs the module with no property to look up. */
  withoutProperties<T>(run: () => T): T {
    const firsts = PROPERTY_LISTS.map((list) => this.#heap.ints[list >> 2]);
    for (const list of PROPERTY_LISTS) this.#heap.write(list, 0);
    try {
      return run();
    } finally {
      for (const [i, list] of PROPERTY_LISTS.entries()) this.#heap.write(list, firsts[i]);
    }
  }

  /** Answers for the key at hand. */
  miss(number: number, entry: number): number {
    const group = this.#groups[number];
    const { memo, resolver: kind, members } = group;
    const { ints } = this.#heap;
    const { at, words, lanes } = this.#plan;
    for (let i = 0; i < words; i++) CURRENT[i] = ints[(at.key >> 2) + i];
    if (kind.key === "step")
      for (let i = 0; i < words; i++) BEFORE[i] = ints[(at.key >> 2) + 2 * lanes + i];
    const answer = kind.answer(members, memo);
    if (answer === ANSWER.unknown) return answer;
    if (memo.isTree) memo.keepInTree(kind.pathOf?.(members[0]), answer);
    else memo.keep(entry, answer);
    if (group.list === LIST.steps) memo.addRows(this.#rowsFrom);
    const cost = kind.costOf(members, memo);
    this.missCost += cost;
    group.missCost += cost;
    if (group.missCost >= this.#trial) this.#onTrial.add(group);
    return answer;
  }

  /** After the module has expanded so many more states: splits the groups that miss too often, down to single trees. */
  review(expanded: number): void {
    this.#expanded += expanded;
    for (const group of this.#onTrial) {
      const { memo, resolver: kind, members, missCost: asked, since } = group;
      [group.missCost, group.since] = [0, this.#expanded];
      // A predicate may have outgrown its tree meanwhile.
      if (memo.isTree && !kind.canLeaveTable?.(members[0])) memo.becomeTable();
      if (memo.isTree || asked * MIN_STATES_PER_LOOKUP <= this.#expanded - since) continue;
      if (members.length > 1) this.#split(group);
      else if (memo.bitsRead > this.#narrowBits && kind.canLeaveTable?.(members[0]))
        memo.becomeTree();
    }
    this.#onTrial.clear();
  }

  #split({ memo, resolver: kind, members, list }: MemoGroup): void {
    const { ints } = this.#heap;
    let link = list;
    while (ints[link >> 2] !== memo.address) link = ints[link >> 2] + MEMO.next;
    this.#heap.write(link, ints[(memo.address + MEMO.next) >> 2]);
    const ordered = groupByReads(members, kind.readsOf, 0);
    const parts = ordered.length > 1 ? ordered : ordered[0].map((member) => [member]);
    const half = parts.length >> 1;
    for (const part of [parts.slice(0, half), parts.slice(half)])
      this.#add(list, kind, part.flat());
  }

  #addGrouped<T>(list: number, kind: MissResolver<T>, members: readonly T[]): void {
    for (const group of groupByReads(members, kind.readsOf, 0.5)) this.#add(list, kind, group);
  }

  /** Puts a memo at the front of a list. */
  #add<T>(list: number, kind: MissResolver<T>, members: readonly T[]): void {
    const memo = new WasmMemo(this.#heap, this.#plan, kind.key, this.#groups.length);
    this.#groups.push({ memo, resolver: kind, members, list, missCost: 0, since: this.#expanded });
    this.#heap.write(memo.address + MEMO.next, this.#heap.ints[list >> 2]);
    this.#heap.write(list, memo.address);
  }

  /** The answer for a message is where the list of its memos begins. */
  #messagesOf(network: MemoryLayout["networks"][number]): MissResolver<unknown> {
    const lists = new Map<number, number>();
    return {
      key: "message",
      readsOf: () => new Map(),
      costOf: () => 1,
      answer: (_, memo) => {
        const rank = toMessageRank(network, CURRENT[0] - 1);
        memo.dependsOn(-1, 0);
        if (!lists.has(rank)) {
          const list = this.#heap.allocate(8);
          this.#addGrouped(list, this.#roots, this.#drawing(network, rank));
          lists.set(rank, list);
        }
        return lists.get(rank)!;
      },
    };
  }

  #drawing(network: MemoryLayout["networks"][number], rank: number): PositionedInstance[] {
    return this.#ways.flatMap((way, action) => {
      if (way === undefined || !("receiving" in way)) return [];
      const { part: place, first, end, maxMessages: most, after, forMessage: of } = way.receiving;
      if (place !== network || rank < first || rank >= end) return [];
      const positionOf = (i: number) =>
        this.#plan.firstPosition[action] + Math.floor(i / after) * most * after + (i % after);
      return of(rank).map((root, i) => ({
        instance: root,
        position: positionOf(i),
        stride: after,
      }));
    });
  }

  #predicates(key: KeyKind, ifFalse: number = ANSWER.unknown): MissResolver<PredicateQuery> {
    const tag = (this.#plan.at.key >> 2) + keyWord(this.#plan, STEP_WORD);
    return createPredicateResolver(key, ifFalse, () =>
      key === "step" ? this.#steps.byTag[this.#heap.ints[tag]] : undefined,
    );
  }
}
