// Uses the playground in Firefox. Playwright needs a build of its own for that, so this file drives
// the installed Firefox with Puppeteer, which is one of the site's tools.
import { createRequire } from "node:module";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { findBrowser } from "../checker/report/browser.ts";
import { blocksOf, TOP } from "../docs/pages.ts";
import { serveSite } from "./built-site.ts";
import { FIXED, STEP_LINE, withStep } from "./reader.ts";

const puppeteer = createRequire(join(TOP, "docs/package.json"))("puppeteer-core");
const server = await serveSite();
const browser = await puppeteer.launch({
  browser: "firefox",
  executablePath: findBrowser("FIREFOX", ["firefox-esr", "firefox"]),
  defaultViewport: { width: 1280, height: 800 },
  timeout: 120_000,
});
const page = await browser.newPage();
page.setDefaultTimeout(120_000);

afterAll(async () => {
  await browser.close();
  await server.close();
});

beforeEach(async () => {
  await page.goto(`${server.resolvedUrls!.local[0]}playground.html`);
  await page.waitForSelector(".cm-line");
});

const readText = async (frame: typeof page, selector: string): Promise<string> => {
  const element = await frame.waitForSelector(selector);
  return element.evaluate(({ innerText }: { innerText: string }) => innerText);
};

const checkSpec = async (text: string) => {
  await page.focus(".cm-content");
  await page.keyboard.down("Control");
  await page.keyboard.press("a");
  await page.keyboard.up("Control");
  await page.evaluate(`document.execCommand("insertText", false, ${JSON.stringify(text)})`);
  await page.click(".playground .primary");
  return readText(page, ".playground .status[data-verdict]");
};

test("in Firefox, the playground checks an edited spec, and shows its counterexample", async () => {
  expect(await checkSpec(FIXED)).toMatch(/^verified ?withdrawal\/2 Every property holds/);

  const stricter = FIXED.replace(/neverOverdrawn: .* \}/, "neverEmpty: (s) => s.balance > 0 }");
  expect(await checkSpec(stricter)).toContain("neverEmpty has a counterexample of 2 steps");
  const viewer = await (await page.waitForSelector("iframe[title=Counterexample]")).contentFrame();
  const header = await readText(viewer, "header");
  expect(header).toContain("neverEmpty does not hold after step 2");
  expect(header).toMatch(/withdrawal\.ts:\d+/);
  await viewer.click(".step nav button");
  await expect.poll(() => readText(viewer, ".step nav span")).toBe("Step 1 of 2");
});

test.each([
  ["an error", "missing();", "missing is not defined"],
  ["an endless loop", "while (s.balance > 0) {}", "endless"],
])("in Firefox, %s in a step is reported with its action and its line", async (_, body, text) => {
  expect(await checkSpec(withStep(body))).toMatch(
    new RegExp(`^error ?withdrawal\\.ts:${STEP_LINE} .*withdraw\\b.*${text}`),
  );
});

test("in Firefox, a design with instants is verified for all time", async () => {
  const { text } = blocksOf("file").find(({ name }) => name === "printer-lease.ts")!;
  expect(await checkSpec(text)).toMatch(/^verified ?printer-lease\/4-1-1 /);
});
