/**
 * Text changes for operational transformation: applying, composing and transforming them.
 *
 * Positions and lengths count UTF-16 units, as in JavaScript.
 *
 * Source: Ressel, Nitsche-Ruhland and Gunzenhäuser, "An Integrating, Transformation-Oriented
 *         Approach to Concurrency Control and Undo in Group Editors", CSCW 1996, for the property
 *         that a transformation must satisfy (TP1).
 * Spec:   specs/replication/operational-transform/edit.ts, for edits of one character.
 */

/**
 * Parts that cover the whole text in order: 3 retains three characters, -3 deletes three, and "abc"
 * inserts that string.
 */
export type Change = readonly Part[];
type Part = number | string;

/** Creates a change that deletes `count` characters at position `at` and inserts a string there. */
export const splice = (text: string, at: number, count: number, inserted: string): Change => {
  assertInRange("position", at, text.length);
  assertInRange("number of characters", count, text.length - at);
  return normalize([at, inserted, -count, text.length - at - count]);
};

/** @throws RangeError if the change was made for a text of a different length. */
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
      `the change is for a text of ${at} characters, but this one has ${text.length}.`,
    );
  return changed;
};

/** Returns one change that has the effect of `first` followed by `second`. */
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
 * Rewrites `change` so that it applies after `other`. Both were made for the same text. If both
 * insert at the same position, `isFirst` puts the insertion of `change` first. The call with the
 * arguments swapped must pass the opposite value.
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
      // Characters that the other change deleted can be neither retained nor deleted again.
      if (typeof b === "number" && b > 0) parts.push(a);
    }
  }
};

const getPartLength = (part: Part): number =>
  typeof part === "string" ? part.length : Math.abs(part);

/** A cursor over a change, which can split a part. */
class ChangeReader {
  part: Part | undefined;
  private next = 1;
  private readonly change: Change;

  constructor(change: Change) {
    this.change = change.filter((part) => getPartLength(part) !== 0);
    this.part = this.change[0];
  }

  /** Consumes up to `length` characters of the current part. */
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

/** Consumes the same number of characters from both changes. */
const takeEqualParts = (one: ChangeReader, other: ChangeReader): [Part, Part] => {
  const length = Math.min(getPartLength(one.part ?? ""), getPartLength(other.part ?? ""));
  return [one.take(length || undefined), other.take(length || undefined)];
};

/**
 * Gives equivalent changes one form: it drops empty parts, joins neighbours of the same kind, and
 * puts insertions before deletions.
 */
const normalize = (parts: readonly Part[]): Change => {
  const normalized: Part[] = [];
  let inserted = "";
  let deleted = 0;
  const flush = () => {
    if (inserted !== "") normalized.push(inserted);
    if (deleted !== 0) normalized.push(deleted);
    inserted = "";
    deleted = 0;
  };
  let retained = 0;
  for (const part of parts) {
    if (getPartLength(part) === 0) continue;
    if (typeof part === "number" && part > 0) {
      flush();
      retained += part;
      continue;
    }
    if (retained > 0) normalized.push(retained);
    retained = 0;
    if (typeof part === "string") inserted += part;
    else deleted += part;
  }
  flush();
  if (retained > 0) normalized.push(retained);
  return normalized;
};

const assertInRange = (what: string, number: number, max: number): void => {
  if (!Number.isInteger(number) || number < 0 || number > max)
    throw new RangeError(`the ${what} must be an integer from 0 to ${max}, but it is ${number}.`);
};
