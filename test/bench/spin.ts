import { spawnSync } from "node:child_process";
import { join } from "node:path";
import type { Figures } from "./figures.ts";

const model = join(import.meta.dirname, "two-phase.pml");

/**
 * Returns a runner of SPIN on the same protocol and invariant, or undefined without SPIN or a C
 * compiler.
 */
export const prepareSpin = (
  folder: string,
  resourceManagers: number,
): (() => Figures) | undefined => {
  const succeeds = (command: string, args: readonly string[]) =>
    spawnSync(command, args, { cwd: folder, stdio: ["ignore", "ignore", "inherit"] }).status === 0;
  if (!succeeds("spin", [`-DN=${resourceManagers}`, "-a", model])) return undefined;
  if (!succeeds("cc", ["-O3", "-march=native", "-DSAFETY", "-o", "pan", "pan.c"])) return undefined;
  return () => {
    // No run is longer than 1,000 steps, and with 2^24 slots the table need not grow.
    const { stdout, status } = spawnSync(join(folder, "pan"), ["-m1000", "-w24"], {
      cwd: folder,
      encoding: "utf8",
    });
    const figure = (pattern: RegExp) => Number(stdout?.match(pattern)?.[1] ?? Number.NaN);
    if (status !== 0 || !stdout.includes("errors: 0"))
      throw new Error(`pan ended with ${status}:\n${stdout}`);
    const states = figure(/^ *(\d+) states, stored$/m);
    return {
      states,
      generated: figure(/^ *(\d+) transitions/m),
      seconds: figure(/elapsed time (\S+) seconds/),
      bytesPerState: (figure(/^ *(\S+)\ttotal actual memory usage$/m) * 2 ** 20) / states,
    };
  };
};
