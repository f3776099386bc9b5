// Instances of the replicated growable array, and its mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { crdtSequence, merged, sequenceType } from "./crdt-sequence.ts";
import { ignoresStates, losesLast, needNotArrive, replacesState, updatesInTurn } from "./state-based.mutants.ts";

export { crdtSequence };

const instance = instancesOf(import.meta.url);

export const two = instance(
  crdtSequence,
  { replicas: 2, updates: 3 },
  { name: "two-replicas", expect: { states: 2_455, generated: 15_395, depth: 7 } },
);
export const three = instance(
  crdtSequence,
  { replicas: 3, updates: 2 },
  { name: "three-replicas", expect: { states: 1_447, generated: 8_902, depth: 7 } },
);

/** With four edits, a deletion or an insertion has to skip a tombstone to find its position. */
export const oneReplica = instance(
  crdtSequence,
  { replicas: 1, updates: 4, middle: true },
  { name: "one-replica", outOfReach: ["concurrent"], expect: { states: 341, generated: 1_593, depth: 5 } },
);
/** The third edit can insert between two characters. */
export const middle = instance(
  crdtSequence,
  { replicas: 2, updates: 3, middle: true },
  { name: "middle", expect: { states: 5_753, generated: 36_301, depth: 7 } },
);
/** Two replicas can insert between the same two characters at once. */
export const concurrentMiddle = instance(
  crdtSequence,
  { replicas: 2, updates: 4, middle: true },
  { name: "concurrent-middle", default: false, expect: { states: 115_612, generated: 958_773, depth: 9 } },
);

export const larger = instance(
  crdtSequence,
  { replicas: 3, updates: 3 },
  { name: "larger", default: false, expect: { states: 61_265, generated: 559_954, depth: 10 } },
);

export const ignores = ignoresStates(three, ["validExecution"], { after: 2 });
export const replaces = replacesState(three, ["validExecution"], { after: 4 });
export const unfair = needNotArrive(three, { after: 1 });
export const inTurn = updatesInTurn(three);
export const lastIsLost = losesLast(three);

const { update } = sequenceType({ replicas: 2, updates: 3 });

/** Returns a mutant in which a replica applies `wrong(edit)` in place of the user's edit. */
const appliesOtherEdit = (
  base: typeof two,
  name: string,
  { after }: { after: number },
  wrong: (edit: string) => Parameters<typeof update>[1] | undefined,
) =>
  mutant(base, name, {
    actions: {
      replicaUpdates: {
        effect: (s, { r, does }) => {
          const edit = wrong(does);
          s.made++;
          s.replica[r].count++;
          s.history.update[s.made].does = does;
          s.history.update[s.made].after.assign(s.replica[r].seen);
          if (edit !== undefined) s.replica[r].state = update(s.replica[r].state, edit, { by: r, count: s.replica[r].count });
          s.replica[r].seen.add(s.made);
          s.messages.add({ type: "State", state: s.replica[r].state, seen: [...s.replica[r].seen] });
        },
      },
    },
    breaks: "validExecution",
    after,
  });

export const alwaysAppends = appliesOtherEdit(two, "every insertion lands at the end", { after: 2 }, (edit) =>
  edit === "delete first" ? edit : "insert last",
);
export const neverDeletes = appliesOtherEdit(two, "a deletion deletes nothing", { after: 2 }, (edit) =>
  edit === "insert first" || edit === "insert last" ? edit : undefined,
);
export const middleIsFirst = appliesOtherEdit(
  middle,
  "an insertion in the middle lands at the beginning",
  { after: 3 },
  (edit) => (edit === "delete first" || edit === "insert last" ? edit : "insert first"),
);

export const undeletes = mutant(two, "a merge brings a deleted character back", {
  actions: {
    replicaMerges: {
      effect: (s, { r, m }) => {
        const ownOnly = s.replica[r].state.filter((own) => !m.state.some(({ time, by }) => time === own.time && by === own.by));
        s.replica[r].state = merged(ownOnly, m.state);
        for (const update of m.seen) s.replica[r].seen.add(update);
      },
    },
  },
  breaks: "validExecution",
  after: 3,
  also: ["sameUpdatesSameState"],
});

export const ownComesFirst = mutant(two, "of two concurrent insertions at the start, a replica puts its own first", {
  actions: {
    replicaMerges: {
      effect: (s, { r, m }) => {
        const text = merged(s.replica[r].state, m.state);
        const [first, second, ...rest] = text;
        const losesTie = text.length > 1 && first.time === second.time && second.by === r;
        s.replica[r].state = losesTie ? [second, first, ...rest] : text;
        for (const update of m.seen) s.replica[r].seen.add(update);
      },
    },
  },
  breaks: "sameUpdatesSameState",
  after: 4,
  also: ["validExecution"],
});
