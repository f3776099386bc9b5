// `quorate history`: checks recorded client operations against consistency models.
import { SpecError } from "../../specs/language/spec-error.ts";
import {
  checkOperations,
  DEFAULT_SECONDS,
  type HistoryProgress,
} from "../history/check-history.ts";
import type { HistoryResult } from "../history/history-result.ts";
import { splitKeyPairs } from "../history/input/key-pairs.ts";
import { readHistory } from "../history/input/read-history.ts";
import { printable } from "../history/printable.ts";
import { chooseColors } from "../report/colors.ts";
import { formatHistoryResult } from "../report/history-text.ts";
import { formatError, reportError } from "./errors.ts";
import type { HistoryFlags } from "./flags.ts";

const EXIT_STATUS = { holds: 0, violated: 1, incomplete: 3 } as const;
/** The time limit of a second check if the first one has used it all. */
const MIN_SECONDS = 0.1;
const PROGRESS_INTERVAL_SECONDS = 5;

/** Checks each file. An error in one is reported, and the others are still checked. */
export const historyCommand = async (
  files: readonly string[],
  flags: HistoryFlags,
): Promise<number> => {
  const statuses: number[] = [];
  for (const file of files) {
    try {
      const result = await checkFile(file, flags);
      const lines = flags.json
        ? [JSON.stringify({ file, ...result })]
        : formatHistoryResult(result, file, chooseColors(process.stdout, process.env));
      process.stdout.write(`${lines.join("\n")}\n`);
      statuses.push(EXIT_STATUS[result.verdict]);
    } catch (error) {
      const message = formatError(error, flags.stack === true);
      statuses.push(
        reportError(
          message.includes(file === "-" ? "stdin" : file) ? message : `${file}: ${message}`,
        ),
      );
    }
  }
  return [2, 1, 3].find((status) => statuses.includes(status)) ?? 0;
};

const checkFile = async (file: string, flags: HistoryFlags): Promise<HistoryResult<string>> => {
  const { model, consistency, initial, keys, time = DEFAULT_SECONDS } = flags;
  const { operations, locate, notes, mayHaveKeyPairs } = await readHistory(
    file,
    process.cwd(),
    keys,
  );
  const options = {
    ...(model === undefined ? {} : { model }),
    ...(consistency === undefined ? {} : { consistency }),
    ...(initial === undefined ? {} : { initial: initial.value }),
    seconds: time,
    onProgress: createProgressPrinter(file, time),
  };
  const result = checkOperations(operations, options, locate);
  if (mayHaveKeyPairs && result.verdict !== "incomplete") {
    const seconds = Math.max(MIN_SECONDS, time - result.seconds);
    requireSameVerdict(result, () =>
      checkOperations(splitKeyPairs(operations, locate), { ...options, seconds }, locate),
    );
  }
  return notes.length === 0 ? result : { ...result, notes: [...notes, ...(result.notes ?? [])] };
};

/** Rejects a history whose verdict depends on a guess about where its keys are. */
const requireSameVerdict = (
  plain: HistoryResult<string>,
  checkAsPairs: () => HistoryResult<string>,
): void => {
  let paired: HistoryResult<string>;
  try {
    paired = checkAsPairs();
  } catch (error) {
    // The values cannot be pairs after all.
    if (error instanceof SpecError) return;
    throw error;
  }
  if (paired.verdict !== plain.verdict)
    throw new SpecError(
      `the verdict is "${paired.verdict}" if the values are [key, value] pairs, and "${plain.verdict}" if they are plain values. Pass --keys pairs or --keys field.`,
    );
};

const createProgressPrinter = (
  file: string,
  limitSeconds: number,
): ((progress: HistoryProgress) => void) => {
  let nextSeconds = 0;
  return ({ consistency, steps, seconds }) => {
    if (seconds < nextSeconds) return;
    nextSeconds = (Math.floor(seconds / PROGRESS_INTERVAL_SECONDS) + 1) * PROGRESS_INTERVAL_SECONDS;
    const progress = `${steps.toLocaleString("en")} steps in ${Math.floor(seconds)} s of ${limitSeconds} s (--time)`;
    process.stderr.write(`${printable(file)}: checking ${consistency}, ${progress}\n`);
  };
};
