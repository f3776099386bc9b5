/**
 * Why hinted-handoff.ts loses no confirmed copy, and why strict majorities respect real time, for one or two data centres of any
 * size, and any number of fallbacks and operations. Run it with `quorate prove hinted-handoff`.
 *
 * A copy is confirmed only once it is on its replica or in a hint. Both are replaced only by newer copies, and a hint is dropped
 * only when its replica has caught up. That needs no lemma.
 *
 * With strict quorums, an operation at the level `quorum` or `all` completes only when a majority of the replicas has its version.
 * A later one hears from a majority too, and so from one of those. The prover knows that two majorities of all nodes overlap, but
 * not two majorities of the replicas among them. So the lemmas count the replicas that are behind, which stay a minority.
 */
import type { AnySpec, Id, Instance, Premises, Read } from "../../language/index.ts";
import { instancesOf, when } from "../../language/index.ts";
import { type HintedHandoff, hintedHandoff } from "./hinted-handoff.ts";

interface Constants extends Pick<HintedHandoff, "fallbacks" | "sloppy" | "operations" | "versions"> {
  /** The number of replicas in the first data centre. */
  readonly near: number;
  /** The number of replicas in the second, which may be 0. */
  readonly far: number;
}

type Spec = ReturnType<typeof hintedHandoff>;
type State = Read<Spec["state"]>;
type OperationStep = { readonly name: string; readonly args: { readonly op: number } };

/** Adds the property that only this proof states. A test also adds it to the spec's mutants. */
export const strengthen = (plain: Spec): Spec => {
  /** A reply ends the store phase. `realTimeOrder` tests an operation only when it enters that phase. */
  const repliesEndStoring = (before: State, after: State, { name, args }: OperationStep) =>
    name !== "coordinatorReplies" ||
    (before.operation[args.op].phase === "storing" && after.operation[args.op].phase === "done");
  const extended = {
    ...plain,
    steps: { ...plain.steps, repliesEndStoring },
    properties: [...plain.properties, "repliesEndStoring"],
  };
  return extended as Spec;
};

const handoffInTwoCentres = ({ near, far, ...constants }: Constants) => {
  // The spec expands `[near, far]` into each replica's centre with a `flatMap` that the prover cannot translate. It otherwise
  // reads only the length, so this object can take the array's place.
  const centres = { length: 2, flatMap: () => Array.from({ length: near + far }, (_, i) => (i < near ? 0 : 1)) };
  return strengthen(
    hintedHandoff({ ...constants, centres: centres as never, levels: ["quorum", "all", "one", "local-quorum"] }),
  );
};

const lemmas = ({ state }: Spec, { near, far, sloppy }: Constants) => {
  const Node = state.node.keys;
  const Operation = state.operation.keys;
  const replicas = Node.values.slice(0, near + far);
  const count = (holds: (r: Id<"node">) => boolean) => replicas.filter(holds).length;
  const all = count(() => true);
  return {
    /** An operation sends at most one copy, so the list of sent copies has room. */
    oneCopyEach: (s: State) =>
      s.sent.length + Operation.count((op) => s.operation[op].phase === "idle" || s.operation[op].phase === "querying") <=
      Operation.size,

    /** A replica that was counted in the store phase has the operation's version, or a newer one. */
    countedHaveStored: when(!sloppy, (s: State) =>
      Operation.every((op) => {
        const { phase, answered, version } = s.operation[op];
        return answered.every((r) => phase === "querying" || (phase === "storing" && s.node[r].version >= version));
      }),
    ),

    /** No replica counts both as having answered and as silent. The prover needs this to subtract one count from the total. */
    answersAddUp: when(!sloppy, (s: State) =>
      Operation.every(
        (op) => count((r) => s.operation[op].answered.has(r)) + count((r) => !s.operation[op].answered.has(r)) <= all,
      ),
    ),

    /** Only a minority of the replicas lacks the newest version that has completed. */
    majorityHasLatest: when(!sloppy, (s: State) => 2 * count((r) => s.node[r].version < s.history.latest) < all),

    /** Only a minority has answered a query, or can still answer it, with less than what had completed when it began. */
    majorityWillTell: when(!sloppy, (s: State) =>
      Operation.every((op) => {
        const { phase, answered, answer } = s.operation[op];
        const floor = s.history.latestAtStart[op];
        return phase !== "querying" || 2 * count((r) => (answered.has(r) ? answer[r] : s.node[r].version) < floor) < all;
      }),
    ),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number] | "repliesEndStoring"> = {
  "no errors": ["oneCopyEach"],
  oneCopyEach: [],
  confirmedIsKept: [],
  copiesBecomeNewer: [],
  repliesEndStoring: [],
  countedHaveStored: [],
  answersAddUp: [],
  majorityHasLatest: ["countedHaveStored", "answersAddUp"],
  majorityWillTell: ["majorityHasLatest", "countedHaveStored"],
  realTimeOrder: ["majorityWillTell"],
};

const NOTES = [
  "The spec's centres are [near, far], and the proof restates which centre each replica is in.",
  "That this has all runs of the spec, also with one centre or with fewer levels or hints, is tested, not proved.",
  "confirmedIsKept is about each replica's copy. That a reply waits for enough copies on different disks is not proved.",
];
const STRICT_NOTES = [
  ...NOTES,
  "realTimeOrder orders the versions of operations at the levels quorum and all.",
  "Linearizability follows if all operations use those levels, and each version is that of one write. That step is on paper.",
];

export const proofs: readonly Instance<AnySpec>[] = [true, false].map((sloppy) =>
  instancesOf(import.meta.url)(
    handoffInTwoCentres,
    { near: 1, far: 0, fallbacks: 0, sloppy, operations: 1, versions: 1 },
    {
      name: sloppy ? "proof-sloppy" : "proof-strict",
      deadlockAllowed: "the operations have run out",
      proof: { lemmas, premises, notes: sloppy ? NOTES : STRICT_NOTES },
    },
  ),
);
