// The operations of each client in its order. One of unknown outcome may take effect at any time after what its client did before.
import type { Operation } from "./operation.ts";

export interface Sessions {
  /** By operation, as given: whose it is, and the how manieth. */
  readonly session: Int32Array;
  readonly position: Int32Array;
  readonly count: number;
  /** From each operation to the next of the same client. */
  readonly edges: readonly (readonly [number, number])[];
}

export const buildSessions = (operations: readonly Operation[]): Sessions => {
  const session = new Int32Array(operations.length);
  const position = new Int32Array(operations.length);
  const last = new Map<string, number>();
  const numbers = new Map<string, number>();
  const edges: [number, number][] = [];
  let count = 0;
  const inOrder = [...operations.keys()].sort(
    (one, other) => operations[one].start - operations[other].start,
  );
  for (const at of inOrder) {
    const { process, outcome } = operations[at];
    const before = last.get(process);
    if (before !== undefined) edges.push([before, at]);
    if (outcome === "info") {
      session[at] = count++;
      continue;
    }
    const own = numbers.get(process) ?? count++;
    numbers.set(process, own);
    session[at] = own;
    position[at] = before === undefined ? 0 : position[before] + 1;
    last.set(process, at);
  }
  return { session, position, count, edges };
};
