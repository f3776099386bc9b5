import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { builtCommand } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

export type ProjectFiles = Readonly<Record<string, string>>;

/** Writes files by their paths. A text of the form `-> target` makes a symbolic link. */
export const writeFiles = (folder: string, files: ProjectFiles): void => {
  for (const [file, text] of Object.entries(files)) {
    const path = join(folder, file);
    mkdirSync(dirname(path), { recursive: true });
    if (text.startsWith("-> ")) symlinkSync(text.slice(3), path);
    else writeFileSync(path, text);
  }
};

/** Creates a project in which `quorate` is the build that the tests run. */
export const createProject = (files: ProjectFiles): string => {
  const folder = temporaryFolder();
  writeFiles(folder, {
    "package.json": '{ "type": "module" }',
    "node_modules/quorate": `-> ${join(builtCommand, "../../../..")}`,
    ...files,
  });
  return folder;
};

/** A spec that holds if it admits one, and is violated if it admits two. It has no instance. */
export const GATE = `import { range, spec } from "quorate";
export const LIMIT = 1;
export const gate = ({ admits }) =>
  spec({
    name: "gate",
    state: { inside: range(0, 3) },
    init: { inside: 0 },
    actions: {
      enter: { guard: (s) => s.inside < admits, effect: (s) => { s.inside += 1; } },
      leave: { guard: (s) => s.inside > 0, effect: (s) => { s.inside -= 1; } },
    },
    invariants: { atMostOne: (s) => s.inside <= LIMIT },
  });
`;
