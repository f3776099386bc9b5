/**
 * The replicated growable array (RGA): a text that several users edit, each on their own replica.
 *
 * Each character records the character that it was inserted after. Characters inserted at the same position are ordered latest
 * first. A deleted character remains as a tombstone, since other replicas may have inserted after it.
 *
 * The property `validExecution` is the strong list specification of histories/list-specification.ts.
 *
 * Source:     Roh, Jeon, Kim and Lee, "Replicated abstract data types: Building blocks for collaborative applications", Journal of
 *             Parallel and Distributed Computing 71(3), 2011; as a tree in Attiya, Burckhardt, Gotsman, Morrison, Yang and
 *             Zawirski, "Specification and Complexity of Collaborative Text Editing", PODC 2016.
 * Simplified: A character is just its id: the time and replica of its insertion. Users insert at the beginning or the end (with
 *             `middle`, also in the middle), and delete the first character.
 */

import { type ListView, meetsListSpecification } from "../../histories/list-specification.ts";
import { boolean, range, record } from "../../language/index.ts";
import { type Sizes, type Snapshot, type StateBased, stateBased } from "./state-based.ts";

export interface Character {
  readonly time: number;
  readonly by: number;
  /** The time and the replica of the character that it was inserted after; 0 at the beginning. */
  readonly afterTime: number;
  readonly afterBy: number;
  readonly deleted: boolean;
}
type EditAtEnd = "insert first" | "insert last" | "delete first";
type Edit = EditAtEnd | "insert middle";

export interface SequenceSizes extends Sizes {
  /** Users also insert in the middle of the text. */
  readonly middle?: boolean;
}

/** The position of each edit in a text of the given length. */
const POSITIONS: Readonly<Record<Edit, (length: number) => number>> = {
  "insert first": () => 0,
  "insert middle": (length) => Math.floor(length / 2),
  "insert last": (length) => length,
  "delete first": () => 0,
};

const isSame = (one: Character, other: Character) => one.time === other.time && one.by === other.by;

/** Sorts characters into text order: each is followed by those inserted after it, latest first. */
const inOrder = (characters: readonly Character[], time = 0, by = 0): Character[] =>
  characters
    .filter((character) => character.afterTime === time && character.afterBy === by)
    .sort((a, b) => b.time - a.time || b.by - a.by)
    .flatMap((character) => [character, ...inOrder(characters, character.time, character.by)]);

export const merged = (one: readonly Character[], other: readonly Character[]): Character[] =>
  inOrder(
    [...one, ...other.filter((character) => !one.some((each) => isSame(each, character)))].map((character) => ({
      ...character,
      deleted: [...one, ...other].some((each) => isSame(each, character) && each.deleted),
    })),
  );

/** Returns the text that a user sees, with each character named `time.replica`. */
const toListView = ({ state, seen }: Snapshot<Character>): ListView => ({
  elements: state.filter(({ deleted }) => !deleted).map(({ time, by }) => `${time}.${by}`),
  seen,
});

const createSequenceType = <U extends Edit>({ replicas, updates }: Sizes, edits: readonly U[]): StateBased<Character, U> => ({
  entry: record({
    time: range(1, updates),
    by: range(1, replicas),
    afterTime: range(0, updates),
    afterBy: range(0, replicas),
    deleted: boolean,
  }),
  atMost: updates,
  updates: edits,
  update: (text, edit, { by }) => {
    const visible = text.filter(({ deleted }) => !deleted);
    if (edit === "delete first") return text.map((each) => (each === visible[0] ? { ...each, deleted: true } : each));
    const time = Math.max(0, ...text.map((each) => each.time)) + 1;
    const before: Character | undefined = visible[POSITIONS[edit](visible.length) - 1];
    const place = { afterTime: before?.time ?? 0, afterBy: before?.by ?? 0 };
    return inOrder([...text, { time, by, ...place, deleted: false }]);
  },
  merge: merged,
  /** Each insertion seen appears once, and there are no more tombstones than deletions seen. */
  isRight: (text, seen) =>
    text.length === seen.filter(({ does }) => does !== "delete first").length &&
    text.filter(({ deleted }) => deleted).length <= seen.filter(({ does }) => does === "delete first").length,
  isValidExecution: (applied, snapshots) =>
    meetsListSpecification(
      applied.map((update) => ({
        ...toListView(update),
        number: update.number,
        kind: update.does === "delete first" ? "delete" : "insert",
        position: POSITIONS[update.does],
      })),
      snapshots.map(toListView),
    ),
});

const EDITS_AT_ENDS: readonly EditAtEnd[] = ["insert first", "insert last", "delete first"];

/** The RGA with edits at both ends of the text. */
export const sequenceType = (sizes: Sizes): StateBased<Character, EditAtEnd> => createSequenceType(sizes, EDITS_AT_ENDS);

export const crdtSequence = (constants: SequenceSizes) => {
  const edits: readonly Edit[] = constants.middle ? [...EDITS_AT_ENDS, "insert middle"] : EDITS_AT_ENDS;
  return stateBased("crdt-sequence", constants, createSequenceType(constants, edits));
};
