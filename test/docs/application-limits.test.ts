// Writes the limits of the guide to applications from the table of simplifications.
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { SIMPLIFICATIONS } from "../../checker/async/simplifications.ts";

const PAGE = new URL("../../docs/how-to/applications.md", import.meta.url);
const LIMITS = /(?<=<!-- limits -->\n\n).*?(?=\n\n<!-- end of limits -->)/s;

const formatLimits = (): string => {
  const standIns = new Set(SIMPLIFICATIONS.map(({ standIn }) => standIn));
  const rows = [...standIns].flatMap((standIn) => {
    const refused = SIMPLIFICATIONS.filter(
      (row) => row.standIn === standIn && row.handling === "refused",
    ).map(({ behavior }) => behavior);
    return refused.length > 0 ? [`| ${standIn} | ${refused.join("; ")} |`] : [];
  });
  return ["| part | gives `error` |", "|---|---|", ...rows].join("\n");
};

test("the guide's limits are those of the table of simplifications", () => {
  if (process.env.UPDATE_GOLDEN)
    writeFileSync(PAGE, readFileSync(PAGE, "utf8").replace(LIMITS, formatLimits));
  expect(LIMITS.exec(readFileSync(PAGE, "utf8"))?.[0]).toBe(formatLimits());
});
