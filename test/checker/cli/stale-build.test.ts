import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeStaleBuild } from "../../../checker/cli/stale-build.ts";

/** Makes a folder whose files were saved at the given seconds. */
const createFolder = (files: Record<string, number>) => {
  const root = mkdtempSync(join(tmpdir(), "quorate-clone-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, seconds] of Object.entries(files)) {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, "");
    utimesSync(path, seconds, seconds);
  }
  return root;
};

const BUILT = { "dist/THIRD-PARTY-LICENSES.txt": 2000 };
const CLONE = { ...BUILT, ".build/build.js": 1000, "specs/index.ts": 1000 };

test.each(["specs/commit/deciding.ts", "impl/consensus/raft.ts", "checker/index.ts"])(
  "a clone whose %s was saved after the build gets a warning that names it",
  (file) => {
    const warning = describeStaleBuild(createFolder({ ...CLONE, [file]: 3000 }));
    expect(warning).toContain(`${file} was saved after it`);
    expect(warning).toContain("npm run build");
  },
);

test("a clone gets no warning for newer files that are not built", () => {
  const newer = { "specs/README.md": 3000, "test/raft.test.ts": 3000, "booking.ts": 3000 };
  expect(describeStaleBuild(createFolder({ ...CLONE, ...newer }))).toBeUndefined();
});

test("an installed package gets no warning, in whatever order it was unpacked", () => {
  expect(describeStaleBuild(createFolder({ ...BUILT, "specs/index.ts": 3000 }))).toBeUndefined();
});
