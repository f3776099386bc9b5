import { normalised } from "../../golden.ts";
import { type CliResult, ROOT } from "./spawn-cli.ts";

/** Formats a command's output and exit status for a golden file. */
export const transcript = ({ status, stdout, stderr }: CliResult, cwd: string): string =>
  normalised(`${stdout}${stderr === "" ? "" : `--- stderr\n${stderr}`}--- exit ${status}\n`, {
    quorate: ROOT,
    cwd,
  });

/** The source of a spec whose invariant is violated after one step. */
export const LIGHT_SPEC = `import { boolean, instance, spec } from "${ROOT}/specs/language/index.ts";
export const light = (_: { bulbs: number }) => spec({
  name: "light",
  state: { on: boolean },
  init: { on: false },
  actions: { toggle: { effect: (s) => { s.on = !s.on; } } },
  invariants: { dark: (s) => !s.on },
});
export const one = instance(light, { bulbs: 1 });
`;
