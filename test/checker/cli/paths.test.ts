import { posix, win32 } from "node:path";
import { expect, test } from "vitest";
import { toImportSpecifier, toPortablePath } from "../../../checker/cli/paths.ts";
import { parseTarget } from "../../../checker/cli/targets/parse-target.ts";

test.each([
  [".\\specs", { kind: "folder", path: "C:\\app\\specs" }],
  ["specs\\", { kind: "folder", path: "C:\\app\\specs" }],
  ["specs\\locks", { kind: "folder", path: "C:\\app\\specs\\locks" }],
  ["..\\other", { kind: "folder", path: "C:\\other" }],
  ["./specs", { kind: "folder", path: "C:\\app\\specs" }],
  ["D:/specs", { kind: "folder", path: "D:\\specs" }],
  ["\\\\server\\share\\specs", { kind: "folder", path: "\\\\server\\share\\specs" }],
  [".\\specs\\lock.ts#two", { kind: "file", path: "C:\\app\\specs\\lock.ts", name: "two" }],
  ["raft/3", { kind: "protocol", protocol: "raft", instance: "3" }],
])("parseTarget parses %s on Windows", (text, expected) =>
  expect(parseTarget(text, "C:\\app", win32)).toMatchObject(expected),
);

test("on POSIX, a backslash is part of a name", () => {
  expect(parseTarget("a\\b", "/app", posix).kind).toBe("protocol");
  expect(parseTarget("/specs", "/app", posix)).toMatchObject({ kind: "folder", path: "/specs" });
  expect(toPortablePath("/app", "/app/a\\b.ts", posix)).toBe("a\\b.ts");
});

test.each([
  ["C:\\app\\specs\\lock.ts", "./specs/lock.ts"],
  ["C:\\lock.ts", "../lock.ts"],
  ["C:\\app\\..lock.ts", "./..lock.ts"],
  ["D:\\my specs\\lock.ts", "file:///D:/my%20specs/lock.ts"],
  ["\\\\server\\share\\lock.ts", "file://server/share/lock.ts"],
])("toImportSpecifier converts %s on Windows", (file, expected) =>
  expect(toImportSpecifier("C:\\app", file, win32)).toBe(expected),
);
