// `quorate conform --simulate`: compares an implementation with its spec in random runs.
import type { ConformancePlan } from "../../impl/kit/conformance-plan.mapping.ts";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { chooseColors } from "../report/colors.ts";
import { createReportContext, EMPTY_CONFORMANCE_CONTEXT } from "../report/context.ts";
import { formatFailedRun, formatPlanResult } from "../report/plan-text.ts";
import { formatCount } from "../report/text-layout.ts";
import { buildSetup, DEFAULT_RUNS, runPlan } from "../testing/protocol/run-plan.ts";
import { buildChain, CHAINS } from "./conformance-chains.ts";
import { conformancePlans } from "./conformance-plans.ts";
import type { PlanFlags } from "./flags.ts";
import { listenForInterrupt } from "./interrupt.ts";
import { quoteForShell } from "./paths.ts";
import { createStatusLine } from "./status-line.ts";
import { loadModule } from "./targets/load-module.ts";
import { parseTarget } from "./targets/parse-target.ts";
import { saveDivergencePage } from "./traces/export.ts";

export const simulateConformance = async (
  target: string,
  options: PlanFlags,
  { json, html }: { readonly json: boolean; readonly html: string | undefined },
): Promise<number> => {
  const cwd = process.cwd();
  const plan = await findPlan(target, cwd);
  const status = createStatusLine(process.stderr);
  const { signal, release } = listenForInterrupt((line) => {
    status.clear();
    process.stderr.write(`${line}\n`);
  });
  const total = options.replay === undefined ? (options.runs ?? DEFAULT_RUNS) : 1;
  const planResult = await runPlan(plan, {
    ...options,
    signal,
    onProgress: ({ runs, steps, failed }) => {
      if (failed === undefined)
        return status.show(
          () => `${plan.name}: run ${runs} of ${total}, ${formatCount(steps, "step")}`,
        );
      status.clear();
      process.stderr.write(
        `${plan.name}: run ${runs} diverges at step ${failed.size.steps}. Shrinking it; to see all of it, use --replay ${failed.replay}\n`,
      );
    },
  }).finally(() => {
    release();
    status.clear();
  });

  const { failed, nodes } = planResult;
  const onlySetup = failed?.setup ?? options.setup;
  const setups = onlySetup === undefined ? Object.keys(plan.setups) : [onlySetup];
  const entry =
    parseTarget(target, cwd).kind === "file" ? undefined : (await CHAINS[target]()).chain;
  const followed = setups.map((setup) => buildSetup(plan, setup, nodes).instance);
  const result = { ...planResult, chain: await buildChain(followed, entry) };
  const colors = chooseColors(process.stdout, process.env);
  const instance = failed && followed[0];
  const findOriginal = instance && createReportContext(instance, cwd, colors).findOriginal;
  const context = {
    ...EMPTY_CONFORMANCE_CONTEXT,
    colors,
    ...(findOriginal && { findOriginal, spec: instance.spec }),
  };
  const command =
    failed && `quorate conform ${quoteForShell(target)} --simulate --replay ${failed.replay}`;
  const lines = json ? [JSON.stringify(result)] : formatPlanResult(result, context, command);
  process.stdout.write(`${lines.join("\n")}\n`);
  if (html !== undefined) {
    const facts = failed ? formatFailedRun(failed) : "";
    saveDivergencePage(html, plan.name, failed?.divergence, context, { facts, command });
  }
  return { conforms: 0, diverges: 1, inconclusive: 3 }[result.verdict];
};

const findPlan = async (text: string, cwd: string): Promise<ConformancePlan> => {
  const target = parseTarget(text, cwd);
  if (target.kind !== "file") {
    if (Object.hasOwn(conformancePlans, text)) return conformancePlans[text]();
    throw new SpecError(
      `--simulate: there is no implementation "${text}"; ${suggestion(text, Object.keys(conformancePlans), "implementations")} For your own, pass the file that exports its conformance plan.`,
    );
  }
  const exported = Object.entries(await loadModule(target.path, cwd));
  const plans = exported.filter(([, value]) => isPlan(value));
  const chosen = plans.filter(([name]) => target.name === undefined || name === target.name);
  if (chosen.length === 1) return chosen[0][1] as ConformancePlan;
  throw new SpecError(
    plans.length === 0
      ? `${text} exports no conformance plan. Export an object with a name and setups.`
      : `${text} does not name exactly one conformance plan. Choose one of: ${plans.map(([name]) => `#${name}`).join(", ")}`,
  );
};

const isPlan = (value: unknown): boolean => {
  const { name, setups } = Object(value) as Partial<ConformancePlan>;
  return typeof name === "string" && typeof setups === "object" && setups !== null;
};
