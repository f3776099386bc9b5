// Every relative link in README.md and the manual leads to a file, and to a heading if it names one.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { allPages, anchorOf, TOP, textOf } from "./pages.ts";

test.each(allPages)("%s has no broken link", (page) => {
  const links = [...textOf(page).matchAll(/\]\(([^)#:?]*)(?:\?[^)#]*)?(?:#([^)]+))?\)/g)];
  const broken = links.filter(([, path, heading]) => {
    const file = path === "" ? join(TOP, page) : join(TOP, dirname(page), path);
    const headings = () =>
      [...readFileSync(file, "utf8").matchAll(/^#+ (.*)$/gm)].map(([, text]) => anchorOf(text));
    return !existsSync(file) || (heading !== undefined && !headings().includes(heading));
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});
