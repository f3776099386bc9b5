// Checkpoints that earlier releases wrote. Each is of `relay.mjs`, and holds 51 of its 108 states.
//
// A checkpoint is the saved progress of a search. In a result, `checkpoint.from` is the number of
// states that it resumed from. Format 2 also stores a digest (hash) of everything that the spec
// uses. Format 1 does not, so its states count as `uncheckedStates`.

import { copyFileSync, cpSync, mkdirSync, mkdtempSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { builtCommand } from "../../../build.setup.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { runCliProcess } from "../../cli/spawn-cli.ts";

const base = temporaryFolder("suite");
const stored = join(import.meta.dirname, "stored");

/** The built command is used because a checkpoint hashes the text of the language's functions as they are published. */
const projectWith = (format: string) => {
  const cwd = mkdtempSync(join(base, "project-"));
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(join(builtCommand, "../../../.."), join(cwd, "node_modules/quorate"));
  copyFileSync(join(stored, "relay.mjs.txt"), join(cwd, "relay.mjs"));
  cpSync(join(stored, format), join(cwd, "kept"), { recursive: true });
  return async (...args: string[]) =>
    (await runCliProcess(cwd, "check", "./relay.mjs", "--checkpoint", "kept", ...args)).stdout;
};

test("format 1 resumes, and every result that builds on it says what could not be checked", async () => {
  const check = projectWith("format-1");
  expect(JSON.parse(await check("--json"))).toMatchObject({
    verdict: "verified",
    states: 108,
    checkpoint: { from: 51, uncheckedStates: 51 },
  });
  const again = await check();
  expect(again).toContain("resumed from 108 states");
  expect(again).toContain(
    "51 states come from an older checkpoint, which could not be checked for edits to helpers, constants",
  );
});

test("a checkpoint in format 2 is read with all 51 states, and none counts as unchecked", async () => {
  const { verdict, checkpoint } = JSON.parse(
    await projectWith("format-2")("--json", "--states", "10"),
  );
  expect(verdict).toBe("incomplete");
  // A release that changes the language's functions changes the digest. It then keeps the states, but does not trust them.
  expect(checkpoint.from ?? checkpoint.staleStates).toBe(51);
  expect(checkpoint.uncheckedStates).toBeUndefined();
});
