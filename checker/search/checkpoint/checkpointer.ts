// A search that is written to disk now and then, and resumes from what another process wrote.
import { SpecError } from "../../../specs/language/spec-error.ts";
import { describeChange, digestSpec, type SpecDigest } from "../../loader/digest/spec-digest.ts";
import type { Model } from "../../model/definition/model.ts";
import type { CheckpointReport } from "../../result.ts";
import type { SearchOutcome } from "../run-search.ts";
import type { Search } from "../search.ts";
import { CheckpointFolder, type StoredCheckpoint } from "./checkpoint-folder.ts";

/** Milliseconds between two checkpoints at least; and so many times as long as the last one took. */
const MIN_INTERVAL_MS = 1_000;
const INTERVAL_PER_SAVE_TIME = 20;

export class Checkpointer {
  readonly #search: Search;
  readonly #folder: CheckpointFolder;
  readonly #spec: SpecDigest;
  /** The number of states that the search resumed from. */
  #from: number | undefined;
  #uncheckedStates = 0;
  /** Why the stored checkpoint was not used. */
  #restarted: string | undefined;
  /** The size of an unused checkpoint. It stays until this search is as far, so that undoing an edit loses no work. */
  #staleStates: number | undefined;
  #next = performance.now() + MIN_INTERVAL_MS;
  /** Why the last checkpoint could not be written. */
  #failure: string | undefined;

  /** Throws a SpecError when the checkpoint is damaged, or belongs to another search. */
  constructor(search: Search, model: Model, folder: string, target: string) {
    if (search.checkpoint === undefined)
      throw new SpecError(
        `the ${search.engine} engine keeps no checkpoints. Leave out the engine or the checkpoint.`,
      );
    this.#search = search;
    this.#spec = digestSpec(model);
    this.#folder = new CheckpointFolder(folder, target);
    try {
      const checkpoint = this.#folder.read();
      if (checkpoint !== undefined) this.#resume(checkpoint);
    } catch (error) {
      this.#folder.close();
      throw error;
    }
  }

  #resume(checkpoint: StoredCheckpoint): void {
    const difference = this.#search.findDifference!(checkpoint);
    if (difference !== undefined)
      throw new SpecError(
        `the checkpoint in ${this.#folder.path} is of another search: ${difference} differs. Delete the folder to start again, or name another one.`,
      );
    const { spec, uncheckedStates } = checkpoint.origin;
    this.#restarted = spec && describeChange(spec, this.#spec);
    if (this.#restarted !== undefined) {
      this.#staleStates = checkpoint.states;
      return;
    }
    this.#search.restoreCheckpoint!(checkpoint);
    this.#from = checkpoint.states;
    this.#uncheckedStates = uncheckedStates;
    this.#folder.trim(checkpoint.width);
  }

  /** Between two slices: writes a checkpoint if it is time for one. */
  saveIfDue(): void {
    if (performance.now() >= this.#next) this.#write(false);
  }

  #write(isComplete: boolean): void {
    if (!isComplete && this.#search.states < (this.#staleStates ?? 0)) return;
    const began = performance.now();
    try {
      const checkpoint = this.#search.checkpoint!();
      if (checkpoint === undefined) return;
      if (this.#staleStates !== undefined) this.#folder.clear();
      this.#staleStates = undefined;
      this.#folder.write(checkpoint, { spec: this.#spec, uncheckedStates: this.#uncheckedStates });
      this.#failure = undefined;
    } catch (error) {
      // A full disk does not end a search of hours.
      this.#failure = (error as Error).message;
    }
    const now = performance.now();
    this.#next = now + Math.max(MIN_INTERVAL_MS, INTERVAL_PER_SAVE_TIME * (now - began));
  }

  /** Writes the last checkpoint, unless the search threw: its state may then be half changed. */
  close(ending: SearchOutcome): void {
    if (typeof ending !== "object") this.#write(ending === "exhausted");
    this.#folder.close();
  }

  report(): CheckpointReport {
    return {
      ...(this.#from !== undefined && { from: this.#from }),
      ...(this.#uncheckedStates > 0 && { uncheckedStates: this.#uncheckedStates }),
      ...(this.#restarted !== undefined && { restarted: this.#restarted }),
      ...(this.#staleStates !== undefined && { staleStates: this.#staleStates }),
      ...("unknown" in this.#spec && { notResumable: this.#spec.unknown }),
      ...(this.#failure !== undefined && { failure: this.#failure }),
    };
  }
}
