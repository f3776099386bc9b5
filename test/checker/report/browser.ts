// A real browser for pages: Chromium, as Debian and others install it.
import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";

const NAMES = ["chromium", "chromium-browser", "google-chrome", "chrome"];

const isProgram = (path: string): boolean => {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
};

/** Undefined where none is installed. The variable CHROMIUM names one that is not on the PATH. */
export const browserPath: string | undefined =
  process.env.CHROMIUM ||
  (process.env.PATH ?? "")
    .split(delimiter)
    .flatMap((folder) => NAMES.map((name) => join(folder, name)))
    .find(isProgram);

if (browserPath === undefined)
  console.warn(
    "No Chromium is installed, so that pages are not tested. Install chromium, or name one by the variable CHROMIUM.",
  );

/** What would ask for other hosts at every start. */
const QUIET = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

export const openBrowser = (): Promise<Browser> =>
  chromium.launch({ executablePath: browserPath!, args: QUIET });

export interface Watched {
  readonly page: Page;
  /** Errors, dialogs, and whatever the page asked for beside itself. */
  readonly wrong: string[];
}

export const openPage = async (
  browser: Browser,
  url: string,
  colorScheme: "light" | "dark" = "light",
): Promise<Watched> => {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, colorScheme });
  const wrong: string[] = [];
  page.on("pageerror", ({ message }) => wrong.push(message));
  page.on("console", (message) => message.type() === "error" && wrong.push(message.text()));
  page.on("dialog", (dialog) => {
    wrong.push(`dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  const [origin] = url.split("?");
  page.on("request", (request) => {
    if (!request.isNavigationRequest() && request.url() !== url)
      wrong.push(`${request.url()} is not ${origin}`);
  });
  await page.goto(url);
  return { page, wrong };
};
