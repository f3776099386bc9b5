// Measures the CPU time of short commands, in turn with another build of Quorate.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { median } from "./figures.ts";
import { measureCheck, ROOT, withProjects } from "./projects.ts";
import { formatTable } from "./table.ts";

/** The README's example and its fix, and searches of 10,000 to 100,000 states. */
const TARGETS = ["booking.ts", "fixed.ts", "two-phase-commit/6", "raft/3-2-1-1-crashes"];

/** `release` is the folder of a built clone to compare with. */
export const benchStartup = (runs: number, release?: string): string => {
  const readme = readFileSync(join(ROOT, "README.md"), "utf8");
  const booking = /file=booking\.ts\s([^`]*)```/.exec(readme)![1];
  const files = {
    "booking.ts": booking,
    "fixed.ts": booking.replace("s.sold += 1", "if (s.sold < 1) $&"),
  };
  const rows = withProjects(files, release, (projects) =>
    TARGETS.map((target) => {
      const measurePair = () =>
        projects.map((project) => measureCheck(project, [target]).cpuSeconds);
      // The first pair fills the caches of the file system and of the TypeScript loader.
      const pairs = Array.from({ length: runs + 1 }, measurePair).slice(1);
      const [ours, theirs] = projects.map((_, i) => median(pairs, (pair) => pair[i])[i]);
      return [
        target,
        ...[ours, theirs, ours / theirs].map((value) => (value ? value.toFixed(2) : "")),
      ];
    }),
  );
  return formatTable([["whole command", "CPU s", "release", "ratio"], ...rows]);
};
