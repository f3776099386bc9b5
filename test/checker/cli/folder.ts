// Where the tests of a file call the command line, what they find there, and what was printed.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { normalised } from "../../golden.ts";
import { type Ended, top } from "./quorate.ts";

/** Removed after the tests of the file that asks for it. */
export const folder = (): string => {
  const made = mkdtempSync(join(tmpdir(), "quorate-cli-"));
  afterAll(() => rmSync(made, { recursive: true }));
  return made;
};

export const transcript = ({ status, stdout, stderr }: Ended, cwd: string): string =>
  normalised(`${stdout}${stderr === "" ? "" : `--- stderr\n${stderr}`}--- exit ${status}\n`, {
    quorate: top,
    cwd,
  });

/** A spec of the user's that is violated at once. */
export const light = `import { boolean, instance, spec } from "${top}/specs/language/index.ts";
export const light = (_: { bulbs: number }) => spec({
  name: "light",
  state: { on: boolean },
  init: { on: false },
  actions: { toggle: { effect: (s) => { s.on = !s.on; } } },
  invariants: { dark: (s) => !s.on },
});
export const one = instance(light, { bulbs: 1 });
`;
