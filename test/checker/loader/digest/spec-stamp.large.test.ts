// Real threads that import another spec than the one that is being checked.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { built } from "../../../build.setup.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { runCliProcess } from "../../cli/spawn-cli.ts";

const cwd = temporaryFolder("suite");

/** Only the main thread's copy fails, and only far from the states that workers rehearse. */
const cube = (limit: string) => `import { isMainThread } from "node:worker_threads";
import { instancesOf, range, spec } from ${JSON.stringify(built("specs/language/index.ts"))};
const limit: number = ${limit};
const each = (make: (name: string) => any) => Object.fromEntries([..."abcdefghij"].map((name) => [name, make(name)]));
const cube = () => spec({
  name: "cube",
  state: each(() => range(0, 4)),
  init: each(() => 0),
  actions: each((name) => ({ effect: (s: any) => { s[name] = (s[name] + 1) % 5; } })),
  invariants: { near: (s) => [..."abcdefghij"].some((name) => s[name] !== limit) },
});
export const one = instancesOf(import.meta.url)(cube, {});
`;

const checked = async (file: string, limit: string) => {
  writeFileSync(join(cwd, file), cube(limit));
  return JSON.parse(
    (await runCliProcess(cwd, "check", `./${file}`, "--workers", "2", "--json")).stdout,
  );
};

test("a worker with the same spec takes part", async () => {
  expect(await checked("same.mts", "4")).toMatchObject({
    verdict: "violated",
    workers: { used: 2 },
  });
});

test("a worker whose copy captures another value does not", async () => {
  expect(await checked("other.mts", "isMainThread ? 4 : 99")).toMatchObject({
    verdict: "violated",
    workers: {
      used: 1,
      alone: { message: expect.stringContaining("the invariant near, or something that it uses") },
    },
  });
});
