import { SpecError } from "../../specs/language/spec-error.ts";
import { check } from "../check/check.ts";
import { refuseUnknownHidden } from "../report/hidden.ts";
import { jsonLine } from "../report/json-line.ts";
import { asRecorded, summaryLine } from "../report/last-line.ts";
import { paintFor } from "../report/paint.ts";
import { progressLine } from "../report/progress-line.ts";
import { briefLines, resultLines } from "../report/result-lines.ts";
import { nothingKnown } from "../report/surroundings.ts";
import type { CheckOptions, Progress, Result } from "../result.ts";
import { usualPlaces } from "./catalogue.ts";
import { exitStatus } from "./exit-status.ts";
import type { AnyInstance } from "./exports.ts";
import { findTargets } from "./find-targets.ts";
import type { CheckFlags } from "./flags.ts";
import { inTurn } from "./one-by-one.ts";
import { printRun } from "./print-run.ts";
import { Reporter } from "./reporter.ts";
import { isDocument } from "./reporter-name.ts";
import { savePage, saveResults } from "./save-page.ts";
import { searchOptions } from "./search-options.ts";
import { savedRuns, shown } from "./shown.ts";
import { type Checked, sideBySide } from "./side-by-side.ts";

/** Checks one target after another and prints each as soon as it is decided. `chosen` may leave some of them out. */
export const checkCommand = async (
  targets: readonly string[],
  flags: CheckFlags,
  chosen: (instances: AnyInstance[]) => Promise<AnyInstance[]> = async (all) => all,
): Promise<number> => {
  const cwd = process.cwd();
  if (flags.watch)
    return (await import("./watch/watch-command.ts")).watchCommand(targets, flags, cwd);
  const { constants, mutant, json, stack, hide = [] } = flags;
  const reporter = new Reporter(flags, cwd, process.env);
  const { format = "text" } = flags;
  if (format !== "text" && (json || isDocument(flags.reporter)))
    throw new SpecError(
      `--format ${format} and ${json ? "--json" : `--reporter ${flags.reporter}`} both print to stdout: choose one`,
    );
  const out = isDocument(flags.reporter) || format !== "text" ? process.stderr : process.stdout;
  const wanted = {
    targets,
    ...(constants === undefined ? {} : { constants }),
    ...(mutant === undefined ? {} : { mutant }),
  };
  const instances = await chosen(await findTargets(wanted, usualPlaces(cwd)));
  if (instances.length === 0) return 0;
  for (const { spec } of instances) refuseUnknownHidden(spec, hide);
  const results: Result[] = [];
  const options = checkerOptions(flags);
  const decided = (result: Result, instance: AnyInstance) => {
    if (stack && "stack" in result) process.stderr.write(`${result.stack}\n`);
    const isBrief = targets.length === 0 && asRecorded(result);
    const saved = savedRuns(result.violations, cwd);
    const around = () => ({ ...shown(saved, instance, cwd), hidden: hide });
    const text = () =>
      isBrief ? briefOf(result, instance) : `${resultLines(result, around()).join("\n")}\n`;
    out.write(`${json ? jsonLine(result, saved.files) : text()}\n`);
    const [run] = result.violations;
    if (run !== undefined && results.every(({ violations }) => violations.length === 0)) {
      if (flags.html !== undefined)
        savePage(flags.html, run, instance, cwd, saved.commands.get(run)!);
      if (format !== "text") printRun(format, run, instance);
    }
    results.push(result);
    reporter.add(result, instance);
  };
  // Constants given here are in no module, and more workers have the processors already.
  const isAlone =
    instances.length === 1 ||
    constants !== undefined ||
    (flags.workers ?? 1) > 1 ||
    options.cluster !== undefined;
  const { interrupted } = await inTurn(instances, ({ signal, status }) => {
    const onProgress = (at: number, progress: Progress) => {
      if (at === results.length)
        status.show((columns) => progressLine(instances[at].target, progress, columns));
    };
    const here = (instance: AnyInstance, at: number) =>
      check(instance, { ...options, signal, onProgress: (progress) => onProgress(at, progress) });
    const tell = ({ result, printed }: Checked, instance: AnyInstance) => {
      status.clear();
      for (const [to, text] of printed) (to === "stdout" ? out : process.stderr).write(text);
      decided(result, instance);
    };
    return sideBySide(
      { instances, options, signal, here, onProgress, decided: tell },
      isAlone ? 1 : undefined,
    );
  });
  if (!json && instances.length > 1) out.write(`${summaryLine(results, instances.length)}\n`);
  if (
    flags.html !== undefined &&
    results.length > 0 &&
    results.every(({ violations }) => violations.length === 0)
  )
    await saveResults(
      flags.html,
      results.map((result, i) => ({ result, instance: instances[i] })),
      cwd,
    );
  if (format !== "text" && results.every(({ violations }) => violations.length === 0))
    process.stderr.write(`no property is broken, so there is no run to print as ${format}\n`);
  reporter.end();
  return exitStatus(results, interrupted);
};

const checkerOptions = (flags: CheckFlags): CheckOptions => ({
  ...searchOptions(flags),
  ...clusterOf(flags),
  ...(flags.property === undefined ? {} : { properties: flags.property }),
  ...(flags.all === undefined ? {} : { all: flags.all }),
  ...(flags.keepGoing === undefined ? {} : { keepGoing: flags.keepGoing }),
  ...(flags.partialOrder === undefined ? {} : { partialOrder: flags.partialOrder }),
  ...(flags.hash === undefined ? {} : { hash: flags.hash }),
  ...(flags.compress === undefined ? {} : { compress: flags.compress }),
  ...(flags.profile === undefined ? {} : { profile: flags.profile }),
  ...(flags.checkpoint === undefined ? {} : { checkpoint: flags.checkpoint }),
});

const clusterOf = ({ cluster, store }: CheckFlags): Pick<CheckOptions, "cluster"> => {
  if (cluster === undefined && store === undefined) return {};
  if (!cluster || !store)
    throw new SpecError("--cluster redis://HOST:PORT and --store DIR need each other: give both");
  // On a terminal the line of progress stands there.
  const onNotice = (line: string) =>
    process.stderr.write(`${process.stderr.isTTY ? "\n" : ""}${line}\n`);
  return { cluster: { redis: cluster, store, onNotice } };
};

const briefOf = (result: Result, { spec }: AnyInstance): string =>
  `${briefLines(result, { ...nothingKnown, paint: paintFor(process.stdout, process.env), spec }).join("\n")}\n`;
