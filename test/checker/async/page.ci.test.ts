// Opens the HTML page of a scenario's counterexample in Chromium. In the scenario, a lost reply
// makes two servers charge for the same order.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { explore } from "../../../checker/async/index.ts";
import { renderScenarioPage } from "../../../checker/async/report/scenario-page.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { openBrowser, openPage } from "../report/browser.ts";
import { checkout, claimThenCharge } from "./payments.ts";

const file = join(temporaryFolder("suite"), "trace.html");

test("the page shows each step with its source and its changes", async () => {
  const { counterexample } = await explore(checkout(claimThenCharge), { faults: { lose: 1 } });
  writeFileSync(file, renderScenarioPage("checkout", counterexample!, "quorate check"));
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page, problems } = await openPage(browser, pathToFileURL(file).href);
  expect(await page.textContent("h1")).toMatch(/^chargedOnce does not hold after step \d+\.$/);
  expect(await page.locator(".message.lost").count()).toBe(1);
  const detail = await page.textContent(".step");
  expect(detail).toContain("await bank.charge(500);");
  // The bank lists the idempotency key of each charge, and these two have none.
  expect(detail).toContain("[undefined] → [undefined, undefined]");
  // The key k selects the previous step.
  for (const _ of counterexample!.steps) await page.keyboard.press("k");
  expect(await page.textContent(".step h2")).toBe("initially");
  expect(problems).toEqual([]);
});
