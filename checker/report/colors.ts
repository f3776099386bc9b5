import { styleText } from "node:util";

/** How a text stands out: the verdict by its colour, what repeats by being dim. */
export interface Colors {
  readonly good: (text: string) => string;
  readonly bad: (text: string) => string;
  readonly unsure: (text: string) => string;
  readonly dim: (text: string) => string;
}

const identity = (text: string) => text;

export const NO_COLORS: Colors = { good: identity, bad: identity, unsure: identity, dim: identity };

// The decision is ours alone: what `styleText` itself asks of a stream and of the environment differs between Node versions.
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

/** Colours for a terminal that has not declined them; never for a pipe or a file, whatever a CI sets. */
export const chooseColors = (stream: { readonly isTTY?: boolean }, env: Environment): Colors =>
  stream.isTTY && !env.NO_COLOR && env.TERM !== "dumb" ? ANSI_COLORS : NO_COLORS;
