// Keeps each guide short enough to finish. `npm run docs:words -- FILE` prints a page's length.
import { expect, test } from "vitest";
import { textOf } from "./pages.ts";
import { countVisibleWords } from "./word-count.ts";

const MAX_AGENT_GUIDE_WORDS = 800;

const ADVICE = "Leave something out. Do not compress sentences or split a page to meet the limit";

test("the count skips comments, and includes the text between them", () => {
  expect(countVisibleWords("one <!-- a\nscript -->\ntwo `three`\n<!-- end -->\n")).toBe(3);
});

test(`the guide for coding agents has at most ${MAX_AGENT_GUIDE_WORDS} words`, () => {
  const words = countVisibleWords(textOf("docs/how-to/coding-agents.md"));
  expect(words, ADVICE).toBeLessThanOrEqual(MAX_AGENT_GUIDE_WORDS);
});
