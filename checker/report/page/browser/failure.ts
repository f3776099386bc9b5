// The message with which a scenario has failed. It stands in the header, unless it is long.

import type { FailureText } from "../page-data.ts";
import { type Child, el } from "./dom.ts";

/** With more than this, the header would leave the diagram no room. */
const MAX_HEADER_LENGTH = 900;
const MAX_HEADER_LINES = 8;

export const fitsHeader = ({ rows }: FailureText): boolean => {
  const text = rows.map((row) => row.join(" ")).join("\n");
  return text.length <= MAX_HEADER_LENGTH && text.split("\n").length <= MAX_HEADER_LINES;
};

export const renderFailureRows = ({ rows }: FailureText): Child =>
  rows.length > 0 &&
  el(
    "dl",
    { class: "failure" },
    rows.map(([label, text]) => [el("dt", {}, label), el("dd", {}, text)]),
  );
