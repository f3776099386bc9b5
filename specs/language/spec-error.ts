import { escapeError, escapeLines } from "./text/escape-text.ts";

/** An error in a spec, an instance or the options of a call. The message says what is wrong, where, and what is allowed. */
export class SpecError extends Error {
  override name = "SpecError";

  /** The message quotes a user's names and values, and may end up in a CI log, so it is escaped. */
  constructor(message = "", options?: ErrorOptions) {
    super(escapeLines(message), options);
    // Reading a stack is slow, so the stack and the cause are escaped only if the message had to be.
    if (this.message !== message) escapeError(this);
  }
}
