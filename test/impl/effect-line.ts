// Formats a core's effect as one line of a transcript.
import type { Effect, Protocol } from "../../impl/runtime/core.ts";

/** Formatters for a protocol's own types. */
export interface Words<P extends Protocol> {
  readonly record: (record: P["record"]) => string;
  readonly message: (message: P["message"]) => string;
  readonly result: (result: P["result"]) => string;
}

export const effectLine = <P extends Protocol>(effect: Effect<P>, formatters: Words<P>): string => {
  switch (effect.kind) {
    case "append":
      return `append ${effect.lsn}: ${effect.records.map(formatters.record).join(", ")}`;
    case "discard":
      return `discard to ${effect.upTo} after ${effect.after}`;
    case "send":
      return `${effect.to} after ${effect.after}: ${formatters.message(effect.message)}`;
    case "reply":
      return `${effect.session}#${effect.seq} after ${effect.after}: ${formatters.result(effect.result)}`;
    case "setTimer":
      return `set ${effect.timer} ${effect.milliseconds.join("-")}`;
    case "cancelTimer":
      return `cancel ${effect.timer}`;
    case "choose":
      return `choose ${effect.label}`;
    case "reject":
      return `reject ${effect.from}: ${effect.why}`;
  }
};
