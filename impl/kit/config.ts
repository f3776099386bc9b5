// Validates a protocol's configuration, and provides field types with clear error messages.
import { z } from "zod";
import { node } from "./fields.ts";
import type { ConfigOf, Protocol } from "./protocol.ts";
import { type FieldTypes, formatIssues, type Schema, type Shape } from "./schema.ts";

/** Each simulated run resolves a configuration, and building its type costs as much as many steps. */
const configTypes = new WeakMap<FieldTypes, z.ZodType>();

const getConfigType = (fields: FieldTypes): z.ZodType => {
  const type =
    configTypes.get(fields) ??
    z.strictObject({
      nodes: z.array(node).min(1),
      addresses: z.record(node, z.string()).optional(),
      ...fields,
    });
  // A schema in JavaScript may have left out its settings.
  if (fields) configTypes.set(fields, type);
  return type;
};

/**
 * Returns the configuration that a protocol's handlers see for these options, with the defaults
 * filled in. Throws a RangeError that names the invalid fields.
 */
export const resolveConfig = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  input: object,
): ConfigOf<W> => {
  if (protocol.configure) return protocol.configure(input as never) as ConfigOf<W>;
  const { success, data, error } = getConfigType(protocol.schema.config).safeParse(input);
  if (!success) throw new RangeError(`${protocol.name}: ${formatIssues(error, input)}`);
  return data as unknown as ConfigOf<W>;
};

const formatRangeError = (value: unknown, min: number, max?: number): string =>
  `${value} is not a whole number, ${min} ${max === undefined ? "or more" : `to ${max}`}`;

/** The type of a setting that is an integer from `min` to `max`. Its error names that range. */
export const wholeNumber = (min: number, max?: number): z.ZodInt =>
  z
    .int({ error: ({ input }) => formatRangeError(input, min, max) })
    .min(min)
    .max(max ?? Number.MAX_SAFE_INTEGER);

/** A `[min, max]` interval in milliseconds, with this default. */
export const intervalSetting = (min: number, max: number) =>
  z
    .tuple([wholeNumber(1), wholeNumber(1)])
    .superRefine(([from, to], context) => {
      if (from > to)
        context.addIssue({ code: "custom", path: [0], message: formatRangeError(from, 1, to) });
    })
    .default([min, max]);

/** A non-empty list of distinct node names. `emptyMessage` is the error for an empty list. */
export const distinctNodes = (emptyMessage: string) =>
  z
    .array(z.string())
    .min(1, emptyMessage)
    .superRefine((nodes, context) => {
      const duplicate = nodes.find((node, i) => nodes.indexOf(node) !== i);
      if (duplicate !== undefined)
        context.addIssue({
          code: "custom",
          message: `${JSON.stringify(duplicate)} is named twice`,
        });
    });

/** Validates settings, and fills in their defaults. Throws a RangeError for an invalid field. */
export const parseSettings = <F extends FieldTypes>(fields: F, input: object): Shape<F> => {
  const { data, error } = z.object(fields).safeParse(input);
  if (error === undefined) return data as Shape<F>;
  const [{ path, message }] = error.issues;
  throw new RangeError(`${z.core.toDotPath(path)}: ${message}`);
};
