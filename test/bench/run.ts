// Benchmarks the built checker and services against other programs. Usage: npm run bench -- [--runs
// N] [--only TEXT] [--seconds N] [--save] [--release FOLDER] [--baseline MODULE]

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { buildRelease } from "../impl/processes/build-release.ts";
import { measureRows, selectRows } from "./alternate-runs.ts";
import { benchApplications } from "./applications.ts";
import { benchAsync } from "./async.ts";
import { describeMachine, formatChange, readBaseline, saveBaseline } from "./baseline.ts";
import { benchCodecs } from "./codecs.ts";
import { measureSearch, measureStartup } from "./command.ts";
import { benchCores } from "./cores.ts";
import { benchDatabase } from "./database.ts";
import { type Figures, generatedPerSecond, median, statesPerSecond } from "./figures.ts";
import { benchHistories } from "./histories.ts";
import { benchLockstep } from "./lockstep.ts";
import { benchLogs } from "./logs.ts";
import { benchElections, benchMerged } from "./merged.ts";
import { benchNodeSteps } from "./node-steps.ts";
import { preparePeers } from "./peers.ts";
import { benchPlanSpeed } from "./plans.ts";
import { benchRealistic } from "./realistic.ts";
import { type Row, rows, startUp } from "./rows.ts";
import { benchSecondCore } from "./second-core.ts";
import { benchSecondOpinion } from "./second-opinion.ts";
import { benchServices } from "./services/run.ts";
import { benchSimulator } from "./simulated.ts";
import { benchSlowPaths } from "./slow-paths.ts";
import { benchStartup } from "./startup.ts";
import { benchSystems } from "./systems.ts";
import { abbreviate, formatTable } from "./table.ts";
import { formatStartupTarget, formatTargets } from "./targets.ts";

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "3" },
    only: { type: "string", default: "" },
    seconds: { type: "string", default: "1" },
    release: { type: "string" },
    baseline: { type: "string" },
    save: { type: "boolean", default: false },
  },
});
const seconds = Number(values.seconds);
if (!(seconds > 0)) throw new RangeError(`--seconds: ${values.seconds} is not a positive number`);
if (values.only === "codecs" || values.only === "") console.log(`${benchCodecs()}\n`);
if (values.only === "codecs") process.exit();
if (values.only === "lockstep" || values.only === "") console.log(`${await benchLockstep()}\n`);
if (values.only === "lockstep") process.exit();
if (values.only === "node-steps" || values.only === "") console.log(`${await benchNodeSteps()}\n`);
if (values.only === "node-steps") process.exit();
if (values.only === "slow-paths" || values.only === "") console.log(`${await benchSlowPaths()}\n`);
if (values.only === "slow-paths") process.exit();
if (values.only === "database" || values.only === "") console.log(`${await benchDatabase()}\n`);
if (values.only === "database") process.exit();
if (values.only === "applications" || values.only === "")
  for (const text of benchApplications(values.baseline)) console.log(`${text}\n`);
if (values.only === "applications") process.exit();
if (values.only === "async") console.log(await benchAsync(seconds));
if (values.only === "async") process.exit();
const isForServices = values.only.startsWith("services");
if (isForServices || values.only === "") await benchServices(values.only, seconds, values.release);
if (isForServices) process.exit();

const getRelease = () => values.release ?? buildRelease("package");
const runs = Math.max(1, Number(values.runs));
if (values.only === "startup" || values.only === "")
  console.log(`${benchStartup(runs, getRelease())}\n`);
if (values.only === "startup") process.exit();
if (values.only === "plans" || values.only === "")
  console.log(`${await benchPlanSpeed(values.release)}\n`);
if (values.only === "plans") process.exit();
if (values.only === "second-opinion" || values.only === "")
  console.log(`${benchSecondOpinion(runs)}\n`);
if (values.only === "second-opinion") process.exit();
if (values.only === "realistic" || values.only === "")
  console.log(`${benchRealistic(runs, getRelease())}\n`);
if (values.only === "realistic") process.exit();
if (values.only === "merged" || values.only === "")
  console.log(`${benchMerged(runs, getRelease())}\n`);
if (values.only === "merged") process.exit();
if (values.only === "elections" || values.only === "") console.log(`${benchElections(runs)}\n`);
if (values.only === "elections") process.exit();
if (values.only === "cores" || values.only === "")
  console.log(`${benchCores(runs, getRelease())}\n`);
if (values.only === "cores") process.exit();
if (values.only === "systems" || values.only === "") console.log(`${benchSystems(runs)}\n`);
if (values.only === "systems") process.exit();
const [benchmark, selectedRows = ""] = values.only.split("/");
if (benchmark === "logs" || values.only === "")
  console.log(`${benchLogs(runs, getRelease(), selectedRows)}\n`);
if (benchmark === "logs") process.exit();
if (benchmark === "second-core" || values.only === "")
  console.log(`${benchSecondCore(runs, selectedRows)}\n`);
if (benchmark === "second-core") process.exit();
const isForHistories = values.only.startsWith("histor");
if (isForHistories || values.only === "") benchHistories(runs);
if (isForHistories) process.exit();

const baseline = readBaseline();

const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
const chosen = selectRows(rows, values.only);
const peers = preparePeers(folder, chosen);
const isOurs = ({ engine }: Row) => ["compiled", "reference", "symbolic"].includes(engine);
const runnable = chosen.filter((row) => isOurs(row) || peers.has(row.name));
const figures = measureRows(runnable, (row) => peers.get(row.name)?.() ?? measureSearch(row), runs);
rmSync(folder, { recursive: true });

process.stderr.write("start-up ...\n");
const starts = Array.from({ length: runs }, () => measureStartup(startUp.target));

const formatRatio = (one: Figures, other: Figures | undefined) =>
  other === undefined ? "" : (generatedPerSecond(one) / generatedPerSecond(other)).toFixed(3);
const findFigures = (engine: Row["engine"]) =>
  figures.get(rows.find((row) => row.engine === engine)?.name ?? "");

const formatRow = ({ name, engine }: Row, found: Figures) => [
  name,
  engine,
  abbreviate(found.states),
  abbreviate(statesPerSecond(found)),
  abbreviate(generatedPerSecond(found)),
  found.bytesPerState?.toFixed(1) ?? "",
  formatRatio(found, findFigures("C")),
  formatChange(baseline, name, generatedPerSecond(found)),
];

console.log(
  `\n${describeMachine().cpu}, Node ${describeMachine().node}; median of ${runs} runs (more for short searches), each in a separate process`,
);
if (baseline && baseline.cpu !== describeMachine().cpu)
  console.log(`the baseline is from another machine: ${baseline.cpu}`);
const heading = [
  "",
  "engine",
  "states",
  "states/s",
  "generated/s",
  "bytes/state",
  "of C",
  `since ${baseline?.recorded ?? "-"}`,
];
const lines = runnable.flatMap((row) => {
  const found = figures.get(row.name);
  return found === undefined ? [] : [formatRow(row, found)];
});
console.log(`\n${formatTable([heading, ...lines])}\n`);

for (const name of peers.keys()) {
  const compared = runnable.find(({ targets }) =>
    targets?.rateRatios?.some(({ row }) => row === name),
  );
  const [theirs, ours] = [figures.get(name), figures.get(compared?.name ?? "")];
  if (theirs === undefined || ours === undefined) continue;
  if (theirs.states === ours.states && theirs.generated === ours.generated) continue;
  console.log(
    `NOT THE SAME SEARCH: ${name}: ${theirs.states} states, ${theirs.generated} generated; ours ${ours.states}, ${ours.generated}`,
  );
}
for (const row of chosen) for (const target of formatTargets(row, figures)) console.log(target);
console.log(formatStartupTarget(median(starts, ({ seconds }) => seconds)));
if ("simulated".includes(values.only)) for (const line of benchSimulator()) console.log(line);

if (values.save)
  saveBaseline(
    Object.fromEntries(
      [...figures].map(([name, found]) => [name, Math.round(generatedPerSecond(found))]),
    ),
  );

// It comes last, because importing quorate/async wraps the timers and clocks of this process.
if (values.only === "") console.log(`\n${await benchAsync(seconds)}`);
