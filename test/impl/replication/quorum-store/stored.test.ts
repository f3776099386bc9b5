// The folder in `stored/` was written by the first release: three puts, two of them to one key.
// The one in `stored-lineage/` has two compare-and-sets of one key, with a restart between them.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startStore } from "../../../../impl/entries/quorum-store.ts";
import { getStored } from "../../../../impl/replication/quorum-store/copies.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

test("startStore opens the first release's data, and can update it", async () => {
  const data = temporaryFolder();
  cpSync(join(import.meta.dirname, "stored"), data, { recursive: true });
  const store = await startStore({ data, initialise: false });
  expect(await store.get({ key: "colour" })).toMatchObject({
    type: "value",
    value: "green é😀",
    version: { counter: 2 },
  });
  expect(await store.list()).toEqual({ type: "keys", keys: ["__proto__", "colour"] });
  expect(await store.cas({ key: "colour", expected: "green é😀", value: "red" })).toMatchObject({
    version: { counter: 3 },
  });
  await store.close();
  const reopened = await startStore({ data });
  expect(await reopened.get({ key: "colour" })).toMatchObject({ value: "red" });
  await reopened.close();
});

test("startStore opens copies that have a lineage, and a cas continues from them", async () => {
  const data = temporaryFolder();
  cpSync(join(import.meta.dirname, "stored-lineage"), data, { recursive: true });
  const store = await startStore({ data, initialise: false });
  const version = { counter: 2, node: "a" };
  expect(getStored(store.node.state.state.copies, "colour")?.copy).toMatchObject({
    value: "green",
    lineage: { version, since: { counter: 1 }, winners: [version] },
  });
  expect(await store.cas({ key: "colour", expected: "green", value: "red" })).toMatchObject({
    type: "written",
    version: { counter: 3 },
  });
  await store.close();
});
