// What the process that watches and those that check tell each other.
import type { CheckFlags } from "../flags.ts";

export interface CheckRequest {
  readonly targets: readonly string[];
  readonly flags: CheckFlags;
  /** The files that were saved; absent at first, when everything is checked. */
  readonly changed?: readonly string[];
}

/** The files of which the targets are made. */
export interface DependencyReport {
  readonly files: readonly string[];
  /** False if a target could not be loaded, so that nothing was checked. */
  readonly isLoaded: boolean;
}
