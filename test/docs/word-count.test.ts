// Keeps each guide short enough to finish. `npm run docs:words -- FILE` prints a page's length.
import { expect, test } from "vitest";
import { manualPages, textOf } from "./pages.ts";
import { countVisibleWords } from "./word-count.ts";

const MAX_PAGE_WORDS = 3_000;
const MAX_AGENT_GUIDE_WORDS = 800;

/** The protocols' pages and the explanations have no limit. */
const UNLIMITED_SECTIONS = /^docs\/(protocols|explanation)\//;

const ADVICE = "Leave something out. Do not compress sentences or split a page to meet the limit";

const lengths = manualPages.map((page) => ({ page, words: countVisibleWords(textOf(page)) }));

test("the count skips comments, and includes the text between them", () => {
  expect(countVisibleWords("one <!-- a\nscript -->\ntwo `three`\n<!-- end -->\n")).toBe(3);
});

test(`no guide or reference page has more than ${MAX_PAGE_WORDS} words`, () => {
  const tooLong = lengths
    .filter(({ page }) => !UNLIMITED_SECTIONS.test(page))
    .filter(({ words }) => words > MAX_PAGE_WORDS);
  expect(tooLong, ADVICE).toEqual([]);
});

test(`the guide for coding agents has at most ${MAX_AGENT_GUIDE_WORDS} words`, () => {
  const words = countVisibleWords(textOf("docs/how-to/coding-agents.md"));
  expect(words, ADVICE).toBeLessThanOrEqual(MAX_AGENT_GUIDE_WORDS);
});
