// Instances of each variant of two-phase commit with recovery, with one to ten participants. Those that mutants are based on
// are in bases.ts.
import { instance, instanceOf } from "./commit-instance.ts";
import { twoPhaseCommitRecovery } from "./two-phase-commit-recovery.ts";

export * from "./bases.ts";
export * from "./live.ts";
export * from "./mutants/live.mutants.ts";
export * from "./mutants/logging.mutants.ts";
export * from "./mutants/termination.mutants.ts";
export * from "./mutants/textbook.mutants.ts";
export * from "./mutants/transfer.mutants.ts";
export * from "./mutants/voting.mutants.ts";
export * from "./mutants/witness.mutants.ts";
export { twoPhaseCommitRecovery } from "./two-phase-commit-recovery.ts";

const crashes = "everybody";

export const nothing2 = instance(
  "2-presumed-nothing",
  { participants: 2, presumed: "nothing", crashes },
  [95_139, 480_207, 36],
);
export const abort2 = instance("2-presumed-abort", { participants: 2, presumed: "abort", crashes }, [127_180, 726_791, 36]);
export const commit2 = instance("2-presumed-commit", { participants: 2, presumed: "commit", crashes }, [90_899, 459_906, 35]);

// One of the two participants is read-only.
export const abortReader = instance(
  "reader-presumed-abort",
  { participants: 2, presumed: "abort", readers: 1, crashes },
  [56_094, 305_036, 25],
);
export const nothingReader = instance(
  "reader-presumed-nothing",
  { participants: 2, presumed: "nothing", readers: 1, crashes },
  [45_544, 219_586, 27],
);
export const commitReader = instance(
  "reader-presumed-commit",
  { participants: 2, presumed: "commit", readers: 1, crashes },
  [47_403, 228_564, 30],
);

// The coordinator crashes, and the participants take over.
export const abortTransfer = instance(
  "transfer-presumed-abort",
  { participants: 2, presumed: "abort", crashes: "coordinator", transfer: true },
  [451_237, 2_450_865, 40],
  { default: false },
);
export const nothingTransfer = instance(
  "transfer-presumed-nothing",
  { participants: 2, presumed: "nothing", crashes: "coordinator", transfer: true },
  [382_923, 1_908_018, 40],
  { default: false },
);
export const commitTransfer = instance(
  "transfer-presumed-commit",
  { participants: 2, presumed: "commit", crashes: "coordinator", transfer: true },
  [347_468, 1_724_414, 39],
  { default: false },
);
/** A read-only participant must not vote once it has agreed to a new coordinator. */
export const readerTransfer = instance(
  "transfer-reader",
  { participants: 2, presumed: "abort", readers: 1, crashes: "coordinator", transfer: true },
  [47_303, 249_535, 26],
  { outOfReach: ["agreesAgain"] },
);
/** The participants crash too, and their agreement to a takeover is not on disk. */
export const transferCrashes = instance(
  "transfer-crashes",
  { participants: 2, presumed: "abort", crashes, transfer: true },
  [2_678_010, 17_617_737, 42],
  { default: false },
);

/** Three participants, two of which are read-only. */
export const threeTwoReaders = instance(
  "3-two-readers",
  { participants: 3, presumed: "abort", readers: 2, crashes: "coordinator" },
  [145_813, 870_127, 26],
);
/** Three participants, one of which is read-only. */
export const threeReader = instance(
  "3-reader",
  { participants: 3, presumed: "abort", readers: 1, crashes: "coordinator" },
  [425_641, 2_673_471, 37],
  { default: false },
);
/** For nightly runs. It takes a few minutes and 1 GB of memory. */
export const three = instance(
  "3-presumed-abort",
  { participants: 3, presumed: "abort", crashes },
  [14_610_840, 119_023_085, 50],
  { default: false },
);

export const ten = instanceOf(
  twoPhaseCommitRecovery,
  { participants: 10, presumed: "abort", crashes },
  {
    name: "10-presumed-abort",
    default: false,
    engine: "symbolic",
    expect: { states: Number(4_846_912_347_077_845_938_400n), generated: Number(138_763_907_915_287_685_522_967n) },
  },
);
