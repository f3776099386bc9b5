// Tracks which requests each node has left waiting, for the demands of a freeze.
import type { ActionArgs, ClusterAction } from "../cluster.ts";
import type { NodeId, Protocol } from "../core.ts";
import type { ReplyEffect } from "../host.ts";
import { isNoAnswer } from "../no-answer.ts";
import type { Monitor } from "./world.ts";

export type TakenRequest<P extends Protocol> = ActionArgs<P>["request"];

export class RequestTracker<P extends Protocol> implements Monitor<P> {
  /** The requests that a node has taken since it started, and that have had no reply since. */
  readonly #open = new Map<string, TakenRequest<P>>();
  /** For each node, the first request of this period that it did not answer on arrival. */
  readonly #firstDeferred = new Map<NodeId, TakenRequest<P>>();
  readonly #deferredKeys = new Set<string>();
  /** The nodes that have answered such a request. A stale read would prove nothing. */
  readonly #serving = new Set<NodeId>();
  /** The replies that have left a node in the current step. */
  readonly #replies: ReplyEffect<P>[] = [];

  get isAnyNodeServing(): boolean {
    return this.#serving.size > 0;
  }

  /** From now on, each node has to show again that it serves requests. */
  startPeriod(): void {
    this.#firstDeferred.clear();
    this.#deferredKeys.clear();
    this.#serving.clear();
  }

  listOpen(): TakenRequest<P>[] {
    return [...this.#open.values()];
  }

  /** Returns one request for each node that has deferred some in this period, and answered none. */
  listUnserved(): TakenRequest<P>[] {
    return [...this.#firstDeferred.values()].filter(({ node }) => !this.#serving.has(node));
  }

  onReply(reply: ReplyEffect<P>): void {
    this.#replies.push(reply);
  }

  onStep({ action, args }: ClusterAction<P>): void {
    if (action === "crash")
      for (const [key, { node }] of this.#open) if (node === args.node) this.#open.delete(key);
    if (action === "request") this.#track(args);
    for (const reply of this.#replies) {
      const key = toKey(reply);
      this.#open.delete(key);
      if (this.#deferredKeys.has(key) && !isNoAnswer(reply.result))
        this.#serving.add("node" in args ? args.node : args.to);
    }
    this.#replies.length = 0;
  }

  #track(request: TakenRequest<P>): void {
    const key = toKey(request);
    this.#open.set(key, request);
    const result = this.#replies.find((reply) => toKey(reply) === key)?.result;
    if (result !== undefined && !(isNoAnswer(result) && result.canRetry)) return;
    this.#deferredKeys.add(key);
    if (!this.#firstDeferred.has(request.node)) this.#firstDeferred.set(request.node, request);
  }
}

const toKey = ({ session, seq }: { readonly session: string; readonly seq: number }): string =>
  `${seq} ${session}`;
