import { type Figures, generatedPerSecond, statesPerSecond } from "./figures.ts";
import { type Row, startUp } from "./rows.ts";
import { short } from "./table.ts";

const verdict = (met: boolean, text: string) => `${met ? "met    " : "NOT MET"}  ${text}`;

/** Each promise of a row, met or not. They are printed and never asserted: a test that times something fails on its own. */
export const promisesOf = (
  { name, promises }: Row,
  measured: ReadonlyMap<string, Figures>,
): string[] => {
  const figures = measured.get(name);
  if (figures === undefined) return [];
  const { of = [], timeOf, within, statesPerSecond: rate, bytesPerState: most } = promises ?? {};
  const lines = of.flatMap(({ row, least, goal }) => {
    const other = measured.get(row);
    if (other === undefined) return [];
    const share = generatedPerSecond(figures) / generatedPerSecond(other);
    const ratio = `${name}: ${share.toFixed(2)} times the rate of ${row}`;
    if (least === undefined) return [`ratio    ${ratio}`];
    const wanted = `the target is ${least}${goal === undefined ? "" : `, the goal is ${goal}`}`;
    return [verdict(share >= least, `${ratio}; ${wanted}`)];
  });
  if (rate !== undefined) {
    const found = statesPerSecond(figures);
    const wanted = `the target is ${short(rate.least)}${rate.goal === undefined ? "" : `, the goal is ${short(rate.goal)}`}`;
    lines.push(verdict(found >= rate.least, `${name}: ${short(found)} states/s; ${wanted}`));
  }
  if (most !== undefined) {
    const bytes = figures.bytesPerState ?? Number.NaN;
    lines.push(
      verdict(bytes <= most, `${name}: ${bytes.toFixed(1)} bytes a state; the target is ${most}`),
    );
  }
  if (within !== undefined) {
    const { seconds, mebibytes = Number.NaN } = figures;
    lines.push(
      verdict(
        seconds <= within.seconds && mebibytes <= within.mebibytes,
        `${name}: ${seconds.toFixed(1)} s and ${mebibytes.toFixed(0)} MiB; the target is ${within.seconds} s and ${within.mebibytes} MiB`,
      ),
    );
  }
  const whole = timeOf && measured.get(timeOf.row);
  if (whole) {
    const share = figures.seconds / whole.seconds;
    lines.push(
      verdict(
        share <= timeOf.most,
        `${name}: ${share.toFixed(2)} of the time; the target is ${timeOf.most}`,
      ),
    );
  }
  return lines;
};

export const promiseOfStartUp = ({
  seconds,
  mebibytes,
}: {
  seconds: number;
  mebibytes: number;
}): string =>
  verdict(
    seconds <= startUp.seconds && mebibytes <= startUp.mebibytes,
    `start-up of ${startUp.target}: ${seconds.toFixed(2)} s and ${mebibytes.toFixed(0)} MiB; ` +
      `the goal is ${startUp.seconds} s and ${startUp.mebibytes} MiB`,
  );
