// Says where build.setup.ts puts the compiled source.
import { join, relative, resolve } from "node:path";

export const top: string = resolve(import.meta.dirname, "..");

export const BUILD_FOLDER: string = join(top, "node_modules/.cache/quorate");

/** The program that a source becomes. Those below `test/` are listed in `test/tsconfig.built.json`. */
export const built = (source: string): string =>
  join(BUILD_FOLDER, "dist", relative(top, resolve(top, source)).replace(/\.ts$/, ".js"));
