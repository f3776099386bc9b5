// Numbers in a configuration, with errors that say what is allowed.
import { z } from "zod";
import { node } from "./fields.ts";
import type { ConfigOf, Protocol } from "./protocol.ts";
import { type FieldTypes, formatIssues, type Schema, type Shape } from "./schema.ts";

/** The configuration of a protocol's nodes, with the defaults filled in. Throws a RangeError that names what is wrong. */
export const resolveConfig = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  given: object,
): ConfigOf<W> => {
  if (protocol.configure) return protocol.configure(given as never) as ConfigOf<W>;
  const type = z.strictObject({
    nodes: z.array(node).min(1),
    addresses: z.record(node, z.string()).optional(),
    ...protocol.schema.config,
  });
  const { success, data, error } = type.safeParse(given);
  if (!success) throw new RangeError(`${protocol.name}: ${formatIssues(error, given)}`);
  return data as unknown as ConfigOf<W>;
};

const formatRangeError = (value: unknown, least: number, most?: number): string =>
  `${value} is not a whole number, ${least} ${most === undefined ? "or more" : `to ${most}`}`;

export const wholeNumber = (least: number, most?: number): z.ZodInt =>
  z
    .int({ error: ({ input }) => formatRangeError(input, least, most) })
    .min(least)
    .max(most ?? Number.MAX_SAFE_INTEGER);

/** Milliseconds, drawn from an interval. */
export const intervalSetting = (least: number, most: number) =>
  z
    .tuple([wholeNumber(1), wholeNumber(1)])
    .superRefine(([from, to], context) => {
      if (from > to)
        context.addIssue({ code: "custom", path: [0], message: formatRangeError(from, 1, to) });
    })
    .default([least, most]);

/** Names of nodes, each once. */
export const distinctNodes = (ifNone: string) =>
  z
    .array(z.string())
    .min(1, ifNone)
    .superRefine((nodes, context) => {
      const twice = nodes.find((node, i) => nodes.indexOf(node) !== i);
      if (twice !== undefined)
        context.addIssue({ code: "custom", message: `${JSON.stringify(twice)} is named twice` });
    });

/** With the defaults filled in. @throws RangeError that names the first field that is wrong. */
export const parseSettings = <F extends FieldTypes>(fields: F, given: object): Shape<F> => {
  const { data, error } = z.object(fields).safeParse(given);
  if (error === undefined) return data as Shape<F>;
  const [{ path, message }] = error.issues;
  throw new RangeError(`${z.core.toDotPath(path)}: ${message}`);
};
