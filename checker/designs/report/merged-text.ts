// What a report says about a search with merged messages, or about another side search.

import { FAULT_BOUND } from "../../core/model/definition/model.ts";
import { DEADLOCK } from "../../core/model/definition/properties.ts";
import type { LowerBound, MergedReport, Progress, Result } from "../../core/result.ts";
import {
  escapeControlCharacters,
  formatCount,
  formatList,
  type Row,
} from "../../report/text-layout.ts";
import { isFullyDecided, listOpenReasons, listSuspected } from "../check/merged-evidence.ts";

const formatNames = (names: readonly string[]): string =>
  escapeControlCharacters(
    formatList(
      names.map((name) => (name === DEADLOCK ? "no deadlock" : name)),
      12,
    ),
  );

const describeCoverage = ({ coversAnyCapacity }: MergedReport): string =>
  coversAnyCapacity
    ? "every run within the bounds, with any number of messages in flight"
    : "every run within the bounds and the network's atMost";

/** A smaller instance may pass and hide the bug, so an alarm must be named before that is advised. */
const buildSuspectRow = (merged: MergedReport): Row => {
  const suspected = formatNames(listSuspected(merged));
  return [
    "suspect",
    suspected &&
      `a merged state may break ${suspected}, but no real run has confirmed that yet. This may be a bug, which a smaller instance could hide`,
  ];
};

/**
 * Lists the capacities, such as `network.atMost`, that cut off steps of the exact search, but do not limit
 * the merged proof of a pass. A network inside another variable is not merged.
 */
export const listLiftedBounds = ({ merged, verdict, cut }: Result): string[] =>
  verdict === "verified" && merged?.coversAnyCapacity
    ? Object.keys(cut).filter((bound) => cut[bound] > 0 && /^[^.[]+\.atMost$/.test(bound))
    : [];

/** Whether some property was proved by the exact search, and not with merged messages. */
const hasExactProof = ({ holds }: MergedReport, { properties }: Result): boolean =>
  holds.length > 0 &&
  Object.entries(properties).some(
    ([name, { kind, verdict }]) =>
      kind !== "witness" && verdict === "verified" && !holds.includes(name),
  );

const isCapacity = (bound: string): boolean => bound.endsWith(".atMost");

/** Lists the bounds that some proof of a pass stops at. */
export const listLimitingBounds = (result: Result, hasWithin: boolean): string[] => {
  const { merged, cut, strength, properties } = result;
  const lifted = merged && !hasExactProof(merged, result) ? listLiftedBounds(result) : [];
  const names = Object.keys(cut).filter((bound) => cut[bound] > 0 && !lifted.includes(bound));
  if (merged === undefined) return names;
  // The counts may lack a bound: merging meets no capacity, an exact search may have ended early,
  // and neither counts what it cuts off in a recovery.
  const hasEndedEarly = strength === undefined || result.engine === "merged";
  const isBounded = hasEndedEarly || Object.values(properties).some((one) => one.boundedRunsOnly);
  const namesOwnBound = names.some(
    (name) => name !== (result.faultBound ?? FAULT_BOUND) && !isCapacity(name),
  );
  const needsCapacity = hasEndedEarly && !merged.coversAnyCapacity && !merged.hasNoNetwork;
  return [
    ...names,
    ...(hasWithin && isBounded && !namesOwnBound ? ["within"] : []),
    ...(needsCapacity && !names.some(isCapacity) ? ["atMost"] : []),
  ];
};

/** Says what the merged states prove. If the exact search has run too, it says which decided what. */
const describeProof = (merged: MergedReport, result: Result): string => {
  const coverage = describeCoverage(merged);
  if (result.engine === "merged" || !hasExactProof(merged, result)) return `cover ${coverage}`;
  const bounds = formatNames(listLiftedBounds(result));
  return `prove ${formatNames(merged.holds)} for ${coverage}. The exact search proves the rest${bounds && `, within ${bounds}`}`;
};

/** For example "term 2", for the number `node[].term`. */
export const formatBound = (values: LowerBound["through"]): string =>
  escapeControlCharacters(
    Object.entries(values)
      .map(([name, value]) => `${name.split("].").at(-1)} ${value}`)
      .join(" and "),
  );

const describeLowerBound = ({ property, through }: LowerBound): string =>
  `${escapeControlCharacters(property)} holds if faults end by ${formatBound(through)}`;

const buildLowerBoundRow = ({ lowerBounds = [], unfinishedBound }: MergedReport): Row => [
  "so far",
  unfinishedBound
    ? `even the check with faults only through ${formatBound(unfinishedBound)} was not finished`
    : lowerBounds
        .map((one) => `${describeLowerBound(one)}; ${formatBound(one.unfinished)} was not finished`)
        .join("\n"),
];

/** Says what the states of the result are, what its proofs cover, and what is left open. */
export const buildMergedRows = (result: Result): Row[] => {
  const { merged, engine, verdict, stoppedBy, message = "" } = result;
  if (merged === undefined || merged.states === 0) return [];
  const hasProof = merged.holds.length > 0 || verdict === "verified";
  const states = `${formatCount(merged.states, "state")} with merged messages`;
  const isMergedEngine = engine === "merged";
  const isOpen = verdict === "incomplete";
  const isUnfinished = isOpen && !merged.isFinished;
  const reasons = isOpen && merged.isFinished && !merged.withRoom ? listOpenReasons(merged) : [];
  const lines = [
    hasProof && !merged.hasNoNetwork && `${states} ${describeProof(merged, result)}`,
    isUnfinished && !hasProof && `did not finish, after ${states}`,
    isUnfinished && hasProof && "it did not finish the rest",
    !isUnfinished && !hasProof && isMergedEngine && `${states}; each stands for many real states`,
    // The row about why the check has stopped may give the same reason, or the same advice.
    ...reasons
      .map((reason) => reason.split(". ").filter((sentence) => !message.includes(sentence)))
      .map((sentences) => escapeControlCharacters(sentences.join(". "))),
  ];
  return [
    ["merged", lines.filter(Boolean).join("\n")],
    ...(isOpen && stoppedBy !== undefined
      ? [buildSuspectRow(merged), buildLowerBoundRow(merged)]
      : []),
  ];
};

/** The coverage notes of an exact search have a row of their own for its premises. */
export const buildPremiseRow = ({ merged, strength }: Result): Row => [
  "premise never held",
  formatNames(
    (merged?.premisesNeverHeld ?? []).filter((name) => !strength?.premisesNeverHeld.includes(name)),
  ),
];

const describeRoom = ({ holds, networks }: NonNullable<MergedReport["withRoom"]>): string =>
  [
    `${formatNames(holds)} ${holds.length === 1 ? "holds" : "hold"} in a network with room. If atMost only keeps the search finite, remove whenFull from ${formatNames(networks)}`,
    "that is wrong for a real mailbox or buffer, which can stay full forever",
  ].join("\n");

export const buildRoomRow = ({ merged }: Result): Row => [
  "try",
  merged?.withRoom && describeRoom(merged.withRoom),
];

const SEARCH_NAMES: Readonly<Record<NonNullable<Result["foundWith"]>, string>> = {
  mergedMessages: "with merged messages",
  deepStates: "by a search back from the deepest states",
};

export const buildFoundRow = ({ foundWith, foundByRandomRuns, violations }: Result): Row => {
  const [trace] = violations;
  const bounds = trace?.beyondCounters ? " beyond the bounds of the counters" : "";
  const lowered = Object.entries(trace?.room?.limits ?? {}).map(([was, is]) => `${was} to ${is}`);
  if (lowered.length > 0) {
    const limits = `${lowered.length === 1 ? "limit" : "limits"} ${lowered.join(", ")}`;
    return ["found", `by random runs that lower the handlers' ${limits}. A real run takes longer`];
  }
  const where = trace?.room?.isWide ? " beyond the declared sizes" : bounds;
  const how = foundByRandomRuns ? `by random runs${where}` : foundWith && SEARCH_NAMES[foundWith];
  return ["found", how && `${how}. The trace is a real run, but may not be the shortest`];
};

const describeProofs = (merged: MergedReport): string => {
  const summary = isFullyDecided(merged)
    ? "every property is decided"
    : `still open: ${formatNames(Object.keys(merged.undecided))}`;
  const goal = isFullyDecided(merged) ? " for a while, for a check that merging has left open" : "";
  return `${summary}. Proved with merged messages: ${formatNames(merged.holds)}. The exact search goes on${goal}.`;
};

/** Lists the edits that would end a running search sooner. The caller prints each once. */
export const listMergedAdvice = (target: string, { merged }: Progress): string[] =>
  merged?.withRoom ? [`${escapeControlCharacters(target)}: ${describeRoom(merged.withRoom)}`] : [];

/** Each finding has its own line, so that none is printed again with the next one. */
const listFindings = (target: string, { recovery }: Progress): string[] => {
  const { holds = [], suspected = [], lowerBounds = [] } = recovery?.found ?? {};
  return [
    ...holds.map((name) => `proved so far: ${formatNames([name])}`),
    ...suspected.map(
      (name) =>
        `a merged state may break ${formatNames([name])}, but no real run has confirmed that yet`,
    ),
    ...lowerBounds.map((one) => `${describeLowerBound(one)}. The check goes on`),
  ].map((finding) => `${escapeControlCharacters(target)}: ${finding}`);
};

/** A check that is about to pass says nothing of its proof for this long. */
const MAX_QUIET_SECONDS = 10;

/** Like `listMergedAdvice`, but first says what a long check has found, and what merging has proved once it has ended. */
export const listMergedNotices = (target: string, progress: Progress): string[] => {
  const { merged } = progress;
  const advice = [...listFindings(target, progress), ...listMergedAdvice(target, progress)];
  if (!merged?.isFinished || merged.holds.length === 0) return advice;
  if (isFullyDecided(merged) && progress.seconds < MAX_QUIET_SECONDS) return advice;
  return [`${escapeControlCharacters(target)}: ${describeProofs(merged)}`, ...advice];
};
