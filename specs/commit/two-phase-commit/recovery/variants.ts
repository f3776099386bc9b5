// The three variants: presumed nothing, presumed abort and presumed commit. They differ in what the coordinator answers about a
// transaction of which it has no information, and so in what must be logged and acknowledged.

export const PRESUMED = ["nothing", "abort", "commit"] as const;
export type Presumed = (typeof PRESUMED)[number];

export type Decision = "commit" | "abort";

/**
 * For each variant, the records that are forced to the log, and the decisions that must be acknowledged before they are
 * forgotten. The presumed outcome needs neither: a participant that lost the record, or was never told, will ask and get the
 * same answer.
 *
 * Presumed nothing forces and acknowledges everything. Even so, a coordinator with no information has an answer: abort, since
 * it must have crashed before deciding.
 */
const RULES = {
  nothing: { answer: "abort", collecting: false, acknowledged: ["commit", "abort"], coordinatorForces: ["commit", "abort"] },
  abort: { answer: "abort", collecting: false, acknowledged: ["commit"], coordinatorForces: ["commit"] },
  /** Once the collecting record is on disk, an abort needs no record. Without it, a crash would be presumed a commit. */
  commit: { answer: "commit", collecting: true, acknowledged: ["abort"], coordinatorForces: ["collecting", "commit"] },
} as const;

export const variantOf = (presumed: Presumed) => {
  const { answer, collecting, acknowledged, coordinatorForces } = RULES[presumed];
  const isIn = (words: readonly string[]) => (word: string) => words.includes(word);
  const isAcknowledged = isIn(acknowledged);
  return {
    answer: answer as Decision,
    /** Whether the coordinator logs the list of participants before it asks for votes. */
    collecting,
    isAcknowledged,
    coordinatorForces: isIn(coordinatorForces),
    /** A participant forces its prepared record, and any decision that it acknowledges. */
    participantForces: isIn(["prepared", ...acknowledged]),
    /** Whether an abort is written to the coordinator's log at all. */
    logsAbort: !collecting,
  };
};

export type Variant = ReturnType<typeof variantOf>;
