// Draws the pictures of docs/protocols/, or those whose names contain an argument. It needs Chromium:
// npm run docs:pictures -- [TEXT]
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createPageSources } from "../../../checker/report/page/trace-data.ts";
import { renderTracePage } from "../../../checker/report/page/trace-page.ts";
import { openBrowser } from "../../checker/report/browser.ts";
import { TOP } from "../pages.ts";
import { findRun, getPictureFile, listPictures } from "./pictures.ts";

/** Wide enough for the page's desktop layout, and not much wider than a column of text. */
const VIEWPORT = { width: 980, height: 300 };

/** Leaves out what only works on the live page, and lets the page grow to the diagram's size. */
const PICTURE_STYLE = `<style>
html, body, body.has-columns { display: block; height: auto }
.step, .again, .facts, .advice, .band, button { display: none !important }
.run { overflow: visible; padding: 0 !important }
.heads { position: relative }
li > span, li .name { overflow: visible }
</style>`;

const captureScript = readFileSync(join(import.meta.dirname, "capture-svg.js"), "utf8");
const pictures = listPictures().filter(({ name }) => name.includes(process.argv[2] ?? ""));

const browser = await openBrowser();
try {
  // The page's security policy would reject the added style.
  const page = await browser.newPage({ viewport: VIEWPORT, bypassCSP: true });
  for (const picture of pictures) {
    const { instance, trace, digest } = await findRun(picture);
    const html = renderTracePage(
      trace,
      instance,
      createPageSources(instance, TOP),
      "",
      picture.hide,
    );
    await page.goto("about:blank");
    await page.setContent(html.replace("<body>", `${PICTURE_STYLE}<body>`));
    await page.evaluate(captureScript);
    const svg = await page.evaluate("captureSvg()");
    const file = join(TOP, getPictureFile(picture));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `<!-- Drawn by update-pictures.ts from run ${digest} -->\n${svg}\n`);
  }
} finally {
  await browser.close();
}
