// The long suite tries the recorded mutations again. This only checks that it still can.
import { expect, test } from "vitest";
import { listProjectFiles } from "../architecture/project-files.ts";
import { listOutdated, readCaught } from "./caught.ts";

const files = listProjectFiles();
const caught = readCaught();

test("each recorded mutation still exists, and so does the test that caught it", () => {
  expect(listOutdated(caught, files)).toEqual([]);
});

test("a changed line, a removed source and a removed test are each reported", () => {
  const [[id, entry]] = Object.entries(caught);
  const lineIsGone = [expect.stringContaining("its line is no longer in")];
  expect(listOutdated({ another: entry }, files)).toEqual(lineIsGone);
  expect(listOutdated({ [id]: { ...entry, file: "impl/gone.ts" } }, files)).toEqual(lineIsGone);
  expect(listOutdated({ [id]: { ...entry, test: "test/gone.test.ts" } }, files)).toEqual([
    expect.stringContaining(`--record ${id}`),
  ]);
});
