/**
 * Why multi-leader-async.ts keeps its properties, for any number of replicas and writes, and any clocks.
 * Run it with `quorate prove multi-leader-async`.
 *
 * A message can be any earlier state, so the lemmas are about all stored states. Each has seen whatever its writes replace, and
 * holds exactly the survivors. If the last writer wins, a write is also later than those that it replaces.
 */
import type { AnySpec, Id, Instance, Premises, Read } from "../../language/index.ts";
import { instancesOf } from "../../language/index.ts";
import { type MultiLeaderAsync, multiLeaderAsync } from "./multi-leader-async.ts";

type Spec = ReturnType<typeof multiLeaderAsync>;
type State = Read<Spec["state"]>;
type Stored = State["replica"][Id<"replica">]["states"][number];

const lemmas = ({ state }: Spec, { conflicts, maxClock }: MultiLeaderAsync) => {
  const Replica = state.replica.keys;
  const Count = state.written;
  const WriteId = state.write.keys;
  const keepsSiblings = conflicts === "siblings";
  const rank = (s: State, w: number) => Replica.values.indexOf(s.write[w].by);
  const isLater = (s: State, a: number, b: number) =>
    s.write[a].time > s.write[b].time || (s.write[a].time === s.write[b].time && rank(s, a) > rank(s, b));
  const beats = (s: State, a: number, b: number) => (keepsSiblings ? s.history.replaces[a].has(b) : isLater(s, a, b));
  const eachStored = (holds: (s: State, stored: Stored) => boolean) => (s: State) =>
    Replica.every((r) => Count.every((count) => holds(s, s.replica[r].states[count])));

  return {
    /** Each write raises the latest time by at most one above the clocks, so times fit their type. */
    timesFit: (s: State) => WriteId.every((w) => s.write[w].time <= maxClock + s.written),

    /** A state has seen only writes that were made. */
    seenWasWritten: eachStored((s, { seen }) => seen.every((w) => w <= s.written)),

    /** It holds only writes that it has seen. */
    heldIsSeen: eachStored((_, { seen, versions }) => versions.every((w) => seen.has(w))),

    /** A write replaces only earlier writes, and beats them. */
    replacedIsEarlier: (s: State) =>
      WriteId.every((a) => s.history.replaces[a].every((b) => b < a && a <= s.written && beats(s, a, b))),

    /** A state that has seen a write has seen those that it replaces. */
    replacedIsSeen: eachStored((s, { seen }) => seen.every((a) => s.history.replaces[a].every((b) => seen.has(b)))),

    /** Nothing that a state has seen beats a write that it holds. */
    heldSurvives: eachStored((s, { seen, versions }) => versions.every((w) => !seen.some((other) => beats(s, other, w)))),

    /** It drops a write only for one that beats it. */
    droppedIsBeaten: eachStored((s, { seen, versions }) =>
      seen.every((w) => versions.has(w) || (keepsSiblings ? seen : versions).some((other) => beats(s, other, w))),
    ),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number]> = {
  "*": ["seenWasWritten", "heldIsSeen"],
  heldIsSeen: [],
  "no errors": ["timesFit"],
  timesFit: [],
  seenWasWritten: [],
  replacedIsEarlier: ["droppedIsBeaten"],
  replacedIsSeen: [],
  heldSurvives: ["replacedIsSeen", "droppedIsBeaten"],
  droppedIsBeaten: ["heldSurvives"],
  ownWritesAreSeen: [],
  seenOnlyGrows: [],
  readsReturnSurvivors: { followsFrom: ["heldSurvives", "droppedIsBeaten", "replacedIsEarlier"] },
};

export const proofs: readonly Instance<AnySpec>[] = (["siblings", "last-writer-wins"] as const).map((conflicts) =>
  instancesOf(import.meta.url)(
    multiLeaderAsync,
    { conflicts, replicas: 2, writes: 2, maxClock: 0 },
    { name: `proof-${conflicts}`, proof: { lemmas, premises } },
  ),
);
