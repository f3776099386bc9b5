// The three variants of two-phase commit: presumed nothing, presumed abort and presumed commit. The
// coordinator presumes an outcome for unknown transactions, which saves log writes and messages.

export const PRESUMED = ["nothing", "abort", "commit"] as const;
export type Presumed = (typeof PRESUMED)[number];

export type Decision = "commit" | "abort";

export interface PresumptionVariant {
  /** The answer for an unknown transaction. Even "presumed nothing" needs one. */
  readonly presumes: Decision;
  /** Whether the coordinator logs a transaction before Prepare. An abort then needs no record. */
  readonly collects: boolean;
  /** Decisions that are resent until each store has made them durable and acknowledged them. */
  readonly acknowledged: readonly Decision[];
  /** Decisions that must be durable at the coordinator before they are sent. */
  readonly forced: readonly Decision[];
}

export const variants: Readonly<Record<Presumed, PresumptionVariant>> = {
  nothing: {
    presumes: "abort",
    collects: false,
    acknowledged: ["commit", "abort"],
    forced: ["commit", "abort"],
  },
  abort: { presumes: "abort", collects: false, acknowledged: ["commit"], forced: ["commit"] },
  commit: { presumes: "commit", collects: true, acknowledged: ["abort"], forced: ["commit"] },
};
