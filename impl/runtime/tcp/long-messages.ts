// Protocols send again what is not answered soon. A whole state takes so long to encode and store that a node would do nothing else.
import type { NodeId } from "../core.ts";

/** After a long message, those of its type to that peer are lost for a second for each so many bytes. */
const THROTTLE_BYTES_PER_SECOND = 2 ** 24;

export class LongMessageThrottle {
  readonly #last = new Map<NodeId, { readonly type: string; readonly until: number }>();

  encoded(to: NodeId, type: string, bytes: number): void {
    if (bytes > THROTTLE_BYTES_PER_SECOND)
      this.#last.set(to, {
        type,
        until: performance.now() + (1_000 * bytes) / THROTTLE_BYTES_PER_SECOND,
      });
  }

  isUnderWay(to: NodeId, type: string): boolean {
    const last = this.#last.get(to);
    return last !== undefined && last.type === type && performance.now() < last.until;
  }
}
