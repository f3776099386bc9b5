// The "Why" section of the last step, and of the one at which a loop's page opens:
// the values that violate the property, and then its code.

import type { TraceData } from "../page-data.ts";
import { groupReads } from "./captions.ts";
import { type Child, el } from "./dom.ts";
import { fitsHeader, renderFailureRows } from "./failure.ts";

export const renderWhy = (data: TraceData): Child => {
  const { why, fullExplanation = [], failure } = data.facts;
  const failureRows = failure !== undefined && !fitsHeader(failure) && renderFailureRows(failure);
  const groups = groupReads(data).map(({ name, isCulprit, values }) =>
    el(
      "tr",
      { class: isCulprit && "wrong" },
      el("th", { scope: "row" }, name),
      el(
        "td",
        {},
        values.map((value) => el("div", {}, value)),
      ),
    ),
  );
  if (!failureRows && groups.length + why.length + fullExplanation.length === 0) return undefined;
  const values = groups.length > 0 && el("table", {}, groups);
  const reasons = why.length > 0 && el("pre", {}, why.join("\n"));
  return el(
    "section",
    { class: "why" },
    el("h3", {}, "Why"),
    failureRows,
    // An infinite run is explained first by what it waits for.
    data.loop === undefined && data.why?.rising === undefined
      ? [values, reasons]
      : [reasons, values],
    fullExplanation.length > 0 &&
      el(
        "details",
        {},
        el("summary", {}, "The property's code"),
        el("pre", {}, fullExplanation.join("\n")),
      ),
  );
};
