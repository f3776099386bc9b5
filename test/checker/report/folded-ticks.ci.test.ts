// The page of a trace and that of `quorate explore` show ticks in a row as one step.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  getInstancePath,
  getPort,
  startExploreServer,
} from "../../../checker/cli/explore/explore-server.ts";
import { NO_SOURCES } from "../../../checker/report/page/trace-data.ts";
import { renderTracePage } from "../../../checker/report/page/trace-page.ts";
import {
  boolean,
  instance,
  instant,
  oneOf,
  spec,
  unordered,
} from "../../../specs/language/index.ts";
import { checkQuickly } from "../../support/check-quickly.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { openBrowser, openPage } from "./browser.ts";

/** An alarm rings 30 ticks after it is set. With `warns`, the tenth tick sends a message. */
const alarm = ({ warns }: { warns: boolean }) =>
  spec({
    name: "alarm",
    state: {
      now: instant,
      setAt: instant,
      rings: boolean,
      network: unordered({ between: oneOf("clock", "sleeper"), messages: { Warn: {} }, atMost: 1 }),
    },
    init: { now: 0, setAt: 0, rings: false, network: [] },
    actions: {
      tick: {
        clock: true,
        effect: (s) => {
          s.now++;
          if (warns && s.now === s.setAt + 10)
            s.network.send({ type: "Warn", from: "clock", to: "sleeper" });
        },
      },
      ring: { guard: (s) => s.now >= s.setAt + 30, effect: (s) => void (s.rings = true) },
    },
    invariants: { isQuiet: (s) => !s.rings },
  });

const folder = temporaryFolder("suite");
let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

const openCounterexample = async (warns: boolean) => {
  const target = instance(alarm, { warns });
  const [trace] = (await checkQuickly(target)).violations;
  const file = join(folder, `${warns}.html`);
  writeFileSync(file, renderTracePage(trace, target, NO_SOURCES, "quorate replay"));
  return openPage(browser, pathToFileURL(file).href);
};

const listRows = (page: Page) =>
  page.getByRole("option").evaluateAll((rows) => rows.map((row) => row.getAttribute("aria-label")));
const readHeading = (page: Page) => page.locator(".step h2").innerText();

test("thirty ticks have one row, which shows the change of all and fits the window", async () => {
  const { page, problems } = await openCounterexample(false);
  expect(await listRows(page)).toEqual(["0 initially", "1–30 tick(), 30 times", "31 ring()"]);
  expect(await page.locator("#step-30 .number").innerText()).toBe("1–30");
  expect(await page.locator(".lanes .dot").count()).toBe(2);
  expect(await page.locator(".run").evaluate((run) => run.scrollHeight - run.clientHeight)).toBe(0);
  await page.keyboard.press("k");
  expect(await readHeading(page)).toBe("tick(), 30 times");
  expect(await page.locator(".step .changes").innerText()).toMatch(/now\s+0 → 30/);
  expect(problems).toEqual([]);
});

test("the buttons and a link to a folded tick select a whole row", async () => {
  const { page } = await openCounterexample(false);
  await page.goto(`${page.url()}#step-7`);
  await expect.poll(() => readHeading(page)).toBe("tick(), 30 times");
  await page.getByRole("button", { name: "Previous" }).click();
  expect(await readHeading(page)).toBe("initially");
  await page.getByRole("button", { name: "Next" }).click();
  expect(page.url()).toMatch(/#step-30$/);
});

test("a tick that sends a message keeps its own row", async () => {
  const { page, problems } = await openCounterexample(true);
  expect((await listRows(page)).slice(1, -1)).toEqual([
    "1–9 tick(), 9 times",
    "10 tick()",
    "11–30 tick(), 20 times",
  ]);
  expect(problems).toEqual([]);
});

test("explore adds a tick to the row of those before it, and undoes one at a time", async () => {
  const target = instance(alarm, { warns: false });
  const server = await startExploreServer([target], 0, process.cwd());
  try {
    const url = `http://localhost:${getPort(server)}${getInstancePath(target)}?run=tick.tick`;
    const { page } = await openPage(browser, url);
    await page.getByRole("link", { name: "now = 3" }).click();
    await expect.poll(() => listRows(page)).toEqual(["0 initially", "1–3 tick(), 3 times"]);
    await page.getByRole("link", { name: "Undo step 3" }).click();
    await expect.poll(() => listRows(page)).toEqual(["0 initially", "1–2 tick(), 2 times"]);
  } finally {
    server.close();
    server.closeAllConnections();
  }
});

test("the page of a clock that stops for good says that time has stopped", async () => {
  const stopping = () =>
    spec({
      name: "stopping",
      state: { now: instant, isStuck: boolean, isOn: boolean },
      init: { now: 0, isStuck: false, isOn: false },
      actions: {
        tick: { clock: true, guard: (s) => !s.isStuck, effect: (s) => void s.now++ },
        jam: { effect: (s) => void (s.isStuck = true) },
        blink: { effect: (s) => void (s.isOn = !s.isOn) },
      },
    });
  const target = instance(stopping, {});
  const [trace] = (await checkQuickly(target)).violations;
  const file = join(folder, "stopping.html");
  writeFileSync(file, renderTracePage(trace, target, NO_SOURCES, "quorate replay"));
  const { page } = await openPage(browser, pathToFileURL(file).href);
  expect(await page.textContent("h1")).toBe(
    "Time has stopped after step 1: no run from there enables a tick again.",
  );
  expect(await page.textContent(".end")).toBe("time has stopped");
});
