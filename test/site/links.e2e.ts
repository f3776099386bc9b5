// Every link, image, script and style sheet within the built site leads to a file and an anchor.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { expect, test } from "vitest";
import { allPages, textOf } from "../docs/pages.ts";
import { BASE, SITE } from "./built-site.ts";

/** Only used to resolve relative links. Nothing is fetched. */
const ORIGIN = "http://site.invalid";

const readAttributes = (html: string, names: string): string[] =>
  [...html.matchAll(new RegExp(`<[a-z][^>]*?\\s(?:${names})="([^"]*)"`, "g"))].map(([, value]) =>
    value.replaceAll("&#39;", "'").replaceAll("&amp;", "&"),
  );

const pages = new Map(
  readdirSync(SITE, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".html"))
    .map((file) => {
      const html = readFileSync(join(SITE, file), "utf8");
      const links = new Set(readAttributes(html, "href|src"));
      return [file.replaceAll(sep, "/"), { links, ids: new Set(readAttributes(html, "id")) }];
    }),
);

const isBroken = (link: string, page: string): boolean => {
  const { origin, pathname, hash } = new URL(link, ORIGIN + BASE + page);
  if (origin !== ORIGIN) return false;
  if (!pathname.startsWith(BASE)) return true;
  const file = decodeURIComponent(pathname.replace(/\/$/, "/index.html").slice(BASE.length));
  if (!existsSync(join(SITE, file)) || !statSync(join(SITE, file)).isFile()) return true;
  return hash !== "" && !pages.get(file)?.ids.has(decodeURIComponent(hash.slice(1)));
};

test("the site has every page of the manual, and another page links to it", () => {
  const linked = new Set(
    [...pages].flatMap(([page, { links }]) =>
      [...links]
        .map((link) => new URL(link, ORIGIN + BASE + page).pathname.replace(/\/$/, "/index.html"))
        .filter((path) => path !== BASE + page),
    ),
  );
  const missing = allPages
    .filter((page) => page.startsWith("docs/"))
    .map((page) => page.replace("README", "manual").replace(/^docs\/(.*)\.md$/, "$1.html"))
    .filter((page) => !pages.has(page) || !linked.has(BASE + page));
  expect(missing).toEqual([]);
});

test("no link is broken", () => {
  const links = [...pages].flatMap(([page, { links }]) => [...links].map((link) => [link, page]));
  expect(links.length).toBeGreaterThan(1_000);
  expect(
    links.filter(([link, page]) => isBroken(link, page)).map(([link, page]) => `${page}: ${link}`),
  ).toEqual([]);
});

test("every link to the playground names one of its examples", () => {
  const examples: { name: string; choices: { label: string }[] }[] = JSON.parse(
    textOf("docs/.vitepress/playground/dist/examples.json"),
  );
  const offered = new Set(
    examples.flatMap(({ name, choices }) => [name, ...choices.map(({ label }) => label)]),
  );
  const linked = [...pages.values()]
    .flatMap(({ links }) => [...links])
    .filter((link) => link.includes("playground.html?"))
    .map((link) => new URL(link, ORIGIN).searchParams.get("example"));
  expect(linked.length).toBeGreaterThan(200);
  expect(linked.filter((name) => !offered.has(name ?? ""))).toEqual([]);
});
