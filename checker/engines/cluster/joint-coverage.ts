import type { SearchCoverage } from "../../search/search.ts";
import type { BatchReport } from "./jobs.ts";

/**
 * What no batch has exercised. A batch sees both ends of its steps, and one batch sees all initial states: so what changes within
 * no batch never changes.
 */
export class JointCoverage {
  readonly #held = new Set<string>();
  readonly #falsified = new Set<string>();
  #never: Omit<SearchCoverage, "guardsAlwaysTrue"> | undefined;

  add({ coverage, falsified }: BatchReport): void {
    if (coverage === undefined) return;
    for (const name of coverage.guardsAlwaysTrue) this.#held.add(name);
    for (const name of falsified) this.#falsified.add(name);
    const before = this.#never ?? coverage;
    const both = (what: keyof typeof before) =>
      before[what].filter((name) => coverage[what].includes(name));
    this.#never = {
      variablesNeverChanged: both("variablesNeverChanged"),
      valuesNeverSeen: both("valuesNeverSeen"),
      premisesNeverHeld: both("premisesNeverHeld"),
      mappingsNeverChanged: both("mappingsNeverChanged"),
    };
  }

  /** Once there is a state. */
  build(conditions: readonly string[]): SearchCoverage {
    return {
      guardsAlwaysTrue: conditions.filter(
        (name) => this.#held.has(name) && !this.#falsified.has(name),
      ),
      ...this.#never!,
    };
  }
}
