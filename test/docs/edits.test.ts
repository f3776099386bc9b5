// `applyEdit(text, diff)` applies a diff from the manual to an example file. A line starts with a
// space (context), - or +, and @@ separates hunks. `$&` must be inserted literally, although it is
// special to String.replace.
import { expect, test } from "vitest";
import { applyEdit } from "./edits.ts";

test("each hunk replaces its lines and keeps its context", () => {
  expect(applyEdit("a\nb\nc\n", " a\n-b\n+$&\n@@\n c\n+d\n")).toBe("a\n$&\nc\nd\n");
});

test.each([
  ["-x\n+y\n", "matches 0 places"],
  [" a\n+y\n", "matches 2 places"],
  ["b\n+y\n", "must start with"],
])("the edit %j is rejected", (diff, message) => {
  expect(() => applyEdit("a\nb\na\n", diff)).toThrow(message);
});
