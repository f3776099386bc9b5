// Takes a plan's runs with one build of Quorate, and prints their cost as JSON. plans.ts starts it.
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

export interface PlanTask {
  /** The folder of a built clone. */
  readonly build: string;
  readonly plan: string;
  /** The setups to take in turn. By default they are all that this build has. */
  readonly setups?: readonly string[];
  /** Whether this build's `conform --simulate` tunes V8. */
  readonly tunesV8: boolean;
}

export interface PlanCost {
  readonly setups: readonly string[];
  readonly steps: number;
  readonly cpuSeconds: number;
}

const RUNS = 20;
const NODES = 3;

const task: PlanTask = JSON.parse(process.argv[2]);
const load = (path: string) => import(pathToFileURL(resolve(task.build, "dist", path)).href);
const { conformancePlans } = await load("checker/cli/conformance-plans.js");
const { createSwarmSource, runSetupAsync } = await load("checker/testing/protocol/plan-run.js");
const plan = await conformancePlans[task.plan]();
if (task.tunesV8) (await load("impl/cli/v8-flags.js")).tuneForPlans();

const start = process.cpuUsage();
const names = task.setups ?? Object.keys(plan.setups);
const setups = names.map((name) => plan.setups[name](NODES));
let steps = 0;
// These are the default runs of 0.5.0, so that both builds get the same whatever their defaults are.
for (let seed = 0; seed < RUNS; seed++) {
  const isSwarm = Math.floor(seed / setups.length) % 2 === 1;
  const source = { seed, profile: seed, ...(isSwarm && createSwarmSource(seed)) };
  const run = await runSetupAsync(setups[seed % setups.length], source, { window: 200 });
  if (run.failure) throw new Error(`${task.plan}, seed ${seed}: ${run.failure.what}`);
  steps += run.statistics.events;
}
const { user, system } = process.cpuUsage(start);
const cost: PlanCost = { setups: names, steps, cpuSeconds: (user + system) / 1e6 };
console.log(JSON.stringify(cost));
