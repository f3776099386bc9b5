// Lets an effect edit an object of its own after storing it, as in `(s.cache[k] ??= { n: 0 }).n++`.
//
// The state holds a copy, so an edited object is stored again when its place is read, and when the
// effect ends. After a read, the effect may have kept, moved or edited the copy. A later edit of the
// object could not reach it, so the effect is run again, and then reads the object itself.
import { rejectWrite } from "../../../specs/language/rejected-write.ts";
import { createLostEditError, isEdited, type Snapshot } from "./checked-writes.ts";

/** The place of the objects in a list or a map that was assigned as a whole. */
export const ANY_ELEMENT: unique symbol = Symbol("any element");

type Place = string | typeof ANY_ELEMENT;

interface StoredObject {
  readonly value: unknown;
  /** The object and those nested in it, as they were stored. */
  readonly snapshots: readonly Snapshot[];
  /** Stores the current content, and calls `add` for it. */
  readonly storeAgain: () => void;
}

/** The effect's own objects in one record, map or list of the state. */
export class StoredObjects {
  readonly #unread = new Map<Place, StoredObject>();
  readonly #read = new Map<Place, StoredObject>();

  add(place: Place, stored: StoredObject): void {
    setFollowed(stored, true);
    this.#unread.set(place, stored);
  }

  /** Returns the effect's own object at a place, if its edits are still followed. */
  findOwn(name: string): unknown {
    return this.#unread.get(name)?.value;
  }

  /** Returns the effect's own object at a place that it has read. */
  findRead(name: string): StoredObject | undefined {
    return this.#read.get(name);
  }

  /** Gives a stored object the fields of its edited copy, without that counting as a lost edit. */
  updateOriginal(name: string, stored: StoredObject, fields: object): void {
    setFollowed(stored, true);
    if (this.#read.get(name) === stored) this.#read.delete(name);
    Object.assign(stored.value as object, fields);
  }

  /** Call this before the effect reads a field, an entry or an element. */
  beforeRead(name: string): void {
    for (const place of [name, ANY_ELEMENT] as const) {
      const lost = this.#read.get(place)?.snapshots.find(isEdited);
      if (lost !== undefined) rejectWrite(createLostEditError(lost));
      this.#storeIfEdited(place);
      const stored = this.#unread.get(place);
      if (stored === undefined) continue;
      setFollowed(stored, false);
      this.#unread.delete(place);
      this.#read.set(place, stored);
    }
  }

  /** Call this before the effect assigns a field or an entry. */
  beforeWrite(name: string, value: unknown): void {
    const stored = this.#read.get(name);
    // No edit is lost if the effect itself stores the object again.
    if (stored !== undefined && stored.value === value) setFollowed(stored, true);
    this.#read.delete(name);
    this.#unread.delete(name);
  }

  /** Call this before the effect assigns an element or the length of a list. */
  beforeListWrite(name: string, value: unknown): void {
    this.#unread.delete(name);
    if (name !== "length") return;
    for (const place of this.#unread.keys())
      if (place !== ANY_ELEMENT && Number(place) >= Number(value)) this.#unread.delete(place);
  }

  storeEdited(): void {
    for (const place of [...this.#unread.keys()]) this.#storeIfEdited(place);
  }

  #storeIfEdited(place: Place): void {
    const stored = this.#unread.get(place);
    if (!stored?.snapshots.some(isEdited)) return;
    this.#unread.delete(place);
    stored.storeAgain();
  }
}

const setFollowed = ({ snapshots }: StoredObject, isFollowed: boolean): void => {
  for (const snapshot of snapshots) snapshot.isFollowed = isFollowed;
};
