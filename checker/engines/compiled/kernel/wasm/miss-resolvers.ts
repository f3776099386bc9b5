// How JavaScript answers for the members of a memo, from their decision trees.

import type { ActionInstance, InternedStep } from "../../memo/action-instances.ts";
import { type PredicateQuery, STEP_WORD } from "../../memo/memoized-predicates.ts";
import { CURRENT } from "../../state/encoding/words.ts";
import type { KeyKind, ReadMasks, ReadPath, WasmMemo } from "./memo.ts";
import { ANSWER } from "./memory-layout.ts";
import type { PositionedInstance, StepRecords } from "./step-records.ts";

export interface MissResolver<T> {
  readonly key: KeyKind;
  readsOf(member: T): ReadMasks;
  /** Answers for the words at hand, and tells the memo what the answer depends on. */
  answer(members: readonly T[], memo: WasmMemo): number;
  canLeaveTable?(member: T): boolean;
  /** The way to the last answer. */
  pathOf?(member: T): ReadPath | undefined;
  /** What an answer costs beyond a search without WebAssembly, in questions. */
  costOf(members: readonly T[], memo: WasmMemo): number;
}

/** A call from the module, and a traced run of a predicate, cost about so many questions. */
const CALL_COST = 3;
const TRACED_RUN_COST = 40;

const isAbsent = ({ word, bit }: ActionInstance["present"][number]): boolean =>
  (CURRENT[word] & bit) === 0;

/** No recipe runs here: what its tree does not know is learnt, and verified, when JavaScript expands the state. */
export const createInstanceResolver = (
  records: StepRecords,
  way: "listed" | "drawn",
): MissResolver<PositionedInstance> => ({
  key: "state",
  readsOf: ({ instance: { tree, present } }) =>
    present.reduce(
      (reads, { word, bit }) => reads.set(word, (reads.get(word) ?? 0) | bit),
      new Map(tree.reads),
    ),
  answer: (members, memo) => {
    let steps: number = ANSWER.noSteps;
    for (const placed of members) {
      const { tree, present } = placed.instance;
      for (const { word, bit } of present) memo.dependsOn(bit, word);
      if (present.some(isAbsent)) continue;
      let node = tree.root;
      for (; node?.kind === "branch"; node = node.next(node.valueIn(CURRENT)))
        memo.dependsOn(node.mask, node.word);
      if (node?.isEnabled) steps = records.prepend(placed, node, steps);
      if (node === undefined || steps === ANSWER.unknown) return ANSWER.unknown;
    }
    return way === "listed" ? records.enabled(steps) : steps;
  },
  costOf: (members) => CALL_COST + members.length,
  canLeaveTable: () => true,
  pathOf: ({ instance: { tree, present } }) => [
    ...present.map(({ word, bit }) => ({ word, mask: bit })),
    ...(present.some(isAbsent) ? [] : tree.path(CURRENT)!),
  ],
});

/** A predicate of steps that fits neither a table nor a tree is run at every step, as it would be without WebAssembly. */
const isUntraced = ([question]: readonly PredicateQuery[], memo: WasmMemo): boolean =>
  memo.isTree && question.holdsUntraced !== undefined && question.isBroad!();

/** The members hold together, or the answer is `ifFalse`. */
export const createPredicateResolver = (
  key: KeyKind,
  ifFalse: number,
  stepAtHand: () => InternedStep | undefined,
): MissResolver<PredicateQuery> => ({
  key,
  readsOf: ({ reads }) => reads,
  answer: (members, memo) => {
    const step = stepAtHand();
    if (isUntraced(members, memo)) {
      // So no step is skipped as being like another.
      memo.dependsOn(-1, STEP_WORD);
      return members[0].holdsUntraced!(step!) ? ANSWER.holds : ifFalse;
    }
    for (const question of members) {
      const holds = question.holds(step);
      question.reads.forEach(memo.dependsOn);
      if (!holds) return ifFalse;
    }
    return ANSWER.holds;
  },
  canLeaveTable: ({ isBroad, holdsUntraced: untraced }) =>
    isBroad !== undefined && (untraced !== undefined || !isBroad()),
  pathOf: (question) => question.path?.(stepAtHand()),
  costOf: (members, memo) =>
    isUntraced(members, memo)
      ? 0
      : members.reduce(
          (sum, question) => sum + (question.isBroad?.() ? TRACED_RUN_COST : 1),
          CALL_COST,
        ),
});
