// Some flags, such as two-phase commit's --presumed, must never change after a node's first start.
// They are saved in its data folder, and checked at each start.
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkFixedSettings } from "../../../impl/cli/settings.ts";
import { type FixedSettings, saveSettings } from "../../../impl/runtime/server/settings.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const presumed = (value: string): FixedSettings => ({
  "--presumed": { value, why: "It matters." },
});

test("a node must restart with the fixed settings of its first start", () => {
  const data = temporaryFolder();
  checkFixedSettings(data, presumed("abort"));
  saveSettings(data, presumed("abort"));
  checkFixedSettings(data, presumed("abort"));
  const error = `--presumed: the node in ${data} was previously started with abort, not with commit. It matters. Start it with the previous value.`;
  expect(() => checkFixedSettings(data, presumed("commit"))).toThrow(error);
  saveSettings(data, presumed("commit"));
  expect(() => checkFixedSettings(data, presumed("commit"))).toThrow(error);
});

test("a missing or empty folder accepts any settings", () => {
  checkFixedSettings(join(temporaryFolder(), "none"), presumed("abort"));
  checkFixedSettings(temporaryFolder(), presumed("commit"));
});

test("settings are stored in a dot file, which is rejected if damaged", () => {
  const data = temporaryFolder();
  saveSettings(data, presumed("abort"));
  const [file, ...others] = readdirSync(data);
  expect([file.startsWith("."), others]).toEqual([true, []]);
  for (const damaged of ["", "[", "[]", '{"--presumed":1}']) {
    writeFileSync(join(data, file), damaged);
    expect(() => checkFixedSettings(data, presumed("abort")), damaged).toThrow(
      `${join(data, file)} is damaged`,
    );
  }
});
