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
/** The target for the cost of a step in the last fifth of a run, relative to the second fifth. */
const MAX_GROWTH = 1.3;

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

const readCpuMicroseconds = (): number => {
  const { user, system } = process.cpuUsage();
  return user + system;
};

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

export const benchPlans = async (): Promise<string> => {
  const lines = [
    [
      "plan",
      "steps",
      "steps/CPU s following",
      "with the simulator",
      "CPU µs by fifth",
      "last/second",
    ],
  ];
  for (const name of ["raft", "multi-paxos", "zab"]) {
    const [createSetup] = Object.values((await conformancePlans[name]()).setups);
    const { instance, simulation, mapping } = createSetup(NODES);
    const watched = watchConformance(instance, mapping(""), { invariants: false });
    const stepMicroseconds: number[] = [];
    const start = readCpuMicroseconds();
    const observe = () => ({
      begin: (cluster: never) => void watched.start(cluster),
      step: (step: Parameters<typeof watched.step>[0] & { after: never }) => {
        const before = readCpuMicroseconds();
        const { verdict } = watched.step(step, step.after);
        stepMicroseconds.push(readCpuMicroseconds() - before);
        return verdict === "conforms" ? undefined : verdict;
      },
    });
    const { failure } = simulate({ ...simulation(), faulty: FAULTY_MS, observe } as never, {
      seed: 1,
    });
    const totalMicroseconds = readCpuMicroseconds() - start;
    const steps = stepMicroseconds.length;
    const size = Math.floor(steps / PARTS);
    const costs = Array.from(
      { length: PARTS },
      (_, i) => sum(stepMicroseconds.slice(i * size, (i + 1) * size)) / size,
    );
    // The first fifth includes the time in which the code is compiled.
    const growth = costs[PARTS - 1] / costs[1];
    lines.push([
      failure ? `${name} (ended early: ${failure.what})` : name,
      String(steps),
      ((1e6 * steps) / sum(stepMicroseconds)).toFixed(0),
      ((1e6 * steps) / totalMicroseconds).toFixed(0),
      costs.map((cost) => cost.toFixed(0)).join(", "),
      `${growth.toFixed(2)} (at most ${MAX_GROWTH}: ${growth <= MAX_GROWTH ? "met" : "NOT met"})`,
    ]);
  }
  return formatTable(lines);
};
