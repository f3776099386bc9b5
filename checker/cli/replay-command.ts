import { SpecError } from "../../specs/language/spec-error.ts";
import { replay } from "../check/replay.ts";
import { around } from "../report/around.ts";
import { refuseUnknownHidden } from "../report/hidden.ts";
import { paintFor } from "../report/paint.ts";
import { replayLines } from "../report/replay-lines.ts";
import { usualPlaces } from "./catalogue.ts";
import { emittedTest } from "./emit-test.ts";
import type { ReplayFlags } from "./flags.ts";
import { openRun } from "./open-run.ts";
import { printRun } from "./print-run.ts";
import { quoted } from "./quoted.ts";
import { savePage } from "./save-page.ts";

/** Runs a saved trace again, and says whether it still shows what it says. */
export const replayCommand = async (
  [file, target]: readonly string[],
  { hide = [], html, format = "text", emitTest }: ReplayFlags,
): Promise<number> => {
  const cwd = process.cwd();
  if (emitTest !== undefined && format !== "text")
    throw new SpecError("--emit-test and --format both print to stdout: choose one");
  const { trace, instance } = await openRun(file, target, usualPlaces(cwd));
  refuseUnknownHidden(instance.spec, hide);
  const result = replay(trace, instance);
  const known = {
    ...around(instance, cwd, paintFor(process.stdout, process.env)),
    hidden: hide,
    again: () => undefined,
  };
  const lines = replayLines(trace, result, known);
  const isDocument = emitTest !== undefined || format !== "text";
  if (!isDocument) process.stdout.write(`${lines.join("\n")}\n`);
  else process.stderr.write(`${(result.confirmed ? lines.slice(-1) : lines).join("\n")}\n`);
  if (result.confirmed && emitTest !== undefined)
    process.stdout.write(
      await emittedTest(trace, instance, emitTest === true ? "auto" : emitTest, cwd),
    );
  else if (result.confirmed && format !== "text") printRun(format, trace, instance);
  if (html !== undefined) savePage(html, trace, instance, cwd, `quorate replay ${quoted(file)}`);
  return result.confirmed ? 0 : 1;
};
