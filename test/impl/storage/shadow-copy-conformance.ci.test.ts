// Checks the disk calls of two saves, and the file's contents after each, against the shadow-copy
// spec. The power fails at every call.
//
// A save writes a temporary file, and renames it over the old one. An observation names the spec
// action that a call `does` ("stutter" is none), and `follow` throws if the spec does not allow the
// run. `twice` is the spec's instance with two saves.
import { expect, test } from "vitest";
import type { Files } from "../../../impl/runtime/wal/files.ts";
import { UNFINISHED_SUFFIX } from "../../../impl/runtime/wal/files.ts";
import { saveAs } from "../../../impl/storage/shadow-copy.ts";
import type { Observation } from "../../../specs/language/index.ts";
import { twice } from "../../../specs/storage/shadow-copy.instances.ts";
import { expectCoverage } from "../../spec-coverage.ts";
import { forEachChoiceSequence } from "../runtime/wal/choices.ts";
import { FakeDisk } from "../runtime/wal/fake-disk.ts";
import { createSpecObserver } from "./spec-observer.ts";

type SaveObservation = Observation<typeof twice.spec>;
const PATH = "folder/settings";
/** Each fills two sectors, the blocks of the spec. */
const CONTENTS = ["0", "1", "2"].map((digit) => digit.repeat(64));

const CALLS: Record<string, SaveObservation["does"]> = {
  [`create ${PATH}${UNFINISHED_SUFFIX}`]: "begin",
  [`write ${PATH}${UNFINISHED_SUFFIX}`]: { inOrder: ["write", "write"] },
  [`sync ${PATH}${UNFINISHED_SUFFIX}`]: { inOrder: ["writeBackFile", "writeBackFile"] },
  [`rename ${PATH}${UNFINISHED_SUFFIX}`]: "rename",
  "syncFolder folder": "writeBackFolder",
};

const checkAllRuns = async (wrapFiles: (files: Files) => Files) => {
  const { follow, missed, reports } = createSpecObserver(twice);
  const known = new Set<string>();
  const isComplete = await forEachChoiceSequence(100_000, async (choose) => {
    const run: [string, SaveObservation][] = [];
    const fault = () => (choose(2) === 1 ? "die" : undefined);
    let disk = new FakeDisk(fault);
    disk.edit(PATH, () => Buffer.from(CONTENTS[0]));
    const observeFile = async () => ({
      folder: { cache: CONTENTS.indexOf(String(await disk.files.read(PATH))) },
    });

    for (const content of CONTENTS.slice(1)) {
      const first = disk.calls.length;
      const died = await Promise.race([saveAs(wrapFiles(disk.files), PATH, content), disk.died]);
      const calls = disk.calls.slice(first).map(({ kind, path }) => `${kind} ${path}`);
      // An interrupted sync promises nothing.
      if (died && calls.at(-1)?.startsWith("sync")) calls.pop();
      for (const call of calls) run.push([call, { does: CALLS[call] ?? "stutter" }]);
      run.push([
        died ?? "saved",
        { does: died ? "stutter" : "acknowledge", after: await observeFile() },
      ]);
      if (!died && choose(2) === 0) continue;
      disk = disk.powerFailed(choose, fault);
      run.push([
        "power fails",
        { does: ["crash", { inOrder: ["writeBackFolder", "crash"] }], after: await observeFile() },
      ]);
    }
    const text = JSON.stringify(run);
    if (!known.has(text)) follow(run);
    known.add(text);
  });
  return { isComplete, missed: [...missed], reports };
};

test("saveAs conforms to the spec and takes every action", async () => {
  const { reports, ...result } = await checkAllRuns((files) => files);
  expect(result).toEqual({ isComplete: true, missed: [] });
  expectCoverage("shadow-copy", twice, reports);
});

const noop = async () => {};
const bugs: Record<string, (files: Files) => Files> = {
  "the folder is not synced": (files) => ({ ...files, syncFolder: noop }),
  "the file is not synced": (files) => ({
    ...files,
    open: async (path, how) => ({ ...(await files.open(path, how)), sync: noop }),
  }),
  "the file is written in place": (files) => ({
    ...files,
    open: (_, how) => files.open(PATH, how),
    rename: noop,
  }),
};

test.each(Object.entries(bugs))("saveAs diverges from the spec if %s", (_, bug) =>
  expect(checkAllRuns(bug)).rejects.toThrow("diverges"),
);
