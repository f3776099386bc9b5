// Checks docs/explanation/families/ against the catalogue. `npm run docs` writes the last column of
// its tables.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listImplementations } from "../../checker/cli/implementations.ts";
import { classifyExports } from "../../checker/cli/targets/module-exports.ts";
import { catalogue } from "../../specs/index.ts";
import { TOP, textOf } from "./pages.ts";

const protocols = catalogue.filter(({ family }) => family !== "lessons");
const PAGES = [...new Set(protocols.map(({ family }) => `docs/explanation/families/${family}.md`))];
const text = PAGES.map(textOf).join("\n");

test("the family pages link to every protocol", () => {
  expect(
    protocols
      .map(({ protocol }) => protocol)
      .filter((protocol) => !text.includes(`[${protocol}](`)),
  ).toEqual([]);
});

test("every instance that the family pages cite is expected to have a counterexample", async () => {
  const broken = await Promise.all(
    protocols.map(async ({ load }) =>
      [...classifyExports(await load()).instances.values()]
        .filter(({ options }) => (options.expect?.verdict ?? "verified") !== "verified")
        .map(({ target }) => target),
    ),
  );
  const named = [...text.matchAll(/`((?!quorate\/)[a-z-]+\/[\w-]+)`/g)].map(([, target]) => target);
  expect(named).not.toEqual([]);
  expect(named.filter((target) => !broken.flat().includes(target))).toEqual([]);
});

/** Fills the last cell of a table row with the implementations of the protocols in its first. */
const fillImplementations = (line: string): string => {
  const [, protocolCell = ""] = /^\| (\[[^|]*) \|/.exec(line) ?? [];
  const named = [...protocolCell.matchAll(/\[([^\]]+)\]/g)].flatMap(([, protocol]) =>
    listImplementations(protocol),
  );
  const runs =
    named.length === 0 ? "–" : [...new Set(named)].map((name) => `\`${name}\``).join(", ");
  return protocolCell === "" ? line : line.replace(/\|[^|]*\|$/, () => `| ${runs} |`);
};

test.each(PAGES)("the last column of %s lists the implementations", (page) => {
  const generated = textOf(page).split("\n").map(fillImplementations).join("\n");
  if (process.env.UPDATE_GOLDEN) writeFileSync(join(TOP, page), generated);
  else expect(textOf(page)).toBe(generated);
});
