// Tests the line that shows the progress of a search. The terminal codes `[2K` and `[1G` erase the
// line and move the cursor to its start.
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { createStatusLine } from "../../../checker/cli/status-line.ts";
import { HOSTILE } from "../../support/hostile-text.ts";

const createStream = (properties: object) => {
  const source = new PassThrough();
  const stream = Object.assign(source, properties) as unknown as NodeJS.WriteStream;
  // Without a size, newer versions of Node return only the first chunk.
  return { stream, written: () => String(source.read(source.readableLength) ?? "") };
};

test("on a terminal, the status line is overwritten and finally cleared", () => {
  const { stream, written } = createStream({ isTTY: true, columns: 40 });
  const line = createStatusLine(stream);
  line.show((columns) => `${columns} columns`);
  expect(written()).toBe("\u001b[2K\u001b[1G40 columns");
  line.show(() => "too soon to be read");
  expect(written()).toBe("");
  line.clear();
  expect(written()).toBe("\u001b[2K\u001b[1G");
  line.clear();
  expect(written()).toBe("");
});

test("a terminal that does not know its width gets 80 columns", () => {
  const { stream, written } = createStream({ isTTY: true, columns: 0 });
  createStatusLine(stream).show(String);
  expect(written()).toContain("80");
});

test("without a terminal, a status line is printed only every 30 seconds", () => {
  const { stream, written } = createStream({});
  let now = 5_000;
  const line = createStatusLine(stream, () => now);
  const shownAfter = (seconds: number) => {
    now += 1_000 * seconds;
    line.show((columns) => `${columns} columns`);
    return written();
  };
  expect([0, 29, 1, 1, 28, 1].map(shownAfter)).toEqual([
    "",
    "",
    "120 columns\n",
    "",
    "",
    "120 columns\n",
  ]);
  line.clear();
  expect(written()).toBe("");
});

test("a status line escapes its text, and still fits on one line", () => {
  const { stream, written } = createStream({ isTTY: true, columns: 16 });
  createStatusLine(stream).show(() => HOSTILE);
  expect(written()).toBe("\u001b[2K\u001b[1G\\u001b[31m\\u001");
});
