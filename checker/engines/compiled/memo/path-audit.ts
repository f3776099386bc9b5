// Hands the calls of the compiled engine to the audit (model/audit/). As in a fuzzer, a traced call
// is new if it has a new edge: it reads some value directly after some place for the first time.
import { FeatureSet, hashZeros, mix } from "../../../model/audit/novelty.ts";
import { getAudit, type SpecAudit } from "../../../model/audit/spec-audit.ts";
import type { Arguments, Model, ModelAction, StepProperty } from "../../../model/definition/model.ts";
import { memoizeByObject } from "../../../model/schema/memoize.ts";
import type { PlainState } from "../../../model/state/plain-state.ts";
import { createStateDecoder } from "../state/encoding/decode.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { BEFORE, CURRENT } from "../state/encoding/words.ts";
import type { BitAccess } from "../state/tracer.ts";
import type { StepLabel } from "./equivariance.ts";

/** The reads of a traced call of a predicate, and its step if it is a predicate of steps. */
export interface TracedPath {
  readonly reads: readonly BitAccess[];
  readonly step?: StepLabel;
}

type Predicate = (state: never) => unknown;

/** The methods audit a call on the state in `CURRENT`, or on the step from `BEFORE` to it. */
export class PathAudit {
  readonly #audit: SpecAudit;
  readonly #words: number;
  readonly #getCurrent: () => PlainState;
  readonly #getBefore: () => PlainState;
  readonly #getEdges = memoizeByObject((_function: object) => new FeatureSet());

  constructor(model: Model, layout: Layout) {
    this.#audit = getAudit(model);
    this.#words = layout.words;
    const decode = createStateDecoder(layout);
    this.#getCurrent = () => decode(CURRENT);
    this.#getBefore = () => decode(BEFORE);
  }

  checkAction(action: ModelAction, args: Arguments, reads: TracedPath["reads"], isEnabled: boolean): void {
    const isNew = this.#hasNewEdge(action, reads, mix(hashZeros(args), Number(isEnabled)));
    this.#audit.checkAction(action, this.#getCurrent, args, isNew);
  }

  checkPredicate(holds: Predicate, path: TracedPath | undefined): void {
    if (path) this.#audit.checkPredicate(holds, this.#getCurrent, this.#hasNewEdge(holds, path.reads));
  }

  checkStepProperty({ holds, refines }: StepProperty, path: TracedPath | undefined): void {
    if (path === undefined) return;
    const { reads, step } = path;
    const isNew = this.#hasNewEdge(holds, reads, step && hashZeros(step.args as Arguments));
    if (refines) this.#audit.checkMapping(refines, this.#getCurrent, isNew);
    else if (step) this.#audit.checkStepPredicate(holds, this.#getBefore, this.#getCurrent, step as never, isNew);
  }

  /** Returns a check for predicates that are not traced. */
  createUntracedCheck(predicates: readonly Predicate[]): () => void {
    const hasNewByte = this.#createByteTest();
    return () => {
      const isNew = hasNewByte();
      for (const holds of predicates) this.#audit.checkPredicate(holds, this.#getCurrent, isNew);
    };
  }

  /** Returns a check for steps that are not traced in the states that a search reaches. */
  createStepsCheck(steps: readonly { action: ModelAction; step: { args: Arguments } }[]): () => void {
    const hasNewByte = this.#createByteTest();
    return () => {
      if (!hasNewByte()) return;
      for (const { action, step } of steps) this.#audit.checkAction(action, this.#getCurrent, step.args, true);
    };
  }

  /** Without a trace, a state counts as new if one of its bytes has a new value. */
  #createByteTest(): () => boolean {
    const byteCount = 4 * this.#words;
    const seen = new Uint8Array(256 * byteCount);
    return () => {
      let isNew = false;
      for (let i = 0; i < byteCount; i++) {
        const feature = 256 * i + ((CURRENT[i >> 2] >>> (8 * (i & 3))) & 255);
        if (seen[feature] === 0) isNew = true;
        seen[feature] = 1;
      }
      return isNew;
    };
  }

  /** `ending` counts as one more value that was read. */
  #hasNewEdge(fn: object, reads: TracedPath["reads"], ending = 0): boolean {
    const edges = this.#getEdges(fn);
    let isNew = false;
    let previous = 0;
    for (const { word, mask, value } of reads) {
      const place = mix(word + 1, mask);
      if (edges.add(mix(mix(previous, place), value))) isNew = true;
      previous = place;
    }
    return edges.add(mix(previous, ending)) || isNew;
  }
}
