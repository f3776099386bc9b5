// The calls of two saves, and what a reader finds after each, followed in the spec. The power fails at every call of either.
import { expect, test } from "vitest";
import type { Files } from "../../../impl/runtime/wal/files.ts";
import { UNFINISHED_SUFFIX } from "../../../impl/runtime/wal/files.ts";
import { saveAs } from "../../../impl/storage/shadow-copy.ts";
import type { Observation } from "../../../specs/language/index.ts";
import { twice } from "../../../specs/storage/shadow-copy.instances.ts";
import { expectCoverage } from "../../spec-coverage.ts";
import { forEachChoiceSequence } from "../runtime/wal/choices.ts";
import { FakeDisk } from "../runtime/wal/fake-disk.ts";
import { observer } from "./observer.ts";

type Seen = Observation<typeof twice.spec>;
const PATH = "folder/settings";
/** Each fills two sectors, the blocks of the spec. */
const CONTENTS = ["0", "1", "2"].map((digit) => digit.repeat(64));

const CALLS: Record<string, Seen["does"]> = {
  [`create ${PATH}${UNFINISHED_SUFFIX}`]: "begin",
  [`write ${PATH}${UNFINISHED_SUFFIX}`]: { inOrder: ["write", "write"] },
  [`sync ${PATH}${UNFINISHED_SUFFIX}`]: { inOrder: ["writeBackFile", "writeBackFile"] },
  [`rename ${PATH}${UNFINISHED_SUFFIX}`]: "rename",
  "syncFolder folder": "writeBackFolder",
};

const followed = async (through: (files: Files) => Files) => {
  const { follow, missed, reports } = observer(twice);
  const known = new Set<string>();
  const isComplete = await forEachChoiceSequence(100_000, async (choose) => {
    const run: [string, Seen][] = [];
    const fault = () => (choose(2) === 1 ? "die" : undefined);
    let disk = new FakeDisk(fault);
    disk.edit(PATH, () => Buffer.from(CONTENTS[0]));
    const found = async () => ({
      folder: { cache: CONTENTS.indexOf(String(await disk.files.read(PATH))) },
    });

    for (const content of CONTENTS.slice(1)) {
      const first = disk.calls.length;
      const died = await Promise.race([saveAs(through(disk.files), PATH, content), disk.died]);
      const calls = disk.calls.slice(first).map(({ kind, path }) => `${kind} ${path}`);
      // An interrupted sync promises nothing.
      if (died && calls.at(-1)?.startsWith("sync")) calls.pop();
      for (const call of calls) run.push([call, { does: CALLS[call] ?? "stutter" }]);
      run.push([died ?? "saved", { does: died ? "stutter" : "acknowledge", after: await found() }]);
      if (!died && choose(2) === 0) continue;
      disk = disk.powerFailed(choose, fault);
      run.push([
        "power fails",
        { does: ["crash", { inOrder: ["writeBackFolder", "crash"] }], after: await found() },
      ]);
    }
    const text = JSON.stringify(run);
    if (!known.has(text)) follow(run);
    known.add(text);
  });
  return { isComplete, missed: [...missed], reports };
};

test("every run is one of the spec, and every action happens", async () => {
  const { reports, ...result } = await followed((files) => files);
  expect(result).toEqual({ isComplete: true, missed: [] });
  expectCoverage("shadow-copy", twice, reports);
});

const nothing = async () => {};
const mistakes: Record<string, (files: Files) => Files> = {
  "the folder is not synced": (files) => ({ ...files, syncFolder: nothing }),
  "the file is not synced": (files) => ({
    ...files,
    open: async (path, how) => ({ ...(await files.open(path, how)), sync: nothing }),
  }),
  "the file is written in place": (files) => ({
    ...files,
    open: (_, how) => files.open(PATH, how),
    rename: nothing,
  }),
};

test.each(Object.entries(mistakes))("leaves the spec: %s", (_, mistake) =>
  expect(followed(mistake)).rejects.toThrow("diverges"),
);
