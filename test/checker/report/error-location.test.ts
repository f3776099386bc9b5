import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { resultText } from "../../../checker/index.ts";
import { instancesOf, mutant, range, spec } from "../../../specs/language/index.ts";

type Effect = (s: { n: number }) => undefined;

/** A spec that goes wrong in its only action. */
const wrong = (constants: { how: keyof typeof HOW }) =>
  spec({
    name: "wrong",
    state: { n: range(0, 2) },
    init: { n: 0 },
    actions: {
      go: { effect: HOW[constants.how] },
    },
    witnesses: { gone: (s) => s.n > 0 },
  });

const HOW = {
  throws: (() => void (undefined as never as { n: number }).n) as Effect,
  "writes too much": ((s) => void (s.n += 9)) as Effect,
};
const instance = instancesOf(import.meta.url);
const textOf = async (of: Parameters<typeof check>[0], given?: Parameters<typeof check>[0]) =>
  resultText(await check(of), given).split("\n");

test("what code of the author's throws is told with its line", async () => {
  const throws = instance(wrong, { how: "throws" });
  expect(await textOf(throws, throws)).toContain(
    "    at test/checker/report/error-location.test.ts:21 (use --stack for the stack trace)",
  );
});

test("what an effect wrote, and is refused after it, is told with the line of the action", async () => {
  const writes = instance(wrong, { how: "writes too much" });
  expect(await textOf(writes, writes)).toContain(
    "    at test/checker/report/error-location.test.ts:15",
  );
});

test("of a mutant's own action no line is told: the text that would be found is another", async () => {
  const fine = instance(wrong, { how: "writes too much" });
  const worse = mutant(fine, "more", {
    actions: { go: { effect: (s) => void (s.n += 8) as undefined } },
    breaks: "deadlock",
  });
  expect((await textOf(worse, worse)).filter((line) => line.startsWith("    at "))).toEqual([]);
});

test("the text of a result that was copied has no places, and a call that is wrong none either", async () => {
  const writes = instance(wrong, { how: "writes too much" });
  expect(resultText({ ...(await check(writes)) })).not.toMatch(/^ {4}at /m);
  expect(resultText(await check(writes, { properties: ["go"] }), writes)).not.toMatch(/^ {4}at /m);
});

test.each([
  ["at effect (/app/(specs)/a.ts:3:9)", "(specs)/a.ts:3"],
  ["at /app/old (2)/a.ts:3:9", "old (2)/a.ts:3"],
  ["at effect (file:///app/old%20(2)/a.ts?v=1:3:9)", "old (2)/a.ts:3"],
  ["at eval (eval at run (/app/a.ts:1:2), <anonymous>:3:9)", undefined],
])("parentheses in the frame %s", async (frame, place) => {
  const { findThrowLocation: thrownAt } = await import(
    "../../../checker/report/source/error-location.ts"
  );
  expect(thrownAt(`Error\n    ${frame}`, "/app")).toBe(place);
});
