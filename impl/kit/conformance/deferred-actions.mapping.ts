// Helpers for `mapNodeSteps` with a spec in which a step happens when it reaches the disk. A step
// that a crash undoes never happens in the spec, so it must not use up ids or change expected
// results. Its actions are therefore built only once it is durable.
import { isDeepStrictEqual } from "node:util";
import type { Mismatch } from "../../../specs/language/index.ts";
import type { Lsn, NodeId, Protocol } from "../../runtime/core.ts";
import { lastLsn } from "../../runtime/host.ts";
import type { RequestId } from "../protocol.ts";
import type { NodeStep } from "./node-steps.mapping.ts";

export class DeferredActions<P extends Protocol, Action> {
  private waiting: { node: NodeId; lsn: Lsn; build: () => readonly Action[] }[] = [];

  /** Calls `build` once the earlier records of the node, and `count` of this step, are durable. */
  add(step: NodeStep<P>, count: number, build: () => readonly Action[]): void {
    this.waiting.push({ node: step.node, lsn: lastLsn(step.before.disk) + count, build });
  }

  /** Returns the actions that are durable after the step. A crash drops the node's other ones. */
  release({ node, after }: NodeStep<P>): Action[] {
    const durable = this.waiting.filter(
      (entry) => entry.node === node && entry.lsn <= after.disk.lsn,
    );
    this.waiting = this.waiting.filter(
      (entry) => entry.node !== node || (after.up && entry.lsn > after.disk.lsn),
    );
    return durable.flatMap(({ build }) => build());
  }
}

export const formatRequest = ({ session, seq }: RequestId): string => `${session}#${seq}`;

/** Recognizes retries, which a node must answer from its cache until it crashes. */
export class RetryDetector<P extends Protocol> {
  private readonly served = new Map<NodeId, Set<string>>();

  /** Whether the step repeats a request. Call it once for every step. */
  observe({ node, event, after }: NodeStep<P>): boolean {
    if (!after.up) this.served.delete(node);
    if (event.action !== "request") return false;
    const served = this.served.get(node) ?? new Set();
    const request = formatRequest(event.args);
    const isRetry = served.has(request);
    this.served.set(node, served.add(request));
    return isRetry;
  }
}

/** Returns a mismatch unless the values are deeply equal. */
export const compareDeeply = (field: string, implementation: unknown, spec: unknown): Mismatch[] =>
  isDeepStrictEqual(implementation, spec) ? [] : [{ field, implementation, spec }];
