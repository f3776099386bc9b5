// Builds the HTML pages of `--html` and `quorate explore`. A page is one self-contained file: it
// embeds its data as JSON, page.css, and the scripts that render the data in the browser.
//
// The files named *-page.ts prepare the data, and page-data.ts has its types. The scripts are in
// browser/, where each kind of page starts at a file named *-main.ts. assets.ts bundles them.
import { createHash } from "node:crypto";
import { type PageKind, readScript, readStyle } from "./assets.ts";
import type { PageData } from "./page-data.ts";

/** `extraScript` runs after the page's own script. */
export const renderDocument = <Kind extends PageKind>(
  data: PageData[Kind],
  title: string,
  kind: Kind,
  extraScript = "",
): string => {
  // A browser normalizes line ends before it compares the hashes.
  const [style, script] = [readStyle(), readScript(kind) + extraScript].map((text) =>
    text.replaceAll("\r\n", "\n"),
  );
  // The explorer evaluates the expressions that its user types.
  const evaluation = Object.hasOwn(data, "explore") ? " 'unsafe-eval'" : "";
  const policy = `default-src 'none'; style-src ${formatCspHash(style)}; script-src ${formatCspHash(script)}${evaluation}; base-uri 'none'; form-action 'none'`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
<body>
<noscript>This page needs JavaScript. The command line prints the same information as text.</noscript>
<script type="application/json" id="data">${toEmbeddedJson(data)}</script>
<script>${script}</script>
</body>
</html>
`;
};

const formatCspHash = (text: string): string =>
  `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
const escapeHtml = (text: string): string =>
  text.replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);

/** Serializes JSON so that no string in it can end the enclosing script element. */
const toEmbeddedJson = (data: object): string =>
  JSON.stringify(data).replace(
    /[<>&\u2028\u2029]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
