// Terminal colors for reports.

/** Styles for text. The first three color a verdict, and `dim` is for labels. */
export interface Colors {
  readonly good: (text: string) => string;
  readonly bad: (text: string) => string;
  readonly unsure: (text: string) => string;
  readonly dim: (text: string) => string;
}

const identity = (text: string) => text;

export const NO_COLORS: Colors = { good: identity, bad: identity, unsure: identity, dim: identity };
