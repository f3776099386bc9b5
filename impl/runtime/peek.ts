// In the checker and the simulator, handlers get the state as a draft: a proxy that notes writes.

/** A draft answers this key with the object that it stands for, as long as that has not changed. */
export const UNCHANGED: unique symbol = Symbol.for("quorate.unchanged-draft");

/** Returns an equal value that may be faster to read. Do not keep it or write to it. */
export const peek = <T extends object>(value: T): T =>
  (value as { readonly [UNCHANGED]?: T })[UNCHANGED] ?? value;
