/** The size and the duration of a search. */
export interface Figures {
  readonly states: number;
  readonly generated: number;
  readonly seconds: number;
  /** The search's allocations divided by its states, if the program reports them. */
  readonly bytesPerState?: number;
  /** The peak memory of the process. It is known only for Quorate. */
  readonly mebibytes?: number;
}

export const statesPerSecond = ({ states, seconds }: Figures): number => states / seconds;
export const generatedPerSecond = ({ generated, seconds }: Figures): number => generated / seconds;

/** Returns the median run. Other load would distort the mean, and luck the best run. */
export const median = <T>(runs: readonly T[], by: (run: T) => number): T =>
  runs.toSorted((a, b) => by(a) - by(b))[Math.floor(runs.length / 2)];
