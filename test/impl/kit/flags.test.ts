// `parseFlag(field, schema, text)` parses the command line flag for a field. `natural` is the
// schema of a non-negative integer, and `interval` that of "min,max" in milliseconds, with its
// defaults.
import { expect, test } from "vitest";
import { interval, name, natural, z } from "../../../impl/kit/fields.ts";
import { parseFlag } from "../../../impl/kit/flags.ts";

test("parseFlag converts text to the field's type", () => {
  expect(parseFlag("most", natural, "12")).toBe(12);
  expect(parseFlag("key", name(), "12")).toBe("12");
});

test("parseFlag rejects an invalid value and gives the reason", () => {
  expect(() => parseFlag("leaseTime", natural.min(1), "0")).toThrow(
    /^--lease-time: "0" is not allowed: Too small.*>=1$/,
  );
  expect(() => parseFlag("most", natural, "many")).toThrow(
    /^--most: "many" is not allowed: .*expected number/,
  );
});

test.each([
  [natural.optional(), "all", "expected number"],
  [natural.default(3), "", "expected number"],
  [z.boolean().default(true), "no", "expected boolean"],
  [interval(1, 2), "9,x", "expected tuple"],
  [interval(1, 2), "-5,3", "Too small"],
  [interval(1, 2), "900,100", "expected the shorter time first"],
])(
  "parseFlag rejects an invalid value for an optional field instead of using the default: %#",
  (type, text, reason) => {
    expect(() => parseFlag("w", type, text)).toThrow(reason);
  },
);
