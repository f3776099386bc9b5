import { MAX_WORDS } from "../state/encoding/words.ts";
import type { BitAccess } from "../state/tracer.ts";
import type { InternedStep } from "./shared-step.ts";

/** Among what a predicate reads, these words stand for the action's name, and for the action with its arguments. */
export const NAME_WORD = 2 * MAX_WORDS;
export const STEP_WORD = NAME_WORD + 1;

/** A predicate of the state or the step at hand that keeps track of what it reads, even if it is too broad for a decision tree. */
export interface PredicateQuery {
  holds(step: InternedStep | undefined): boolean;
  /** All bits that any answer so far depended on: masks by word. Words from MOST_WORDS on are of the state before the step. */
  readonly reads: ReadonlyMap<number, number>;
  /** What the last answer depended on, in order; undefined if there is no tree. */
  path?(step: InternedStep | undefined): readonly Omit<BitAccess, "value">[] | undefined;
  /** Whether each answer takes a run of the predicate. */
  isBroad?(): boolean;
  /** Of a predicate of steps: the same answer, faster if it is broad, and without keeping track. */
  holdsUntraced?(step: InternedStep): boolean;
}
