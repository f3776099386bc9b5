/**
 * Changes of a text: how they are applied, put together, and transformed when another change came first.
 *
 * Places and lengths count UTF-16 units, as JavaScript does.
 *
 * Source: Ressel, Nitsche-Ruhland and Gunzenhäuser, "An Integrating, Transformation-Oriented Approach to Concurrency Control and Undo in
 *         Group Editors", CSCW 1996, for what a transformation has to promise (TP1).
 * Spec:   specs/replication/operational-transform/edit.ts, for edits of one character.
 */

/** From the start of the text to its end: how many characters stay (3), how many are deleted (-3), and what is inserted ("abc"). */
export type Change = readonly Part[];
type Part = number | string;

/** Deletes as many characters as `count` says, and inserts a text in their place. */
export const splice = (text: string, at: number, count: number, inserted: string): Change => {
  assertInRange("place", at, text.length);
  assertInRange("number of characters", count, text.length - at);
  return normalize([at, inserted, -count, text.length - at - count]);
};

/** @throws RangeError where the change was made for a text of another length. */
export const apply = (text: string, change: Change): string => {
  let at = 0;
  let changed = "";
  for (const part of change) {
    if (typeof part === "string") changed += part;
    else {
      if (part > 0) changed += text.slice(at, at + part);
      at += Math.abs(part);
    }
  }
  if (at !== text.length)
    throw new RangeError(
      `the change is for a text of ${at} characters, and this one has ${text.length}.`,
    );
  return changed;
};

/** One change that does what both do, one after the other. */
export const compose = (first: Change, second: Change): Change => {
  const [one, other] = [new ChangeReader(first), new ChangeReader(second)];
  const parts: Part[] = [];
  for (;;) {
    if (typeof one.part === "number" && one.part < 0) parts.push(one.take());
    else if (typeof other.part === "string") parts.push(other.take());
    else if (one.part === undefined && other.part === undefined) return normalize(parts);
    else {
      const [a, b] = takeEqualParts(one, other);
      if (typeof a === "number") parts.push(b);
      else if (typeof b === "number" && b > 0) parts.push(a);
    }
  }
};

/**
 * The change, made for the same text as `other`, as it has to be applied after that one. Of two insertions at the same place, that of
 * the change comes first if `isFirst` says so; then it must be false where the two are exchanged.
 */
export const transform = (change: Change, other: Change, isFirst: boolean): Change => {
  const [ours, theirs] = [new ChangeReader(change), new ChangeReader(other)];
  const parts: Part[] = [];
  for (;;) {
    if (typeof ours.part === "string" && (isFirst || typeof theirs.part !== "string"))
      parts.push(ours.take());
    else if (typeof theirs.part === "string") parts.push(theirs.take().toString().length);
    else if (ours.part === undefined && theirs.part === undefined) return normalize(parts);
    else {
      const [a, b] = takeEqualParts(ours, theirs);
      // What the other has deleted neither stays nor can be deleted again.
      if (typeof b === "number" && b > 0) parts.push(a);
    }
  }
};

const getPartLength = (part: Part): number =>
  typeof part === "string" ? part.length : Math.abs(part);

/** Reads a change in pieces. */
class ChangeReader {
  part: Part | undefined;
  private next = 1;
  private readonly change: Change;

  constructor(change: Change) {
    this.change = change.filter((part) => getPartLength(part) !== 0);
    this.part = this.change[0];
  }

  /** The next piece, of that length at most. */
  take(length = Number.POSITIVE_INFINITY): Part {
    const { part } = this;
    if (part === undefined) throw new RangeError("the changes are for texts of different lengths.");
    if (getPartLength(part) <= length) {
      this.part = this.change[this.next++];
      return part;
    }
    this.part = typeof part === "string" ? part.slice(length) : part - Math.sign(part) * length;
    return typeof part === "string" ? part.slice(0, length) : Math.sign(part) * length;
  }
}

/** The next pieces of both, of the same length. */
const takeEqualParts = (one: ChangeReader, other: ChangeReader): [Part, Part] => {
  const length = Math.min(getPartLength(one.part ?? ""), getPartLength(other.part ?? ""));
  return [one.take(length || undefined), other.take(length || undefined)];
};

/** Without empty parts, neighbours of a kind as one, and insertions before deletions: changes that do the same are the same. */
const normalize = (parts: readonly Part[]): Change => {
  const tidied: Part[] = [];
  let inserted = "";
  let deleted = 0;
  const flush = () => {
    if (inserted !== "") tidied.push(inserted);
    if (deleted !== 0) tidied.push(deleted);
    inserted = "";
    deleted = 0;
  };
  let kept = 0;
  for (const part of parts) {
    if (getPartLength(part) === 0) continue;
    if (typeof part === "number" && part > 0) {
      flush();
      kept += part;
      continue;
    }
    if (kept > 0) tidied.push(kept);
    kept = 0;
    if (typeof part === "string") inserted += part;
    else deleted += part;
  }
  flush();
  if (kept > 0) tidied.push(kept);
  return tidied;
};

const assertInRange = (what: string, number: number, most: number): void => {
  if (!Number.isInteger(number) || number < 0 || number > most)
    throw new RangeError(`the ${what} is ${number}. Give a whole number from 0 to ${most}.`);
};
