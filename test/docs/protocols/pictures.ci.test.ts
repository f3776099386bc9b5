// Searches for the run of every picture again, and compares it with the run that was drawn.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { TOP, textOf } from "../pages.ts";
import { findRun, getPictureFile, listPictures } from "./pictures.ts";

const pictures = listPictures();

test.each(pictures)("the picture $name shows the run that the checker finds", async (picture) => {
  const { digest } = await findRun(picture);
  const advice = `Run: npm run docs:pictures -- ${picture.name}`;
  expect(textOf(getPictureFile(picture)).split("\n")[0], advice).toContain(digest);
});

test("every picture file belongs to exactly one marker", () => {
  const files = readdirSync(join(TOP, "docs/protocols/pictures"));
  expect(files.sort()).toEqual(pictures.map(({ name }) => `${name}.svg`).sort());
});
