// What a recorded history came to: data, and no wording but why.
import type { Json } from "../result.ts";
import type { Consistency } from "./consistency.ts";
import type { Model } from "./models.ts";
import type { Operation } from "./operation.ts";

/** `incomplete`: a search ran out of time, or no operation succeeded. It is never a pass. */
export type HistoryVerdict = "holds" | "violated" | "incomplete";

/** One transaction comes before another, because of a key: it wrote a version that the other overwrote (ww) or read (wr), or read one
 * that the other overwrote (rw). Or it had ended before the other began (time). */
export interface TransactionDependency {
  readonly from: number;
  readonly to: number;
  readonly kind: "ww" | "wr" | "rw" | "time";
  readonly key?: Json;
}

export interface Violation {
  readonly consistency: Consistency;
  /** Its name, where it has one: `write skew`. */
  readonly anomaly?: string;
  readonly why: string;
  readonly key?: Json;
  /** As few operations as show it. */
  readonly operations: readonly Operation[];
  /** Of transactions: the cycle. */
  readonly dependencies?: readonly TransactionDependency[];
}

export interface HistoryResult<ModelName extends string = Model> {
  readonly schema: 1;
  /** Of all that was asked for: the worst. */
  readonly verdict: HistoryVerdict;
  readonly model: ModelName;
  readonly operations: number;
  /** Operations whose outcome nobody knows. */
  readonly unknown: number;
  readonly consistency: { readonly [name in Consistency]?: HistoryVerdict };
  readonly violations: readonly Violation[];
  /** Why the result is incomplete, and what was assumed about the history. */
  readonly notes?: readonly string[];
  readonly seconds: number;
}
