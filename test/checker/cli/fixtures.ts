import { normalised } from "../../golden.ts";
import { type CliResult, ROOT } from "./spawn-cli.ts";

/** Formats a command's output and exit status for a golden file. */
export const transcript = ({ status, stdout, stderr }: CliResult, cwd: string): string =>
  normalised(`${stdout}${stderr === "" ? "" : `--- stderr\n${stderr}`}--- exit ${status}\n`, {
    quorate: ROOT,
    cwd,
  });

/**
 * The source of a JavaScript module, which a process loads much faster than TypeScript. Its function
 * `createEndless` makes an instance that no test can wait for, and calls back when a search begins.
 */
export const ENDLESS_SPEC = `import { ids, instance, mapOf, range, spec } from "quorate";
const Dial = ids("dial", 12);
const dials = () => spec({
  name: "dials",
  state: { position: mapOf(Dial, range(0, 9)) },
  init: { position: 0 },
  actions: {
    turn: { params: { id: Dial }, effect: (s, { id }) => { s.position[id] = (s.position[id] + 1) % 10; } },
  },
});
const createEndless = (name, onStart) => {
  let hasStarted = false;
  const started = () => {
    if (!hasStarted) onStart();
    return (hasStarted = true);
  };
  return instance(dials, {}, { name, symmetry: false, within: { started } });
};
`;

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
