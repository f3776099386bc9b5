// Terminal colors for reports.
import { styleText } from "node:util";

/** Styles for text. The first three color a verdict, and `dim` is for labels. */
export interface Colors {
  readonly good: (text: string) => string;
  readonly bad: (text: string) => string;
  readonly unsure: (text: string) => string;
  readonly dim: (text: string) => string;
}

const identity = (text: string) => text;

export const NO_COLORS: Colors = { good: identity, bad: identity, unsure: identity, dim: identity };

// `chooseColors` makes the decision, because the checks in `styleText` vary between Node versions.
const createStyle = (style: "green" | "red" | "yellow" | "dim") => (text: string) =>
  styleText(style, text, { validateStream: false });

const ANSI_COLORS: Colors = {
  good: createStyle("green"),
  bad: createStyle("red"),
  unsure: createStyle("yellow"),
  dim: createStyle("dim"),
};

interface Environment {
  readonly [name: string]: string | undefined;
}

/** Uses colors on a terminal unless they are disabled, and never for a pipe or file, even in CI. */
export const chooseColors = (stream: { readonly isTTY?: boolean }, env: Environment): Colors =>
  stream.isTTY && !env.NO_COLOR && env.TERM !== "dumb" ? ANSI_COLORS : NO_COLORS;
