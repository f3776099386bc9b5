// The time, for protocols and state machines that have no clock of their own, so that they stay deterministic.
import type { Core, Protocol as RuntimeProtocol } from "../runtime/core.ts";
import { z } from "./fields.ts";
import type { FieldTypes, Variants } from "./schema.ts";

/**
 * A field of a command: the time at which it was asked, in milliseconds since 1970. The node that a client asks fills it in by its own
 * clock, whatever the client gives.
 */
export const clock: z.ZodOptional<z.ZodInt> = z.int().min(0).optional();

/** The fields that somebody has to give. */
export const withoutClock = (fields: FieldTypes): FieldTypes =>
  Object.fromEntries(Object.entries(fields).filter(([, type]) => type !== clock));

/** Fills in the time of requests as they arrive. */
export const withRequestTime = <P extends RuntimeProtocol>(
  core: Core<P>,
  commands: Variants,
  now: () => number = Date.now,
): Core<P> => {
  const names = new Map(
    Object.entries(commands).map(([type, fields]) => [
      type,
      Object.keys(fields).filter((field) => fields[field] === clock),
    ]),
  );
  return {
    ...core,
    step: (state, input) => {
      const timely = input.kind === "request" ? names.get(input.command.type) : undefined;
      if (input.kind !== "request" || timely === undefined || timely.length === 0)
        return core.step(state, input);
      const { kind, session, seq } = input;
      const command: Record<string, unknown> = Object.assign(
        {},
        input.command as object as Record<string, unknown>,
      );
      for (const field of timely) command[field] = now();
      return core.step(state, { kind, session, seq, command: command as object as P["command"] });
    },
  };
};
