// The node's side of runtime/session-renewal.ts: it moves the requests of a client whose session was
// evicted into the new session, and addresses the replies to the client's connection again.
import type { Effect, Input, Protocol } from "../../runtime/core.ts";
import { addBirth, getOriginalSession, isBirth } from "../../runtime/session-birth.ts";
import { BIRTH_FIELD } from "../../runtime/session-renewal.ts";

type RequestInput = Extract<Input<Protocol>, { readonly kind: "request" }>;

export class RenewedSessions {
  #isUsed = false;

  translateRequest(input: RequestInput): RequestInput {
    if (!(BIRTH_FIELD in input.command)) return input;
    const { [BIRTH_FIELD]: birth, ...command } = input.command;
    // The core refuses the unknown field.
    if (!isBirth(birth)) return input;
    // A write with an idempotency key already has the session of its key.
    if (getOriginalSession(input.session) !== input.session) return { ...input, command };
    this.#isUsed = true;
    return { ...input, session: addBirth(input.session, birth), command };
  }

  redirectReplies(effects: readonly Effect<Protocol>[]): readonly Effect<Protocol>[] {
    if (!this.#isUsed) return effects;
    return effects.map((effect) => {
      if (effect.kind !== "reply") return effect;
      const session = getOriginalSession(effect.session) ?? effect.session;
      return session === effect.session ? effect : { ...effect, session };
    });
  }
}
