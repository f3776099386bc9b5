// Generates the page of known results, and checks that everything it names exists. Each
// protocol's own test checks the verdicts.
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { catalogue } from "../../specs/index.ts";
import { expectResultPage, markdownTable } from "../tables.ts";
import { results } from "./known-results.ts";
import { protocolOf } from "./protocol-of.ts";

const ROOT = join(import.meta.dirname, "../..");
const PAGES = join(ROOT, "docs/explanation/results");
const rows: string[][] = [];

for (const { protocol, load } of catalogue) {
  const { instances, mutants } = protocolOf(await load());
  /** The link or the target that shows a result. */
  const formatEvidence = (evidence: string): string => {
    const isFile = existsSync(join(ROOT, evidence));
    // The package has no tests, so a link to one would be broken there.
    if (isFile && evidence.startsWith("test/")) return `${protocol}: \`${evidence}\``;
    if (isFile)
      return `${protocol}: [${evidence.split("/").at(-1)}](${relative(PAGES, join(ROOT, evidence))})`;
    const instance = instances.find(({ name }) => name === evidence);
    if (instance !== undefined) return `\`${instance.target}\``;
    const mutant = mutants.find((each) => each.mutant === evidence);
    if (mutant === undefined)
      throw new Error(`${protocol}: no instance, mutant or file is called "${evidence}"`);
    return `\`${mutant.target} --mutant "${evidence}"\``;
  };
  for (const [statement, evidence] of Object.entries(results[protocol] ?? {}))
    rows.push([protocol, statement, formatEvidence(evidence)]);
}

test("every protocol with known results is in the catalogue", () => {
  expect(new Set(rows.map(([protocol]) => protocol))).toEqual(new Set(Object.keys(results)));
});

test("the page of known results is up to date", () => {
  // The evidence already names the protocol.
  const cells = rows.map(([, statement, evidence]) => [statement, evidence]);
  expectResultPage(
    "known-results",
    `# Known results

This table lists results about the protocols from papers, manuals and textbooks, each with the target or file that reproduces it.
It adds to [the protocols' pages](../../protocols/index.md), which show what goes wrong without each rule.
Put \`npx quorate check\` before a target. For published flaws of real systems, see the [lessons](../lessons.md). This page is generated from
\`test/specs/known-results.ts\`.

${markdownTable(["result", "shown by"], cells)}`,
  );
});
