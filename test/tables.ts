// Tables of the manual that are generated from the checker's results: `UPDATE_GOLDEN=1 npx vitest run ...` rewrites them.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { expect } from "vitest";

const FOLDER = resolve(import.meta.dirname, "../docs/explanation/tables");

/** Compares a page with `docs/explanation/tables/NAME.md`. */
export const expectTable = (name: string, page: string): void => {
  const file = resolve(FOLDER, `${name}.md`);
  if (process.env.UPDATE_GOLDEN) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, page);
    return;
  }
  expect(existsSync(file), `${file} is missing; UPDATE_GOLDEN=1 writes it`).toBe(true);
  expect(page).toBe(readFileSync(file, "utf8"));
};

export const markdownTable = (
  headings: readonly string[],
  rows: readonly (readonly string[])[],
): string =>
  [headings, headings.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |\n`).join("");
