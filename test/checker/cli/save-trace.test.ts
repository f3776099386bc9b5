// Tests how a counterexample is saved for `quorate replay`. The sample is a violation of the
// property `oneOwner` in the instance relay/2.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeEach, expect, test } from "vitest";
import {
  createStdoutContext,
  saveTrace,
  saveTraces,
} from "../../../checker/cli/traces/save-trace.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { violated } from "../report/sample-results.ts";
import { good } from "./specs/counters.ts";

const [trace] = violated.violations;
let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});

test("saveTrace names the file after the target and property, and returns the replay command", () => {
  expect(saveTrace(trace, folder)).toBe("quorate replay .quorate/relay-2.oneOwner.trace.json");
  expect(
    JSON.parse(readFileSync(join(folder, ".quorate/relay-2.oneOwner.trace.json"), "utf8")),
  ).toEqual(trace);
  expect(readFileSync(join(folder, ".quorate/.gitignore"), "utf8")).toBe("*\n");
});

test("saveTrace stores the relative path to the spec", () => {
  const module = pathToFileURL(join(folder, "specs/relay.ts")).href;
  saveTrace({ ...trace, module }, folder);
  const saved = JSON.parse(
    readFileSync(join(folder, ".quorate/relay-2.oneOwner.trace.json"), "utf8"),
  );
  expect(saved).toEqual({ ...trace, module, path: "../specs/relay.ts" });
});

test("saveTrace puts a mutant's name in the file name", () => {
  expect(saveTrace({ ...trace, mutant: "it's too early!" }, folder)).toBe(
    "quorate replay .quorate/relay-2.it-s-too-early.oneOwner.trace.json",
  );
});

test("saveTrace keeps non-Latin names, and truncates long ones", () => {
  expect(saveTrace({ ...trace, property: "互斥" }, folder)).toBe(
    "quorate replay .quorate/relay-2.互斥.trace.json",
  );
  const long = saveTrace(
    { ...trace, mutant: "é".repeat(500), property: "safe".repeat(100) },
    folder,
  );
  expect(long).toBe(
    `quorate replay .quorate/relay-2.${"é".repeat(38)}.${"safe".repeat(19)}s.trace.json`,
  );
  expect(
    JSON.parse(readFileSync(join(folder, long.slice("quorate replay ".length)), "utf8")).property,
  ).toBe("safe".repeat(100));
});

test("properties whose names differ only in punctuation get separate files", () => {
  const [less, more] = ["n < 2", "n > 2"].map((property) => ({ ...trace, property }));
  const { getReplayCommand } = createStdoutContext(saveTraces([less, more], folder), good, folder);
  const files = [less, more].map((saved) =>
    getReplayCommand(saved)!.slice("quorate replay ".length),
  );
  expect(files).toEqual([".quorate/relay-2.n-2.trace.json", ".quorate/relay-2.n-2.2.trace.json"]);
  expect(
    files.map((file) => JSON.parse(readFileSync(join(folder, file), "utf8")).property),
  ).toEqual(["n < 2", "n > 2"]);
});

test("saveTrace suggests --json if it cannot write the file", () => {
  writeFileSync(join(folder, ".quorate"), "a file in the way");
  expect(saveTrace(trace, folder)).toMatch(
    /^the trace could not be saved \(.*\); add --json > run\.json to this check, then: quorate replay run\.json$/,
  );
});
