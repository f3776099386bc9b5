import { type Figures, generatedPerSecond, statesPerSecond } from "./figures.ts";
import { type Row, startUp } from "./rows.ts";
import { abbreviate } from "./table.ts";

export const formatVerdict = (met: boolean, text: string): string =>
  `${met ? "met    " : "NOT MET"}  ${text}`;

/** Reports whether a row meets its targets. They are never asserted, because timings are flaky. */
export const formatTargets = (
  { name, targets }: Row,
  measured: ReadonlyMap<string, Figures>,
): string[] => {
  const figures = measured.get(name);
  if (figures === undefined) return [];
  const {
    rateRatios = [],
    timeRatio,
    within,
    statesPerSecond: rate,
    bytesPerState: maxBytes,
  } = targets ?? {};
  const lines = rateRatios.flatMap(({ row, min, goal }) => {
    const other = measured.get(row);
    if (other === undefined) return [];
    const share = generatedPerSecond(figures) / generatedPerSecond(other);
    const ratio = `${name}: ${share.toFixed(2)} times the rate of ${row}`;
    if (min === undefined) return [`ratio    ${ratio}`];
    const wanted = `the target is ${min}${goal === undefined ? "" : `, the goal is ${goal}`}`;
    return [formatVerdict(share >= min, `${ratio}; ${wanted}`)];
  });
  if (rate !== undefined) {
    const found = statesPerSecond(figures);
    const wanted = `the target is ${abbreviate(rate.min)}${rate.goal === undefined ? "" : `, the goal is ${abbreviate(rate.goal)}`}`;
    lines.push(
      formatVerdict(found >= rate.min, `${name}: ${abbreviate(found)} states/s; ${wanted}`),
    );
  }
  if (maxBytes !== undefined) {
    const bytes = figures.bytesPerState ?? Number.NaN;
    lines.push(
      formatVerdict(
        bytes <= maxBytes,
        `${name}: ${bytes.toFixed(1)} bytes a state; the target is ${maxBytes}`,
      ),
    );
  }
  if (within !== undefined) {
    const { seconds, mebibytes = Number.NaN } = figures;
    lines.push(
      formatVerdict(
        seconds <= within.seconds && mebibytes <= within.mebibytes,
        `${name}: ${seconds.toFixed(1)} s and ${mebibytes.toFixed(0)} MiB; the target is ${within.seconds} s and ${within.mebibytes} MiB`,
      ),
    );
  }
  const reference = timeRatio && measured.get(timeRatio.row);
  if (reference) {
    const share = figures.seconds / reference.seconds;
    lines.push(
      formatVerdict(
        share <= timeRatio.max,
        `${name}: ${share.toFixed(2)} of the time; the target is ${timeRatio.max}`,
      ),
    );
  }
  return lines;
};

export const formatStartupTarget = ({
  seconds,
  mebibytes,
}: {
  seconds: number;
  mebibytes: number;
}): string =>
  formatVerdict(
    seconds <= startUp.seconds && mebibytes <= startUp.mebibytes,
    `start-up of ${startUp.target}: ${seconds.toFixed(2)} s and ${mebibytes.toFixed(0)} MiB; ` +
      `the goal is ${startUp.seconds} s and ${startUp.mebibytes} MiB`,
  );
