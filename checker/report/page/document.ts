// One HTML file that needs nothing else: it opens from disk, and loads nothing.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";

/** A page whose data the named scripts beside this file draw, in this order. */
export const renderDocument = (data: object, title: string, scripts: readonly string[]): string => {
  const [style, script] = [readAsset("page.css"), scripts.map(readAsset).join("\n")];
  const policy = `default-src 'none'; style-src ${formatCspHash(style)}; script-src ${formatCspHash(script)}; base-uri 'none'; form-action 'none'`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
<body>
<noscript>This page is drawn by a script. The command line shows the same as text.</noscript>
<script type="application/json" id="data">${toEmbeddedJson(data)}</script>
<script>${script}</script>
</body>
</html>
`;
};

const readAsset = (name: string): string => readFileSync(new URL(name, import.meta.url), "utf8");
const formatCspHash = (text: string): string =>
  `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
const escapeHtml = (text: string): string =>
  text.replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** JSON that can stand in a script element, whatever the names in it. */
const toEmbeddedJson = (data: object): string =>
  JSON.stringify(data).replace(
    /[<>&\u2028\u2029]/g,
    (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
