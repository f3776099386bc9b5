import { Malformed } from "./malformed.ts";

/** A client's request or its reply as it is sent: `[seq, command]` or `[seq, result]`. */
export const parseNumbered = (said: unknown): { readonly seq: number; readonly value: unknown } => {
  if (!Array.isArray(said) || said.length !== 2 || !Number.isSafeInteger(said[0]) || said[0] < 0)
    throw new Malformed("a request or reply is not a number and what goes with it");
  return { seq: said[0] as number, value: said[1] as unknown };
};
