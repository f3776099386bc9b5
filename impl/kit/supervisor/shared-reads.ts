// Most protocols log reads, and so remember each reader's session. A node that refuses new sessions
// serves the reads of new clients under one session of its own.
import type { Effect, Protocol } from "../../runtime/core.ts";
import { SESSION_PREFIX } from "../../runtime/session.ts";
import type { RequestId } from "../protocol.ts";

export class SharedReads {
  readonly session: string;
  /** The clients' requests, by their number in the shared session. */
  readonly #pending = new Map<number, RequestId>();
  #lastSeq = 0;

  constructor(id: string) {
    this.session = SESSION_PREFIX + id;
  }

  /** Returns the id under which the protocol should serve a client's read. */
  add({ session, seq }: RequestId): RequestId {
    this.#pending.set(++this.#lastSeq, { session, seq });
    return { session: this.session, seq: this.#lastSeq };
  }

  /** Addresses the replies of the shared session to their clients. */
  redirectReplies(effects: readonly Effect<Protocol>[]): readonly Effect<Protocol>[] {
    if (this.#pending.size === 0) return effects;
    return effects.map((effect) => {
      if (effect.kind !== "reply" || effect.session !== this.session) return effect;
      const request = this.#pending.get(effect.seq);
      this.#pending.delete(effect.seq);
      return { ...effect, ...request };
    });
  }
}
