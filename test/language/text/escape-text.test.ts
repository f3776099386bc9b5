import { expect, test } from "vitest";
import { escapeControlCharacters, escapeLines } from "../../../specs/language/text/escape-text.ts";

test.each([
  ["\u001b[2J\r\n\u009b\u202e", "\\u001b[2J\\r\\n\\u009b\\u202e"],
  ["  ::error file=a::x", "  \\u003a:error file=a::x"],
  ["a ##[error]x ##vso[task.complete]", "a \\u0023#[error]x \\u0023#vso[task.complete]"],
  ["##teamcity[buildProblem]", "\\u0023#teamcity[buildProblem]"],
  ["::1 Łódź a::error::b ## title", "::1 Łódź a::error::b ## title"],
])("%j is printed as %j", (text, escaped) => {
  expect(escapeControlCharacters(text)).toBe(escaped);
  expect(escapeControlCharacters(escaped)).toBe(escaped);
  expect(JSON.parse(escapeLines(JSON.stringify(text)))).toBe(text);
});

test("a message keeps its lines, but none of them is a command", () => {
  expect(escapeLines("a\r\n\t::error::b\rc")).toBe("a\n\t\\u003a:error::b\\rc");
});

test("a tab neither hides a command nor starts one", () => {
  expect(escapeLines("::error title=a\tb::c")).toBe("\\u003a:error title=a\tb::c");
  expect(escapeLines("a\t::error::b")).toBe("a\t::error::b");
});
