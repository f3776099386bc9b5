// Finds the view of an object. In a scan of many rows, a Map would cost more than all the rest of
// the read, so each further row has a slot for its view in a private field instead. Nothing outside
// this file can see that field: it is not listed, copied, compared or saved.
//
// Creating the views is most of the remaining cost. So a plain row keeps its view for later reads,
// until one of them edits it. A view that was never edited holds no data, and cannot get outdated.

/** Reads that open no more objects than this add no field to any of them. */
const MAX_MAPPED_VIEWS = 256;

class ExistingObject {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: a subclass then adds its fields to `object`.
    return object;
  }
}

/** Holds a kept view, or the position of a view in the table of one read. */
class Slot extends ExistingObject {
  #content: object | number | undefined;

  static get(object: object): object | number | undefined {
    return #content in object ? object.#content : undefined;
  }

  static set(object: object, content: object | number): void {
    (#content in object ? object : new Slot(object)).#content = content;
  }
}

/** The views of one read, by the object that they show. */
export class ViewTable {
  readonly #mapped = new Map<object, object>();
  /** Each object, followed by its view. */
  readonly #pairs: object[] = [];
  readonly #usesSlots: boolean;

  constructor(usesSlots: boolean) {
    this.#usesSlots = usesSlots;
  }

  /** Whether the view of this object would go into its slot. */
  usesSlotOf(object: object): boolean {
    return this.#usesSlots && this.#mapped.size >= MAX_MAPPED_VIEWS && Object.isExtensible(object);
  }

  get(object: object): object | undefined {
    const content = this.#usesSlots ? Slot.get(object) : undefined;
    // A write may have frozen the object since its view was kept, and then it needs another kind.
    if (typeof content === "object" && Object.isExtensible(object)) return content;
    // The position may be left from an earlier read, so check that the object is there.
    if (typeof content === "number" && this.#pairs[content] === object)
      return this.#pairs[content + 1];
    return this.#mapped.get(object);
  }

  /** Adds the view of an object that is not in the table yet, for this read only. */
  add(object: object, view: object): void {
    if (this.usesSlotOf(object)) this.#addPair(object, view);
    else this.#mapped.set(object, view);
  }

  /** Adds a view for this read and later ones. Call it only if `usesSlotOf` is true. */
  keep(object: object, view: object): void {
    Slot.set(object, view);
  }

  /** Makes this read the last one to get the view that an object has kept. */
  stopKeeping(object: object): void {
    const content = Slot.get(object);
    if (typeof content === "object") this.#addPair(object, content);
  }

  #addPair(object: object, view: object): void {
    Slot.set(object, this.#pairs.length);
    this.#pairs.push(object, view);
  }
}
