// What holding logs against a spec came to: data, and no wording.
import type { Coverage } from "../conform-result.ts";
import type { Divergence } from "../divergence.ts";

/** A line that the spec could not follow. */
export interface LogLine {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

export interface LogResult extends Coverage {
  readonly schema: 1;
  readonly target: string;
  /** `inconclusive` where the search was given up, where nothing was matched, or where part of the log was not looked at. */
  readonly verdict: "conforms" | "diverges" | "inconclusive";
  /** Events that the spec could follow. */
  readonly steps: number;
  readonly because?: string;
  readonly at?: LogLine;
  /** Of several logs: where each of the others stood, since its next event could not happen yet either. */
  readonly waiting?: readonly LogLine[];
  readonly divergence?: Divergence;
}

export interface LogOptions {
  /** Actions that nobody logs. */
  readonly hidden?: readonly string[];
  readonly maxHidden?: number;
  readonly candidates?: number;
  readonly window?: number;
  readonly eager?: boolean;
}
