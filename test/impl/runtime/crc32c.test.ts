import library from "crc-32/crc32c.js";
import fc from "fast-check";
import { expect, test } from "vitest";
import { crc32c, toDataView } from "../../../impl/runtime/crc32c.ts";

test("crc32c agrees with the crc-32 package on any byte range", () => {
  const property = fc.property(
    fc.uint8Array({ minLength: 20, size: "large" }),
    fc.nat(9),
    fc.nat(9),
    (whole, start, cut) => {
      const bytes = whole.subarray(1);
      const end = bytes.length - cut;
      expect(crc32c(toDataView(bytes), start, end)).toBe(library.buf(bytes.subarray(start, end)));
      expect(crc32c(toDataView(bytes), start, end, 0xfedcba98)).toBe(
        library.buf(bytes.subarray(start, end), 0xfedcba98),
      );
    },
  );
  fc.assert(property);
});
