// Rejects an edit that reaches no part of the state, although in JavaScript it would:
//
//     const job = s.queue.shift();
//     s.active = job;            // This stores a copy.
//     job.status = "running";    // The original is no longer in the queue.
import { equal } from "../../../specs/language/equal.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { isObject } from "./checked-writes.ts";
import type { StateLocation } from "./state-location.ts";

/** A container or an editable record. The latter has its fields in `data`. */
interface Original {
  readonly location: StateLocation;
  readonly data?: unknown;
  toData(): unknown;
}

export class LostEditCheck {
  /** The latest copy of each original, and where it was stored. */
  readonly #copies = new Map<Original, { readonly copy: unknown; readonly to: StateLocation }>();
  /** What is written back, while that is of interest. */
  #kept: Set<unknown> | undefined;

  /** Returns a copy of the original, to be stored at a location. */
  copy(original: Original, to: StateLocation): unknown {
    const copy = original.toData();
    this.#copies.set(original, { copy, to });
    return copy;
  }

  /** Notes that a container, or the data of a value, is in the next state. */
  keep(kept: unknown, isData = false): void {
    if (this.#kept === undefined || !isObject(kept)) return;
    this.#kept.add(kept);
    if (isData) for (const field of Object.values(kept as object)) this.keep(field, true);
  }

  /** Runs `writeBack`, which must keep every original that has changed since its latest copy. */
  check(writeBack: () => void): void {
    const edited = [...this.#copies].filter(([one, { copy }]) => !equal(one.toData(), copy));
    if (edited.length > 0) this.#kept = new Set();
    writeBack();
    for (const [original, { to }] of edited)
      if (!this.#kept?.has(original.data ?? original))
        throw new SpecError(
          `the effect edits a record from ${original.location.path} after it has moved it to ${to.path}. The state holds a copy, so the edit would be lost. Edit the record before you store it, or edit it at its new place.`,
        );
  }
}
