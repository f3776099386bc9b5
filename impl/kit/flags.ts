// Fields as a command line gives them: text, which means what the field's type allows.
import type { z } from "zod";
import type { FieldTypes } from "./schema.ts";

/** The flag of a field: `--max-size` for `maxSize`. */
export const flagName = (field: string): string =>
  `--${field.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

const INTERPRETATIONS = [
  (text: string): unknown => text,
  (text: string): unknown => (text.trim() === "" ? undefined : Number(text)),
  (text: string): unknown => text.split(",").map(Number),
  (text: string): unknown => {
    try {
      return JSON.parse(text);
    } catch {
      return undefined;
    }
  },
];

/** Throws a RangeError that names the flag, its text, and what is allowed. */
export const parseFlag = (field: string, type: z.ZodType, text: string): unknown => {
  // A field that may be left out would take a reading that failed.
  const readAs = INTERPRETATIONS.map((read) => read(text)).flatMap((value) =>
    value === undefined ? [] : [type.safeParse(value)],
  );
  const fitting = readAs.find(({ success }) => success);
  if (fitting !== undefined) return fitting.data;
  // A reading of the right type says more than that text is no number.
  const issues = readAs.map(({ error }) => error?.issues ?? []);
  const best =
    issues.find((some) => some.every(({ code }) => code !== "invalid_type")) ?? issues[0];
  const why = best.map(({ message }) => message).join("; ");
  const quoted = JSON.stringify(text);
  // A schema's own message may already quote the text.
  throw new RangeError(
    `${flagName(field)}: ${why.startsWith(quoted) ? why : `${quoted} is not allowed: ${why}`}`,
  );
};

/** The values of all flags that were given. A field that may be null is null where its flag is left out. */
export const parseFlags = (
  fields: FieldTypes,
  texts: Readonly<Record<string, string | undefined>>,
): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([field, type]) => {
      const text = texts[field];
      if (text !== undefined) return [[field, parseFlag(field, type, text)]];
      return !type.safeParse(undefined).success && type.safeParse(null).success
        ? [[field, null]]
        : [];
    }),
  );
