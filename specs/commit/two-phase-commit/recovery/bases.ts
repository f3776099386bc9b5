// The base instances for the mutants, each as small as its mutants allow.
import { ids } from "../../../language/index.ts";
import { instance } from "./commit-instance.ts";

const crashes = "everybody";
const [first] = ids("participant", 2).values;

/** A single participant, which only has to agree with the coordinator and has no peers to ask. */
export const nothing1 = instance("1-presumed-nothing", { participants: 1, presumed: "nothing", crashes }, [869, 2_618, 21]);
export const abort1 = instance("1-presumed-abort", { participants: 1, presumed: "abort", crashes }, [1_220, 4_288, 21]);
export const commit1 = instance("1-presumed-commit", { participants: 1, presumed: "commit", crashes }, [843, 2_559, 21]);

/** No site crashes, but a site that times out acts as if another had. */
export const noCrashes = instance("no-crashes", { participants: 2, presumed: "abort" }, [15_937, 65_948, 31]);

/** The coordinator crashes. */
export const abortCoordinator = instance(
  "coordinator-presumed-abort",
  { participants: 2, presumed: "abort", crashes: "coordinator" },
  [24_965, 112_779, 34],
);
export const commitCoordinator = instance(
  "coordinator-presumed-commit",
  { participants: 2, presumed: "commit", crashes: "coordinator" },
  [16_064, 61_438, 33],
);

/** One of the two participants is read-only. */
export const reader = instance(
  "coordinator-reader",
  { participants: 2, presumed: "abort", readers: 1, crashes: "coordinator" },
  [8_891, 39_769, 23],
);

/** The coordinator crashes, and one of the two participants takes over without sending an inquiry first. */
export const oneTakesOver = instance(
  "one-takes-over",
  { participants: 2, presumed: "abort", crashes: "coordinator", transfer: true },
  [27_923, 140_848, 30],
  {
    outOfReach: ["inDoubtThenCommits", "toldBoth"],
    allow: {
      one: (_before, _after, { name, args }) => name !== "participantTakesOver" || (args as { c: symbol }).c === first,
      nobodyAsks: (_before, _after, { name }) => name !== "participantInquires",
    },
  },
);

/** The first participant takes over from a coordinator that is only slow, so the other must keep its promise not to vote. */
const slowCoordinator = (name: string, readers: number, counts: readonly [number, number, number]) =>
  instance(name, { participants: 2, presumed: "abort", readers, transfer: true }, counts, {
    outOfReach: ["inDoubtThenCommits", "toldBoth", "transferred", ...(readers > 0 ? ["agreesAgain" as const] : [])],
    allow: { ...oneTakesOver.options.allow, patient: (_before, _after, step) => step.name !== "coordinatorTimesOut" },
  });
export const fencedWriter = slowCoordinator("fenced-writer", 0, [2_959, 11_293, 29]);
export const fencedReader = slowCoordinator("fenced-reader", 1, [2_922, 10_898, 22]);
