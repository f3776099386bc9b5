// Compares the results that a primary gives with those of the log from which the spec has answered.
//
// A result stays true however the log grows. The answer "this request is forgotten" does not:
//
//   operation 45   The result of a request is dropped.
//                  A late copy of the request arrives, and the primary answers "forgotten". Its disk
//                  is stalled, so the answer waits.
//   operation 53   The request's idempotency key is evicted, which allows it to be used again.
//   operation 56   Another copy runs, and has a new result.
//                  The disk recovers, and the answer leaves the node.
//
// So such an answer is compared with the log as it was when the primary gave it.
import type { Mismatch } from "../../../../specs/language/index.ts";
import type { ReferenceMachine } from "../../../kit/conformance/reference-machine.mapping.ts";
import type { RequestId } from "../../../kit/protocol.ts";
import type { Tagged } from "../../../kit/schema.ts";
import type { ClusterEvent } from "../../../runtime/cluster.ts";
import type { Effect } from "../../../runtime/core.ts";
import { isNoAnswer } from "../../../runtime/no-answer.ts";
import type { Types } from "./actions.mapping.ts";

/** Checks the answers of one run. */
export class AnswerComparison {
  /** Executes the whole answered log. */
  readonly #latest: ReferenceMachine;
  /** Executes the part of it that came before an answer. */
  readonly #earlier: ReferenceMachine;
  /** For each answer, the number of operations that its sender had executed. */
  readonly #positions = new WeakMap<Effect<Types>, number>();

  constructor(createReference: () => ReferenceMachine) {
    this.#latest = createReference();
    this.#earlier = createReference();
  }

  /** Notes the answers of a step, before which its node had executed `done` operations. */
  recordStep({ effects }: ClusterEvent<Types>, done: number): void {
    let position = done;
    for (const effect of effects) {
      if (effect.kind === "append")
        position += effect.records.filter(({ type }) => type === "Operation").length;
      if (effect.kind === "send" && effect.message.type === "Answer")
        this.#positions.set(effect, position);
    }
  }

  /** Compares the result that `effect` carries out of a node. `log` is the spec's answered log. */
  compare(
    field: string,
    log: readonly number[],
    effect: Effect<Types>,
    { request, result }: { readonly request: RequestId; readonly result: Tagged },
  ): Mismatch[] {
    const position = isNoAnswer(result) ? this.#positions.get(effect) : undefined;
    const reference = position === undefined ? this.#latest : this.#earlier;
    // A faulty primary may answer from operations that the spec has not executed.
    reference.follow(Math.min(position ?? log.length, log.length), (i) => log[i]);
    return reference.compareResult(field, request, result);
  }
}
