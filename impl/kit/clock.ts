// Gives commands a timestamp, so that protocols and state machines can use the time and still be
// deterministic.
import type { Core, Protocol as RuntimeProtocol } from "../runtime/core.ts";
import { z } from "./fields.ts";
import type { FieldTypes, Variants } from "./schema.ts";

/**
 * A command field for the time of the request, in milliseconds since 1970. The node that receives
 * the request fills it in from its own clock, overwriting any value from the client.
 */
export const clock: z.ZodOptional<z.ZodInt> = z.int().min(0).optional();

/** A command field that lets `clock` set a store's time back. Only a node may set it. */
export const clockRewind: z.ZodOptional<z.ZodLiteral<true>> = z.literal(true).optional();

/** A command field for 16 random hexadecimal digits, which a machine's `admit` fills in. */
export const randomId: z.ZodOptional<z.ZodString> = z.string().max(16).optional();

const NODE_FIELDS: readonly unknown[] = [clock, clockRewind, randomId];

/** A node whose clock differs from the majority's by more than this uses their time instead. */
export const MAX_CLOCK_SKEW_MS = 5_000;

/** Returns the fields that the client must supply. */
export const withoutClock = (fields: FieldTypes): FieldTypes =>
  Object.fromEntries(Object.entries(fields).filter(([, type]) => !NODE_FIELDS.includes(type)));

/** Wraps a core so that the `clock` fields of each request are filled in on arrival. */
export const withRequestTime = <P extends RuntimeProtocol>(
  core: Core<P>,
  commands: Variants,
  now: () => number = Date.now,
): Core<P> => {
  const clockFieldsByType = new Map(
    Object.entries(commands).map(([type, fields]) => [
      type,
      Object.keys(fields).filter((field) => fields[field] === clock),
    ]),
  );
  return {
    ...core,
    step: (state, input) => {
      const clockFields =
        input.kind === "request" ? clockFieldsByType.get(input.command.type) : undefined;
      if (input.kind !== "request" || clockFields === undefined || clockFields.length === 0)
        return core.step(state, input);
      const { kind, session, seq } = input;
      const command: Record<string, unknown> = Object.assign(
        {},
        input.command as object as Record<string, unknown>,
      );
      for (const field of clockFields) command[field] = now();
      return core.step(state, { kind, session, seq, command: command as object as P["command"] });
    },
  };
};
