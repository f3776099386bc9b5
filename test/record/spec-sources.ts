// Finds the source files of a spec of the catalogue.
import { resolve } from "node:path";
import { transformSync } from "esbuild";
import { classifyExports } from "../../checker/cli/targets/module-exports.ts";
import { hashTexts, readSources } from "../../checker/loader/catalogue-digests.ts";
import { memoize } from "../../checker/loader/project/lookups.ts";

export const SPECS_FOLDER: string = resolve(import.meta.dirname, "../../specs");

/** Returns the path below `specs/` of the `.instances.ts` file that has these exports. */
export const findEntry = (exported: Record<string, unknown>): string =>
  classifyExports(exported).module!.replace(/^.*\/specs\/(.+)\.[jt]s$/, "$1.ts");

/** Many specs share files. */
const minify = memoize(
  (text) => transformSync(text, { loader: "ts", minifyWhitespace: true }).code,
);

/** Hashes a spec without its comments, types and layout, which cannot change its kill rate. */
export const hashCode = (entry: string): string =>
  hashTexts([...readSources(SPECS_FOLDER, entry).values()].map(minify));
