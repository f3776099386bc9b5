import { spawnSync } from "node:child_process";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Figures } from "./figures.ts";

const model = join(import.meta.dirname, "TwoPhase.tla");

/**
 * Returns a runner of TLC with one worker, or undefined unless TLA2TOOLS names its jar. It times
 * the whole process, because TLC reports only whole seconds. Neither this runner nor its model has
 * been run with TLC.
 */
export const prepareTlc = (
  folder: string,
  resourceManagers: number,
): (() => Figures) | undefined => {
  const jar = process.env.TLA2TOOLS;
  if (jar === undefined) return undefined;
  const names = Array.from({ length: resourceManagers }, (_, i) => `rm${i + 1}`).join(", ");
  copyFileSync(model, join(folder, "TwoPhase.tla"));
  writeFileSync(
    join(folder, "TwoPhase.cfg"),
    `CONSTANT RM = {${names}}\nSPECIFICATION Spec\nINVARIANT Consistent\n`,
  );
  return () => {
    const before = performance.now();
    // -deadlock turns the deadlock check off, because a final state may have no successor.
    const args = [
      "-XX:+UseParallelGC",
      "-cp",
      jar,
      "tlc2.TLC",
      "-workers",
      "1",
      "-deadlock",
      "-metadir",
      folder,
      "TwoPhase",
    ];
    const { stdout, status } = spawnSync("java", args, { cwd: folder, encoding: "utf8" });
    const seconds = (performance.now() - before) / 1000;
    const [, generated, states] =
      stdout?.match(/^(\d+) states generated, (\d+) distinct states found, 0 states left/m) ?? [];
    if (status !== 0 || generated === undefined)
      throw new Error(`TLC ended with ${status}:\n${stdout}`);
    return { states: Number(states), generated: Number(generated), seconds };
  };
};
