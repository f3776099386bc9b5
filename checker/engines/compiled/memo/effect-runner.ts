// Runs an effect again from the same state with something changed, to find out whether it depends on that.
import type { Arguments, ModelAction } from "../../../model/definition/model.ts";
import { discardArrays, writeBackArrays } from "../state/accessors/array-accessors.ts";
import { rejectEffectResult, UNCATCHABLE } from "../state/encoding/errors.ts";
import { LOSSES } from "../state/encoding/losses.ts";
import { CURRENT } from "../state/encoding/words.ts";
import {
  getTracedChanges,
  recordRead,
  type SlotsOperation,
  traceAlternative,
  Untraceable,
} from "../state/tracer.ts";

/** What one run of an effect did. Only a traced run has `writes` and `operations`. */
export interface EffectOutcome {
  readonly words: Int32Array;
  readonly writes: ReadonlyMap<number, number>;
  readonly operations: readonly SlotsOperation[];
}

const UNTRACED = { writes: new Map<number, number>(), operations: [] };

export class EffectRunner {
  readonly #isTraced: boolean;
  /** The state before the effect. */
  readonly before: Int32Array;
  readonly #after: Int32Array;

  constructor(words: number, isTraced: boolean) {
    this.#isTraced = isTraced;
    this.before = new Int32Array(words);
    this.#after = new Int32Array(words);
  }

  /** The run that counts. */
  run(effect: ModelAction["effect"], draft: unknown, args: Arguments): void {
    for (let i = 0; i < this.before.length; i++) this.before[i] = CURRENT[i];
    runToEnd(effect, draft, args);
  }

  /** What that run did. */
  outcome(): EffectOutcome {
    return { words: CURRENT, ...(this.#isTraced ? getTracedChanges() : UNTRACED) };
  }

  /** Runs it again after `prepare`, and undoes that. What it reads is added to the trace. Returns undefined if it throws. */
  rerun(
    effect: ModelAction["effect"],
    draft: unknown,
    args: Arguments,
    prepare?: () => void,
  ): EffectOutcome | undefined {
    const after = this.#after;
    const losses = LOSSES.size === 0 ? undefined : [...LOSSES];
    const caught = UNCATCHABLE.error;
    for (let i = 0; i < after.length; i++) after[i] = CURRENT[i];
    CURRENT.set(this.before);
    const run = (): EffectOutcome => {
      prepare?.();
      runToEnd(effect, draft, args);
      return { ...this.outcome(), words: CURRENT.slice(0, after.length) };
    };
    try {
      return this.#isTraced ? traceAlternative(run) : run();
    } catch (error) {
      discardArrays();
      if (error instanceof Untraceable) throw error;
      return undefined;
    } finally {
      CURRENT.set(after);
      if (!(UNCATCHABLE.error instanceof Untraceable)) UNCATCHABLE.error = caught;
      if (LOSSES.size !== 0) LOSSES.clear();
      for (const network of losses ?? []) LOSSES.add(network);
    }
  }

  /** Whether two outcomes agree outside the ignored bits. If traced, that holds for every state with the bits that were read. */
  agree(a: EffectOutcome, b: EffectOutcome, ignored?: Int32Array): boolean {
    for (let word = 0; word < this.before.length; word++) {
      const compared = ~(ignored?.[word] ?? 0);
      if (((a.words[word] ^ b.words[word]) & compared) !== 0) return false;
      // Where only one run wrote, they agree only because of what was there before.
      if (this.#isTraced)
        recordRead(
          word,
          ((a.writes.get(word) ?? 0) ^ (b.writes.get(word) ?? 0)) & compared,
          this.before,
        );
    }
    const isCompared = ({ part: place }: SlotsOperation) => {
      const [{ word, shift }] = place.slots[0];
      return (((ignored?.[word] ?? 0) >>> shift) & 1) === 0;
    };
    return areSameOperations(a.operations.filter(isCompared), b.operations.filter(isCompared));
  }
}

const runToEnd = (effect: ModelAction["effect"], draft: unknown, args: Arguments): void => {
  const returned = effect(draft, args);
  if (returned !== undefined) rejectEffectResult(returned);
  writeBackArrays();
};

/** Operations on different members may come in any order. */
const areSameOperations = (a: readonly SlotsOperation[], b: readonly SlotsOperation[]): boolean => {
  const verbsOf = (all: readonly SlotsOperation[], { part: place, value }: SlotsOperation) =>
    all
      .flatMap((other) => (other.part === place && other.value === value ? [other.verb] : []))
      .join();
  return (
    a.length === b.length && a.every((operation) => verbsOf(a, operation) === verbsOf(b, operation))
  );
};
