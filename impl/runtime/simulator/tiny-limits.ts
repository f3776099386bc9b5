// Lowers the limits from `defineLimit` for one simulated run. Its nodes, its observer and its real
// clients see the same values. Other runs and real nodes in the same process are not affected.
import { AsyncLocalStorage } from "node:async_hooks";
import { fnv1a } from "../fnv1a.ts";
import { type Limit, setLimitResolver } from "../limit.ts";
import { drawTinyValue } from "./profile.ts";
import { Tape } from "./tape.ts";

const currentRun = new AsyncLocalStorage<{ seed: number; values: Map<Limit, number> }>();

/** Calls `run` with the limits that this seed selects. Without a seed, it lowers none. */
export const runWithTinyLimits = <T>(seed: number | undefined, run: () => T): T => {
  if (seed === undefined) return run();
  setLimitResolver(resolveLimit);
  return currentRun.run({ seed, values: new Map() }, run);
};

const resolveLimit = (limit: Limit): number => {
  const run = currentRun.getStore();
  if (run === undefined) return limit.usual;
  let value = run.values.get(limit);
  if (value === undefined) {
    // Each limit has its own tape, because a shrunk run may read the limits in another order.
    const draw = new Tape({ seed: fnv1a(`${run.seed} ${limit.name}`) });
    value = Math.min(drawTinyValue(draw, limit.tiny) ?? limit.usual, limit.usual);
    run.values.set(limit, value);
  }
  return value;
};
