// What is measured, and what is promised of it. A search that deserves a number of its own gets a row here.
import { three } from "../../specs/commit/two-phase-commit-recovery/two-phase-commit-recovery.instances.ts";
import { DEPLOYMENTS } from "../checker/engines/symbolic/deployments.ts";
import * as styles from "./styles.specs.ts";

type Peer = "C" | "SPIN" | "TLC";

export interface Row {
  readonly name: string;
  /** Who searches: one of our engines, or a program that is not ours, with `resourceManagers`. */
  readonly engine: "compiled" | "reference" | "symbolic" | Peer;
  /** What `quorate check` is given; of several targets the last is measured. */
  readonly args: readonly string[];
  /** Of a program that is not ours, if not the usual number. */
  readonly resourceManagers?: number;
  readonly promises?: {
    /** Steps a second, as a share of another row's. */
    readonly of?: readonly Share[];
    readonly bytesPerState?: number;
    /** The most time for the search, and the most memory for its process. */
    readonly within?: { readonly seconds: number; readonly mebibytes: number };
    /** On the machine at hand, and so to be read beside the native search's. */
    readonly statesPerSecond?: { readonly least: number; readonly goal?: number };
    /** Seconds of the search, as a share of another row's. */
    readonly timeOf?: { readonly row: string; readonly most: number };
  };
}

export interface Share {
  readonly row: string;
  /** Without it, the ratio is only reported. */
  readonly least?: number;
  readonly goal?: number;
}

const nineOthers = [
  ...[1, 2, 3, 4, 5, 6, 7].map((resourceManagers) => `two-phase-commit/${resourceManagers}`),
  "paxos/3-2-2",
  "transaction-commit/3",
];

const tenManagers = [
  "two-phase-commit",
  "--constants",
  '{"resourceManagers":10}',
  "--property",
  "consistent",
];

const withTwoWorkers = (alone: Row): Row[] => [
  alone,
  {
    name: `${alone.name}, two workers`,
    engine: alone.engine,
    args: [...alone.args, "--workers", "2"],
    promises: { of: [{ row: alone.name }] },
  },
];

/** How many RMs the programs that are not ours search with, and so what they are compared with. */
export const resourceManagers = 8;

const byPeer = (engine: Peer): Row => ({
  name: `two-phase-commit/${resourceManagers}, ${engine}`,
  engine,
  args: [],
});
const [C, SPIN, TLC] = [byPeer("C"), byPeer("SPIN"), byPeer("TLC")];
const LONGER_C: Row = { ...C, name: "two-phase-commit/9, C", resourceManagers: 9 };

const toPropertyArgs = (names: readonly string[]) => names.flatMap((name) => ["--property", name]);

const RECOVERY: Row = {
  name: "two-phase commit with recovery, 3 participants, its invariants and deadlock",
  engine: "compiled",
  args: [
    "two-phase-commit-recovery/3-presumed-abort",
    ...toPropertyArgs([...Object.keys(three.spec.invariants ?? {}), "deadlock"]),
  ],
};

const symbolicRows: readonly Row[] = [
  RECOVERY,
  {
    ...RECOVERY,
    name: "the same, symbolic",
    engine: "symbolic",
    promises: { of: [{ row: RECOVERY.name, least: 10 }] },
  },
  ...DEPLOYMENTS.map(
    ({ instance, properties }): Row => ({
      name: `${instance.target}, symbolic`,
      engine: "symbolic",
      args: [instance.target, ...toPropertyArgs(properties)],
      promises: { within: { seconds: 120, mebibytes: 4_096 } },
    }),
  ),
];

export const rows: readonly Row[] = [
  C,
  SPIN,
  TLC,
  {
    name: "two-phase-commit/8, one invariant",
    engine: "compiled",
    args: ["two-phase-commit/8", "--property", "consistent"],
    promises: {
      of: [
        { row: C.name, least: 0.2, goal: 0.5 },
        { row: SPIN.name, least: 1 },
        { row: TLC.name, least: 1 },
      ],
      bytesPerState: 40,
    },
  },
  {
    name: "paxos/3-2-4, its invariants, the first 2 million states",
    engine: "compiled",
    args: [
      "paxos/3-2-4",
      "--states",
      "2000000",
      ...["agreement", "validity", "votesAreKept"].flatMap((name) => ["--property", name]),
    ],
    promises: { of: [{ row: C.name, least: 0.08 }] },
  },
  {
    name: "raft, 3 servers, 2 terms, all properties",
    engine: "compiled",
    args: ["raft/3-2-1-2-crashes"],
    promises: { statesPerSecond: { least: 250_000, goal: 800_000 }, bytesPerState: 120 },
  },
  {
    name: "two-phase-commit/5, one invariant",
    engine: "reference",
    args: ["two-phase-commit/5", "--property", "consistent"],
  },
  { name: "two-phase-commit/8, all properties", engine: "compiled", args: ["two-phase-commit/8"] },
  {
    name: "the same, the last of ten in one process",
    engine: "compiled",
    // V8 learns from the first model how recipes behave, and what it has learnt slows the tenth unless each has its own code.
    args: [...nineOthers, "two-phase-commit/8"],
    promises: { of: [{ row: "two-phase-commit/8, all properties", least: 0.8 }] },
  },
  LONGER_C,
  // Each worker warms up by itself, which only a long search hides.
  ...withTwoWorkers({ name: "10 managers, one invariant", engine: "compiled", args: tenManagers }),
  ...withTwoWorkers({
    name: "raft/3-2-2-2-crashes",
    engine: "compiled",
    args: ["raft/3-2-2-2-crashes"],
  }),
  ...withTwoWorkers({
    name: "two-phase-commit/9, one invariant",
    engine: "compiled",
    args: ["two-phase-commit/9", "--property", "consistent"],
    promises: { of: [{ row: LONGER_C.name, least: 0.5 }] },
  }),
  ...withTwoWorkers({
    name: "two-phase-commit/9, all properties",
    engine: "compiled",
    args: ["two-phase-commit/9"],
  }),
  {
    name: "raft, the same compressed",
    engine: "compiled",
    args: ["raft/3-2-1-2-crashes", "--compress"],
    promises: { bytesPerState: 16 },
  },
  ...symbolicRows,
  ...Object.entries(styles).map(
    ([name, { spec, options }]): Row => ({
      name: `styles: ${spec.name}${options.symmetry ? ", symmetric" : ""}`,
      engine: "compiled",
      args: [`${import.meta.dirname}/styles.specs.ts#${name}`],
    }),
  ),
  // Up to symmetry there is less to search, and more to do for each state: that must pay from three processes on.
  ...[
    ...[3, 4, 5, 6, 7].map((resourceManagers) => `two-phase-commit/${resourceManagers}`),
    "paxos/3-2-3",
  ].flatMap((target): Row[] => [
    { name: `${target}, whole`, engine: "compiled", args: [target] },
    {
      name: `${target}, up to symmetry`,
      engine: "compiled",
      args: [target, "--symmetry"],
      promises: { timeOf: { row: `${target}, whole`, most: 1 } },
    },
  ]),
];

/** From the shell's prompt to a verdict: what a learner, a hook or an editor waits for. */
export const startUp = { target: "two-phase-commit/3", seconds: 0.5, mebibytes: 120 };
