// Swarm testing (Groce et al., ISSTA 2012): each run gets its own mix of faults. With all faults at
// once a cluster is mostly down, and never gets far enough for rare events to collide.
import type { Protocol } from "../core.ts";
import { resolveFaults } from "./faults.ts";
import type { Simulation } from "./simulation.ts";
import { type Chooser, drawOneOf } from "./tape.ts";

/** Partitions are listed most often, because only they leave a deposed leader working. */
const TARGETED_KINDS = [
  ["partitions"],
  ["partitions"],
  ["crashes"],
  ["partitions", "crashes"],
  ["partitions", "crashes", "pauses", "fullDisks"],
] as const;

/** Varies the faults and the clients' pace. A fault whose rate is 0 stays disabled. */
export const varySimulation = <P extends Protocol>(
  simulation: Simulation<P>,
  draw: Chooser,
): Simulation<P> => {
  const { workload } = simulation;
  const faults = { ...resolveFaults(simulation.faults) };
  const kinds = drawOneOf(draw, TARGETED_KINDS).filter((kind) => faults[kind] > 0);
  for (const kind of ["loss", "delay", "crashes", "partitions", "crashesOnAppend"] as const)
    faults[kind] *= drawOneOf(draw, [0.1, 0.3, 1]);
  const intervalMs = drawOneOf(draw, [200, 400, 800]);
  return {
    ...simulation,
    faults,
    targetedFaults: { kinds, intervalMs },
    maxOutageMs: intervalMs * drawOneOf(draw, [0.5, 1, 2]),
    workload: {
      ...workload,
      think: Math.ceil((workload.think ?? 20) * drawOneOf(draw, [1, 0.5, 2])),
    },
  };
};

/** Lets most runs replay old messages. A replay is a late duplicate, so it needs both faults. */
export const addReplays = <P extends Protocol>(
  simulation: Simulation<P>,
  draw: Chooser,
): Simulation<P> => {
  const { duplication, delay } = resolveFaults(simulation.faults);
  if (duplication === 0 || delay === 0) return simulation;
  return { replayProbability: drawOneOf(draw, [0, 0.2, 0.7, 0.7]), ...simulation };
};
