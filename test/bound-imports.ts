// Vitest turns each use of an imported name into a call of a getter, which V8 cannot inline. The sources have no cycles and export only
// constants, so each name can be read once, where it is imported.
import { join } from "node:path";
import type { Plugin } from "vitest/config";

const SOURCES = ["specs/", "checker/", "impl/"].map((folder) =>
  join(import.meta.dirname, "..", folder),
);
const IMPORT = /^import (\{[^}]*\}) from ("\.[^"]*");$/gm;

export const boundImports: Plugin = {
  name: "bound-imports",
  enforce: "post",
  transform: (code, file) => {
    if (!SOURCES.some((folder) => file.startsWith(folder))) return undefined;
    const bound = (_: string, names: string, from: string, at: number): string =>
      `import * as module${at} from ${from}; const ${names.replaceAll(" as ", ": ")} = module${at};`;
    // No line moves, so the source map still holds.
    return { code: code.replace(IMPORT, bound), map: null };
  },
};
