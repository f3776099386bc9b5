import { expect, test } from "vitest";
import { requireText } from "../../../impl/cli/given-text.ts";

test("binary data is refused, and a replacement character that was meant is not", () => {
  const bytes = Buffer.from([0x61, 0xff]);
  expect(() => requireText(["put", "k", bytes.toString()], () => bytes)).toThrow("not UTF-8");
  expect(() => requireText(["put", "k", "\ufffd"], () => Buffer.from("\ufffd"))).not.toThrow();
  expect(() => requireText(["put", "k", "é"], () => undefined)).not.toThrow();
});
