// Runs the examples of docs/reference/javascript.md. The report on each mistake must name the
// section that it stands in, and each correction must pass quietly.
import { rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCli } from "../checker/cli/run-cli.ts";
import { anchorOf, blocksOf, textOf } from "./pages.ts";
import { createProject } from "./project.ts";

const PAGE = "docs/reference/javascript.md";

const sections = textOf(PAGE)
  .split("\n## ")
  .slice(1)
  .map((text) => ({
    anchor: anchorOf(text.split("\n")[0]),
    rows: [...text.matchAll(/^\| `(.*)` \| `(.*)` \|$/gm)],
  }));

const examples = sections.flatMap(({ anchor, rows }) =>
  rows.map(([, mistake, correction]) => ({ anchor, mistake, correction })),
);

/** An example consists of named steps, the statements of an effect, or a condition. */
const formatSteps = (example: string): string => {
  if (/^\w+: /.test(example)) return example;
  return `buy: (s, me) => { ${example.endsWith(";") ? example : `if (${example}) s.sold++;`} }`;
};

const [{ text: declarations }] = blocksOf("file").filter(({ page }) => page === PAGE);

const formatSpec = (example: string): string => `
import { isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import { equal, instance, program } from "quorate";
${declarations}
const outside = { sold: 0 };
const shop = () => program({
  name: "shop",
  state,
  init: {
    sold: 0, owner: Buyer.values[0], held: 0, cart: { seat: 0 }, saved: { seat: 0 }, active: null,
    orders: [{ seat: 1 }, { seat: 1 }], free: [1, 2], prices: {},
  },
  processes: (process) => ({ clerk: process({ once: { ${formatSteps(example)} } }) }),
});
export const only = instance(shop, {});
`;

let project: string;
beforeAll(() => {
  project = createProject([]);
});
afterAll(() => rmSync(dirname(project), { recursive: true, force: true }));

let fileCount = 0;

const checkExample = (example: string) => {
  const file = `./example-${++fileCount}.mjs`;
  writeFileSync(join(project, file), formatSpec(example));
  return runCli(project, "check", file, "--fail-on-warnings");
};

test("every difference has an example", () => {
  const without = sections.filter(({ rows }) => rows.length === 0);
  expect(without.map(({ anchor }) => anchor)).toEqual(["what-the-checker-can-miss"]);
});

test.for(examples)("the report on $mistake names its section", async ({ anchor, mistake }) => {
  const { stdout, stderr } = await checkExample(mistake);
  expect(stdout, stderr).toContain(`see node_modules/quorate/${PAGE}#${anchor}\n`);
});

test.for(examples)("$correction passes without a warning", async ({ correction }) => {
  const { status, stdout, stderr } = await checkExample(correction);
  expect(status, stdout + stderr).toBe(0);
});

test("an unrelated error does not name the page", async () => {
  const { status, stdout } = await checkExample("s.sold = 9;");
  expect(status).toBe(2);
  expect(stdout).not.toContain(PAGE);
});
