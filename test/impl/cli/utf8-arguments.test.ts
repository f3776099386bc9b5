import { expect, test } from "vitest";
import { assertUtf8Arguments } from "../../../impl/cli/parse-flags.ts";

test("binary data is refused, and a replacement character that was meant is not", () => {
  const bytes = Buffer.from([0x61, 0xff]);
  expect(() => assertUtf8Arguments(["put", "k", bytes.toString()], () => bytes)).toThrow(
    "not UTF-8",
  );
  expect(() =>
    assertUtf8Arguments(["put", "k", "\ufffd"], () => Buffer.from("\ufffd")),
  ).not.toThrow();
  expect(() => assertUtf8Arguments(["put", "k", "é"], () => undefined)).not.toThrow();
});
