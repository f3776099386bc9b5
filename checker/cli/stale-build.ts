// In a clone of Quorate, `npx quorate` runs the build in dist/. Someone who breaks a spec of the
// catalogue and checks it again would get the verdict of the spec as it was built, so the command
// says when the source is newer than the build.
import { existsSync, readdirSync, statSync } from "node:fs";
import { join, sep } from "node:path";

/** Only a clone has this file. An installed package has source too, but with the times of unpacking. */
const BUILD_SCRIPT = ".build/build.js";

/** A build writes this file last. */
const LAST_BUILT_FILE = "dist/THIRD-PARTY-LICENSES.txt";

const SOURCE_FOLDERS: readonly string[] = ["specs", "impl", "checker"];

const findSaveTimeMs = (path: string): number | undefined =>
  statSync(path, { throwIfNoEntry: false })?.mtimeMs;

/** Returns a warning if `root` is a clone with a source file that was saved after its last build. */
export const describeStaleBuild = (root: string): string | undefined => {
  const builtMs = findSaveTimeMs(join(root, LAST_BUILT_FILE));
  if (builtMs === undefined || !existsSync(join(root, BUILD_SCRIPT))) return undefined;
  const changed = SOURCE_FOLDERS.filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
        .filter((name) => name.endsWith(".ts"))
        .map((name) => join(folder, name)),
    )
    .find((file) => (findSaveTimeMs(join(root, file)) ?? 0) > builtMs);
  if (changed === undefined) return undefined;
  return `warning: this command runs the last build, and ${changed.replaceAll(sep, "/")} was saved after it. To include your changes, run \`npm run build\` in the clone of Quorate.`;
};
