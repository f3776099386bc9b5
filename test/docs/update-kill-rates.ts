// Runs `quorate mutants --auto` on the protocols that are named, or on all, prints the survivors and updates kill-rates.json.
// It uses the built command, so run `npm run build` first.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { AutoMutantResult, AutoMutantSummary } from "../../checker/mutation/results.ts";
import { chooseColors } from "../../checker/report/colors.ts";
import { formatAutoMutant, formatAutoSummary } from "../../checker/report/mutant-text.ts";
import { catalogue } from "../../specs/index.ts";
import { DEFAULT_SETTINGS, KILL_RATES_FILE, readKillRates, SETTINGS } from "./kill-rates.ts";
import { TOP } from "./pages.ts";

const COMMAND = join(TOP, "dist/checker/cli/main.js");
const paint = chooseColors(process.stdout, process.env);

const store = ({ schema: _schema, type: _type, spec, ...rate }: AutoMutantSummary): void => {
  // An interrupted run must not replace a complete one.
  if (rate.mutants === 0 || rate.killed + rate.survived + rate.undecided < rate.mutants) return;
  const rates = Object.entries({ ...readKillRates(), [spec]: rate }).sort(([one], [other]) =>
    one.localeCompare(other, "en"),
  );
  writeFileSync(KILL_RATES_FILE, JSON.stringify(Object.fromEntries(rates), null, 2));
  execFileSync(join(TOP, "node_modules/.bin/biome"), ["format", "--write", KILL_RATES_FILE], {
    cwd: TOP,
    stdio: "ignore",
  });
};

const measure = async (targets: readonly string[], maxStates: number): Promise<void> => {
  const args = [
    COMMAND,
    "mutants",
    "--auto",
    "--json",
    "--states",
    String(maxStates),
    "--random-time",
    "0",
    ...targets,
  ];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(child, "close");
  for await (const line of createInterface({ input: child.stdout })) {
    const result: AutoMutantResult | AutoMutantSummary = JSON.parse(line);
    if (result.type === "summary") store(result);
    for (const text of result.type === "summary"
      ? formatAutoSummary(result)
      : formatAutoMutant(result, paint))
      console.log(text);
  }
  const [status] = await closed;
  // Statuses 1 and 3 stand for survivors and undecided mutants, which are results here.
  if (![0, 1, 3].includes(status))
    throw new Error(`quorate ${args.slice(1).join(" ")} failed with status ${status}`);
};

const named = process.argv.slice(2);
const protocols = named.length > 0 ? named : catalogue.map(({ protocol }) => protocol);

for (const protocol of protocols.filter((each) => each in SETTINGS)) {
  const { maxStates, instances } = SETTINGS[protocol];
  await measure(instances?.map((name) => `${protocol}/${name}`) ?? [protocol], maxStates);
}
// These share one process, which saves warming up the checker for each.
const others = protocols.filter((each) => !(each in SETTINGS));
if (others.length > 0) await measure(others, DEFAULT_SETTINGS.maxStates);
