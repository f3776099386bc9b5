import type { ReplayResult } from "../check/replay.ts";
import type { Trace } from "../result.ts";
import type { ReportContext } from "./context.ts";
import { explainViolation } from "./explanation.ts";
import { escapeControlCharacters } from "./text-layout.ts";
import { formatTrace, omitHiddenVariables } from "./trace-text.ts";

/** A trace that was replayed: the whole run where it shows again what it says, else as far as it went. */
export const formatReplayResult = (
  trace: Trace,
  { confirmed, message, step }: ReplayResult,
  around: ReportContext,
): string[] => {
  const { loop: _, ...asFar } = {
    ...trace,
    steps: trace.steps.slice(0, (step ?? trace.steps.length - 1) + 1),
  };
  const run = confirmed ? trace : asFar;
  const end = confirmed
    ? // A run that was only to be shown goes to show nothing.
      trace.verdict === "incomplete"
      ? []
      : explainViolation(trace, around)
    : [
        `  × ${step === undefined ? "" : `at ${step === 0 ? "the beginning" : `step ${step}`}: `}${message.replace(/^step \d+: /, "")}`,
      ];
  const counts = `${escapeControlCharacters(trace.target)} ${trace.property ?? trace.verdict} actions=${trace.steps.length - 1}`;
  const mutant = trace.mutant === undefined ? "" : ` mutant=${JSON.stringify(trace.mutant)}`;
  return [
    escapeControlCharacters(trace.target),
    ...formatTrace(
      omitHiddenVariables(run, around.hidden),
      around.spec,
      around.formatReceived?.(run, around.hidden),
    ),
    ...end,
    "",
    `${confirmed ? around.colors.good("confirmed") : around.colors.bad("refuted")} ${counts}${mutant}`,
  ];
};
