import { expect, test } from "vitest";
import { interval, name, natural, z } from "../../../impl/kit/fields.ts";
import { parseFlag } from "../../../impl/kit/flags.ts";

test("text is read as what the field's type allows", () => {
  expect(parseFlag("most", natural, "12")).toBe(12);
  expect(parseFlag("key", name(), "12")).toBe("12");
});

test("what is not allowed is refused with the reason", () => {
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
  "a field that may be left out does not take its default for a wrong value: %#",
  (type, text, why) => {
    expect(() => parseFlag("w", type, text)).toThrow(why);
  },
);
