// Remembers which members are running on a disk that this node refuses, so that a leader does not
// confirm `add-member` for one of them.
import type { NodeId } from "../core.ts";

/** A refused node that is still running calls again within three seconds. */
const MAX_AGE_MS = 5_000;

export class RefusedDisks {
  readonly #refusedAt = new Map<NodeId, number>();

  add(member: NodeId): void {
    this.#refusedAt.set(member, performance.now());
  }

  delete(member: NodeId): void {
    this.#refusedAt.delete(member);
  }

  has(member: NodeId): boolean {
    const refusedAt = this.#refusedAt.get(member);
    return refusedAt !== undefined && performance.now() - refusedAt < MAX_AGE_MS;
  }
}
