/** An error in a spec, an instance or the options of a call. The message says what is wrong, where, and what is allowed. */
export class SpecError extends Error {
  override name = "SpecError";
}
