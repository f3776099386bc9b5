// Lets a client continue after the cluster has evicted its session. The client keeps its connection
// and its id, and adds a later birth (session-birth.ts) to each new command. The node then serves the
// command in a session that is named after both.
import type { NoAnswer } from "./no-answer.ts";

/** The field of a command that carries the birth of a renewed session. */
export const BIRTH_FIELD = "$birth";

export class SessionRenewal {
  #birth: number | undefined;

  get isRenewed(): boolean {
    return this.#birth !== undefined;
  }

  /** Returns the command as it must be sent in the current session. */
  mark<Command>(command: Command): Command {
    return this.#birth === undefined ? command : { ...command, [BIRTH_FIELD]: this.#birth };
  }

  /**
   * Takes a new session if the reply says that the request's was evicted. Returns whether the
   * request may be sent again in the new one, because it cannot have taken effect.
   */
  handle({ evicted }: NoAnswer, timesSent: number): boolean {
    if (evicted === undefined) return false;
    if ((this.#birth ?? -1) < evicted.minBirth)
      this.#birth = Math.max(Date.now(), evicted.minBirth);
    return evicted.isRead === true || (evicted.isOnArrival === true && timesSent === 1);
  }
}
