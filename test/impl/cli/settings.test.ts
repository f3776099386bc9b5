import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { checkFixedSettings } from "../../../impl/cli/settings.ts";
import { type FixedSettings, saveSettings } from "../../../impl/runtime/server/settings.ts";

const folder = (): string => {
  const made = mkdtempSync(join(tmpdir(), "quorate-settings-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  return made;
};
const presumed = (value: string): FixedSettings => ({
  "--presumed": { value, why: "It matters." },
});

test("what a node was first started with it must be started with again", () => {
  const data = folder();
  checkFixedSettings(data, presumed("abort"));
  saveSettings(data, presumed("abort"));
  checkFixedSettings(data, presumed("abort"));
  const error = `--presumed: the node in ${data} was previously started with abort, not with commit. It matters. Start it with the previous value.`;
  expect(() => checkFixedSettings(data, presumed("commit"))).toThrow(error);
  saveSettings(data, presumed("commit"));
  expect(() => checkFixedSettings(data, presumed("commit"))).toThrow(error);
});

test("a folder that is not there, or holds nothing of that, asks for nothing", () => {
  checkFixedSettings(join(folder(), "none"), presumed("abort"));
  checkFixedSettings(folder(), presumed("commit"));
});

test("what is kept is out of the log's way, and refused when it is spoilt", () => {
  const data = folder();
  saveSettings(data, presumed("abort"));
  const [file, ...others] = readdirSync(data);
  expect([file.startsWith("."), others]).toEqual([true, []]);
  for (const spoilt of ["", "[", "[]", '{"--presumed":1}']) {
    writeFileSync(join(data, file), spoilt);
    expect(() => checkFixedSettings(data, presumed("abort")), spoilt).toThrow(
      `${join(data, file)} is damaged`,
    );
  }
});
