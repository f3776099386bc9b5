// Node.js decodes invalid bytes in an argument as U+FFFD. To tell them from a real U+FFFD,
// assertUtf8Arguments reads the raw command line through its second argument.
import { expect, test } from "vitest";
import { assertUtf8Arguments } from "../../../impl/cli/parse-flags.ts";

test("assertUtf8Arguments rejects invalid UTF-8, but accepts a literal replacement character", () => {
  const bytes = Buffer.from([0x61, 0xff]);
  expect(() => assertUtf8Arguments(["put", "k", bytes.toString()], () => bytes)).toThrow(
    "not UTF-8",
  );
  expect(() =>
    assertUtf8Arguments(["put", "k", "\ufffd"], () => Buffer.from("\ufffd")),
  ).not.toThrow();
  expect(() => assertUtf8Arguments(["put", "k", "é"], () => undefined)).not.toThrow();
});
