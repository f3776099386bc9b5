// The reference of the command line is generated. `npm run docs` writes it.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildCommandLinePage } from "./command-line-page.ts";
import { TOP, textOf } from "./pages.ts";

const PAGE = "docs/reference/command-line.md";

test(`${PAGE} lists the commands and options that the parser has`, async () => {
  const page = await buildCommandLinePage();
  if (process.env.UPDATE_GOLDEN) writeFileSync(join(TOP, PAGE), page);
  expect(textOf(PAGE)).toBe(page);
});
