// Measures how fast runs are followed in their specs, and whether a step costs more late in a long
// run than early.
import { conformancePlans } from "../../checker/cli/conformance-plans.ts";
import { Matcher, watchConformance } from "../../checker/conform/watch.ts";
import { simulate } from "../../impl/runtime/simulator/simulate.ts";
import { GROWING_STEPS, growingRuns } from "./growing.specs.ts";
import { formatTable } from "./table.ts";

const NODES = 5;
const FAULTY_MS = 120_000;
const PARTS = 5;

export const benchLockstep = async (): Promise<string> =>
  `${await benchPlans()}\n\n${benchGrowingStates()}`;

const benchGrowingStates = (): string => {
  const lines = [["spec", "steps", "CPU µs by fifth"]];
  const size = GROWING_STEPS / PARTS;
  for (const [name, { target, observe }] of Object.entries(growingRuns)) {
    const matcher = new Matcher(target, { engine: "lockstep" });
    matcher.start();
    const parts = Array.from({ length: PARTS }, (_, part) => {
      const start = process.cpuUsage();
      for (let index = part * size; index < (part + 1) * size; index++) {
        const { verdict } = matcher.step(observe(index));
        if (verdict !== "conforms") throw new Error(`${name}: step ${index + 1}: ${verdict}`);
      }
      const { user, system } = process.cpuUsage(start);
      return ((user + system) / size).toFixed(0);
    });
    lines.push([name, String(GROWING_STEPS), parts.join(", ")]);
  }
  return formatTable(lines);
};

const benchPlans = async (): Promise<string> => {
  const lines = [["plan", "steps", "steps/s following", "with the simulator", "µs by fifth"]];
  for (const name of ["raft", "multi-paxos", "zab"]) {
    const [createSetup] = Object.values((await conformancePlans[name]()).setups);
    const { instance, simulation, mapping } = createSetup(NODES);
    const watched = watchConformance(instance, mapping(""), { invariants: false });
    const stepMs: number[] = [];
    const startMs = performance.now();
    const observe = () => ({
      begin: (cluster: never) => void watched.start(cluster),
      step: (step: Parameters<typeof watched.step>[0] & { after: never }) => {
        const beforeMs = performance.now();
        const { verdict } = watched.step(step, step.after);
        stepMs.push(performance.now() - beforeMs);
        return verdict === "conforms" ? undefined : verdict;
      },
    });
    const { failure } = simulate({ ...simulation(), faulty: FAULTY_MS, observe } as never, {
      seed: 1,
    });
    const totalMs = performance.now() - startMs;
    const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);
    const size = Math.floor(stepMs.length / PARTS);
    const parts = Array.from({ length: PARTS }, (_, i) => stepMs.slice(i * size, (i + 1) * size));
    lines.push([
      failure ? `${name} (ended early: ${failure.what})` : name,
      String(stepMs.length),
      ((1_000 * stepMs.length) / sum(stepMs)).toFixed(0),
      ((1_000 * stepMs.length) / totalMs).toFixed(0),
      parts.map((part) => ((1_000 * sum(part)) / size).toFixed(0)).join(", "),
    ]);
  }
  return formatTable(lines);
};
