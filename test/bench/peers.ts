// Other programs that search the same state space of two-phase commit.
import type { Figures } from "./figures.ts";
import { prepareNative } from "./native.ts";
import { type Row, resourceManagers } from "./rows.ts";
import { prepareSpin } from "./spin.ts";
import { prepareTlc } from "./tlc.ts";

const peers = {
  C: { prepare: prepareNative, needs: "a C compiler" },
  SPIN: { prepare: prepareSpin, needs: "spin and a C compiler" },
  TLC: { prepare: prepareTlc, needs: "java, and TLA2TOOLS to name its jar" },
};

/** Returns a runner for each row whose program is installed, and reports the missing programs. */
export const preparePeers = (
  folder: string,
  rows: readonly Row[],
): ReadonlyMap<string, () => Figures> => {
  const found = new Map<string, () => Figures>();
  for (const { name, engine, resourceManagers: managers = resourceManagers } of rows) {
    if (engine === "compiled" || engine === "reference" || engine === "symbolic") continue;
    const run = peers[engine].prepare(folder, managers);
    if (run) found.set(name, run);
    else console.log(`${name} is left out: it needs ${peers[engine].needs}`);
  }
  return found;
};
